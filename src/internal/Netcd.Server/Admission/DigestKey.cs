using System.Security.Cryptography;

namespace Netcd.Server.Admission;

/// <summary>Computes SHA-256 digests keyed with 32 random bytes that never leave this object. Thread-safe.</summary>
/// <remarks>
/// Hashes the key followed by the text, because HMAC hashes twice. HMAC only adds protection against length extension, which
/// does not apply since the digests are never exposed. Each thread caches a hash context, since creating one costs as much as using it.
/// The library zeroes the hashed input in the context.
/// </remarks>
internal sealed class DigestKey
{
    private const int KeyBytes = SHA256.HashSizeInBytes;

    [ThreadStatic]
    private static IncrementalHash? _context;

    private readonly byte[] _key;

    public DigestKey()
        : this(RandomNumberGenerator.GetBytes(KeyBytes))
    {
    }

    internal DigestKey(byte[] key) => _key = key;

    /// <param name="text">The secret to hash.</param>
    /// <param name="digest">Receives the digest of <see cref="SHA256.HashSizeInBytes"/> bytes.</param>
    public void ComputeDigest(ReadOnlySpan<byte> text, Span<byte> digest)
    {
        var context = _context ?? IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        _context = null; // Do not reuse a context that fails halfway.
        context.AppendData(_key);
        context.AppendData(text);
        context.GetHashAndReset(digest);
        _context = context;
    }

    /// <summary>Derives a secret key that is always the same for this name.</summary>
    public DigestKey DeriveFor(ReadOnlySpan<byte> name)
    {
        var derived = new byte[KeyBytes];
        ComputeDigest(name, derived);
        return new DigestKey(derived);
    }
}
