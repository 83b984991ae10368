using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.Host.Tls;

/// <summary>The client certificates that have passed at one port, so that a further connection needs no search. Thread-safe.</summary>
/// <remarks>
/// A verdict depends only on what the client has sent, the port's rules, the files and the time. New files get a new instance, and an
/// entry holds only while its whole path is valid. Each handshake still proves that the client has the key.
/// </remarks>
/// <param name="material">The content of the files.</param>
internal sealed class VerifiedClients(TlsMaterial material)
{
    /// <summary>About 1 MB. At the limit, all are forgotten.</summary>
    private const int CountMax = 4096;

    private readonly ConcurrentDictionary<string, Entry> _byDigest = new(concurrencyLevel: 1, capacity: 0, StringComparer.Ordinal);

    public TlsMaterial Material => material;

    /// <summary>Identifies all that a client has sent. Each certificate begins with its length, so no two lists share a digest.</summary>
    public static string DigestOf(X509Certificate2 certificate, X509Certificate2Collection sent)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var one in sent.Prepend(certificate))
        {
            hash.AppendData(one.RawDataMemory.Span);
        }

        return Convert.ToBase64String(hash.GetCurrentHash());
    }

    /// <summary>Returns the common names of a known client's path, or null.</summary>
    public ImmutableArray<string>? Find(string digest, DateTimeOffset now) =>
        _byDigest.TryGetValue(digest, out var known) && known.From <= now.UtcDateTime && now.UtcDateTime <= known.To ? known.Names : null;

    public void Add(string digest, X509Certificate2[] path, ImmutableArray<string> commonNames)
    {
        if (_byDigest.Count >= CountMax)
        {
            _byDigest.Clear();
        }

        _byDigest[digest] = new Entry(
            path.Max(static one => one.NotBefore.ToUniversalTime()), path.Min(static one => one.NotAfter.ToUniversalTime()), commonNames);
    }

    private sealed record Entry(DateTime From, DateTime To, ImmutableArray<string> Names);
}
