using System.Collections.Immutable;
using System.Security.Cryptography;

namespace Netcd.Api.V3.Auth;

/// <summary>A key with the one JWS algorithm (RFC 7518) that it is used for. A token cannot choose another. Thread-safe.</summary>
public sealed class JwtKey
{
    private readonly HashAlgorithmName _hash;
    private readonly RSASignaturePadding _padding;
    private readonly byte[] _secret = [];
    private readonly AsymmetricAlgorithm? _key;

    /// <summary>Creates a key for HS256, HS384 or HS512.</summary>
    public JwtKey(string algorithm, byte[] secret)
        : this(algorithm, canSign: true) => _secret = secret;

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

    /// <summary>The algorithms of etcd 3.5.</summary>
    public static ImmutableArray<string> Algorithms { get; } =
        ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "HS256", "HS384", "HS512"];

    public string Algorithm { get; }

    public bool CanSign { get; }

    internal byte[] Sign(byte[] data) => _key switch
    {
        RSA rsa => rsa.SignData(data, _hash, _padding),
        ECDsa ecdsa => ecdsa.SignData(data, _hash),
        _ => CryptographicOperations.HmacData(_hash, _secret, data),
    };

    internal bool Verify(byte[] data, byte[] signature) => _key switch
    {
        RSA rsa => rsa.VerifyData(data, signature, _hash, _padding),
        ECDsa ecdsa => ecdsa.VerifyData(data, signature, _hash),
        _ => CryptographicOperations.FixedTimeEquals(Sign(data), signature),
    };
}
