using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using Org.BouncyCastle.Math.EC.Rfc8032;

namespace Netcd.Api.V3.Auth;

/// <summary>A key with the one JWS algorithm (RFC 7518) that it is used for. A token cannot choose another. Thread-safe.</summary>
public sealed class JwtKey
{
    /// <summary>The name of Ed25519 in a token (RFC 8037).</summary>
    public const string EdDsa = "EdDSA";

    private const int RsaBitsMin = 2048;
    private const int FingerprintIterations = 100_000;

    private readonly HashAlgorithmName _hash;
    private readonly RSASignaturePadding _padding;
    private readonly byte[] _secret = [];
    private readonly AsymmetricAlgorithm? _key;
    private readonly byte[]? _ed25519;

    /// <summary>Creates a key for HS256, HS384 or HS512.</summary>
    public JwtKey(string algorithm, byte[] secret)
        : this(algorithm, canSign: true) => _secret = secret;

    /// <summary>Creates a key for <see cref="EdDsa"/>. Without the secret, it only verifies.</summary>
    public JwtKey(byte[] publicKey, byte[]? secret)
        : this(EdDsa, canSign: secret is not null) => (_ed25519, _secret) = (publicKey, secret ?? []);

    /// <summary>Creates a key for one of the other algorithms.</summary>
    /// <param name="algorithm">One of <see cref="Algorithms"/>.</param>
    /// <param name="key">An RSA key for RS and PS, or an ECDSA key on the curve of ES.</param>
    /// <param name="canSign">Whether it is a private key.</param>
    public JwtKey(string algorithm, AsymmetricAlgorithm key, bool canSign)
        : this(algorithm, canSign) => _key = key ?? throw new ArgumentNullException(nameof(key));

    private JwtKey(string algorithm, bool canSign)
    {
        ArgumentNullException.ThrowIfNull(algorithm);
        (Algorithm, CanSign, _hash) = (algorithm, canSign, new HashAlgorithmName($"SHA{algorithm[2..]}"));
        _padding = algorithm[0] == 'P' ? RSASignaturePadding.Pss : RSASignaturePadding.Pkcs1;
    }

    /// <summary>The algorithms of etcd 3.6.</summary>
    public static ImmutableArray<string> Algorithms { get; } =
        ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "HS256", "HS384", "HS512", EdDsa];

    public string Algorithm { get; }

    public bool CanSign { get; }

    /// <summary>Returns a text that tells keys apart, and that anybody may see. Null for a secret that is short enough to guess.</summary>
    /// <remarks>That of a secret is slow to compute and has only 16 bits, so it confirms no guess.</remarks>
    public string? ComputeFingerprint() =>
        (_ed25519 ?? _key?.ExportSubjectPublicKeyInfo()) is { } publicKey ? Convert.ToHexStringLower(SHA256.HashData(publicKey), 0, 8)
        : FindWeakness() is not null ? null
        : Convert.ToHexStringLower(
            Rfc2898DeriveBytes.Pbkdf2(_secret, "netcd JWT fingerprint"u8, FingerprintIterations, HashAlgorithmName.SHA256, sizeof(ushort)));

    /// <summary>Says why the key is shorter than RFC 7518 §3.2 or §3.3 demands, and what to do. Null if it is not.</summary>
    public string? FindWeakness() => _key switch
    {
        _ when _ed25519 is not null => null,
        RSA { KeySize: < RsaBitsMin } rsa =>
            $"the RSA key has {rsa.KeySize} bits, and {Algorithm} needs {RsaBitsMin} (RFC 7518): whoever breaks it can sign tokens for any "
                + $"user; give all members a new one: openssl genrsa {RsaBitsMin}",
        null when int.Parse(Algorithm[2..], CultureInfo.InvariantCulture) / 8 is var bytesMin && _secret.Length < bytesMin =>
            $"the secret has {_secret.Length} of the {bytesMin} bytes that {Algorithm} needs (RFC 7518): whoever guesses it can sign "
                + $"tokens for any user; give all members a new one: openssl rand -hex {bytesMin}",
        _ => null,
    };

    internal byte[] Sign(byte[] data) => _key switch
    {
        RSA rsa => rsa.SignData(data, _hash, _padding),
        ECDsa ecdsa => ecdsa.SignData(data, _hash),
        _ when _ed25519 is not null => SignEd25519(data),
        _ => CryptographicOperations.HmacData(_hash, _secret, data),
    };

    internal bool Verify(byte[] data, byte[] signature) => _key switch
    {
        RSA rsa => rsa.VerifyData(data, signature, _hash, _padding),
        ECDsa ecdsa => ecdsa.VerifyData(data, signature, _hash),
        _ when _ed25519 is not null => signature.Length == Ed25519.SignatureSize
            && Ed25519.Verify(signature, sigOff: 0, _ed25519, pkOff: 0, data, mOff: 0, data.Length),
        _ => CryptographicOperations.FixedTimeEquals(Sign(data), signature),
    };

    private byte[] SignEd25519(byte[] data)
    {
        var signature = new byte[Ed25519.SignatureSize];
        Ed25519.Sign(_secret, skOff: 0, data, mOff: 0, data.Length, signature, sigOff: 0);
        return signature;
    }
}
