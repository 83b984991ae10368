using System.Security.Cryptography;
using System.Text;
using Netcd.Server.Scheduling;
using Org.BouncyCastle.Crypto.Generators;

namespace Netcd.Server.Admission;

/// <summary>bcrypt hashes in the text format of Go's x/crypto/bcrypt, which etcd stores: <c>$2a$10$</c>, salt and hash.</summary>
/// <remarks>Each call costs tens of milliseconds of CPU by design.</remarks>
public static class PasswordHash
{
    /// <summary>The input limit of Blowfish's key schedule. The rest of a longer password is ignored.</summary>
    public const int KeyBytesMax = 72;

    public const int DefaultCost = 10;
    public const int CostMin = 4;
    public const int CostMax = 31;

    private const int SaltBytes = 16;
    private const int SaltChars = 22;
    private const int HashBytes = 23; // bcrypt yields 24 bytes, and all implementations drop the last one.
    private const int HashChars = 31;
    private const int DigestBytes = 8;

    private static ReadOnlySpan<byte> Alphabet => "./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"u8;

    /// <summary>Hashes a password with a new random salt.</summary>
    public static string Create(ReadOnlySpan<byte> password, int cost = DefaultCost)
    {
        Invariant.Holds(IMemberThreads.MayBlock);
        return Create(password, RandomNumberGenerator.GetBytes(SaltBytes), cost);
    }

    /// <summary>Hashes a password with a salt that follows from <paramref name="seed"/>, so that all members get the same hash.</summary>
    internal static string CreateDeterministic(ReadOnlySpan<byte> password, string seed) =>
        Create(password, SHA256.HashData(Encoding.UTF8.GetBytes(seed)).AsSpan(0, SaltBytes), DefaultCost);

    /// <summary>Returns a random well-formed hash with no known password. Does not run bcrypt.</summary>
    public static string CreateDummy() =>
        $"$2a${DefaultCost:d2}${Encode(RandomNumberGenerator.GetBytes(SaltBytes))}{Encode(RandomNumberGenerator.GetBytes(HashBytes))}";

    /// <summary>Returns a digest of the hash's cost and salt. It changes with each new password, and reveals nothing about it.</summary>
    /// <remarks>A digest of the whole hash would confirm a guess, since anybody can derive a deterministic salt.</remarks>
    public static string DigestSalt(string hash) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.Latin1.GetBytes(hash[..Math.Max(0, hash.Length - HashChars)])), 0, DigestBytes);

    /// <summary>Whether <paramref name="hash"/> matches the password. False if it is not a bcrypt hash.</summary>
    public static bool Verify(ReadOnlySpan<byte> password, string hash)
    {
        Invariant.Holds(IMemberThreads.MayBlock);
        if (!TryParse(hash, out var cost, out var salt, out var expected))
        {
            return false;
        }

        var actual = Encode(Compute(password, salt, cost));
        return CryptographicOperations.FixedTimeEquals(Encoding.ASCII.GetBytes(actual), Encoding.ASCII.GetBytes(expected));
    }

    private static string Create(ReadOnlySpan<byte> password, ReadOnlySpan<byte> salt, int cost) =>
        $"$2a${cost:d2}${Encode(salt)}{Encode(Compute(password, salt, cost))}";

    private static bool TryParse(string hash, out int cost, out byte[] salt, out string expected)
    {
        (cost, salt, expected) = (0, [], "");
        if (hash.Split('$') is not ["", ['2'] or ['2', _], [_, _] costText, { Length: SaltChars + HashChars } rest]
            || !int.TryParse(costText, out cost)
            || cost is < CostMin or > CostMax
            || !TryDecode(rest[..SaltChars], out salt))
        {
            return false;
        }

        expected = rest[SaltChars..];
        return true;
    }

    private static byte[] Compute(ReadOnlySpan<byte> password, ReadOnlySpan<byte> salt, int cost)
    {
        // The key includes the terminating zero byte, as in C.
        var key = GC.AllocateArray<byte>(Math.Min(password.Length + 1, KeyBytesMax), pinned: true);
        password[..Math.Min(password.Length, KeyBytesMax)].CopyTo(key);
        try
        {
            return BCrypt.Generate(key, salt.ToArray(), cost, addTerminator: false)[..HashBytes];
        }
        finally
        {
            CryptographicOperations.ZeroMemory(key);
        }
    }

    /// <summary>Base64 with bcrypt's own alphabet, without padding.</summary>
    private static string Encode(ReadOnlySpan<byte> bytes)
    {
        var text = new StringBuilder();
        for (var bit = 0; bit < bytes.Length * 8; bit += 6)
        {
            var pair = (bytes[bit / 8] << 8) | (bit / 8 + 1 < bytes.Length ? bytes[bit / 8 + 1] : 0);
            text.Append((char)Alphabet[(pair >> (10 - (bit % 8))) & 0x3f]);
        }

        return text.ToString();
    }

    private static bool TryDecode(string text, out byte[] bytes)
    {
        bytes = new byte[text.Length * 6 / 8];
        for (var i = 0; i < text.Length; i++)
        {
            var value = Alphabet.IndexOf((byte)text[i]);
            if (value < 0 || text[i] > 0x7f)
            {
                return false;
            }

            var bit = i * 6;
            var shifted = value << (10 - (bit % 8)); // The six bits can span two bytes.
            bytes[bit / 8] |= (byte)(shifted >> 8);
            if ((bit / 8) + 1 < bytes.Length)
            {
                bytes[(bit / 8) + 1] |= (byte)shifted;
            }
        }

        return true;
    }
}
