using System.Formats.Asn1;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.SharedSource.X509;

/// <summary>Verifies an Ed25519 signature, which the framework cannot.</summary>
internal delegate bool Ed25519Verifier(byte[] publicKey, byte[] data, byte[] signature);

/// <summary>The signature of a certificate, in the algorithms that Go accepts.</summary>
internal static class CertificateSignature
{
    private const string Rsa = "1.2.840.113549.1.1.";
    private const string RsaPss = Rsa + "10";
    private const string Ecdsa = "1.2.840.10045.4.";
    public const string Ed25519 = "1.3.101.112";
    private const string MLDsa44 = "2.16.840.1.101.3.4.3.17";
    private const string MLDsa65 = "2.16.840.1.101.3.4.3.18";
    private const string MLDsa87 = "2.16.840.1.101.3.4.3.19";
    private const string DsaWithSha1 = "1.2.840.10040.4.3";
    private const string OldRsaWithSha1 = "1.3.14.3.2.29";
    private const string Sha1 = "1.3.14.3.2.26";
    private const string Sha2 = "2.16.840.1.101.3.4.2.";

    /// <summary>Bounds the time of one verification, since the other side chooses the key.</summary>
    private const int RsaBitsMax = 16384;

    /// <summary>Importing a CA's key costs more than verifying with it.</summary>
    private static readonly ConditionalWeakTable<X509Certificate2, object?> Keys = [];

    /// <summary>Whether it can be forged: it has MD2, MD4, MD5 or SHA-1.</summary>
    public static bool IsWeak(X509Certificate2 certificate) =>
        Split(certificate).Hash is Rsa + "2" or Rsa + "3" or Rsa + "4" or Rsa + "5" or Ecdsa + "1" or DsaWithSha1 or Sha1 or OldRsaWithSha1;

    /// <summary>Whether an OID is that of ML-DSA, whose keys and signatures share theirs (RFC 9881 §2).</summary>
    public static bool IsMLDsa(string algorithm) => algorithm is MLDsa44 or MLDsa65 or MLDsa87;

    /// <summary>Whether the issuer's key has made it. Without <paramref name="ed25519"/>, no such key has.</summary>
    public static bool IsBy(X509Certificate2 certificate, X509Certificate2 issuer, Ed25519Verifier? ed25519)
    {
        var (data, algorithm, hashOid, signature) = Split(certificate);
        if (algorithm == Ed25519)
        {
            return issuer.GetKeyAlgorithm() == Ed25519 && ed25519 is not null && ed25519(issuer.GetPublicKey(), data.ToArray(), signature);
        }

        if (IsMLDsa(algorithm))
        {
            return issuer.GetKeyAlgorithm() == algorithm && VerifyMLDsa(algorithm, issuer.GetPublicKey(), data.Span, signature);
        }

        if (HashOf(hashOid) is not { } hash)
        {
            return false;
        }

        try
        {
            var key = Keys.GetValue(issuer, static one => (object?)one.PublicKey.GetECDsaPublicKey() ?? one.PublicKey.GetRSAPublicKey());
            if (algorithm.StartsWith(Ecdsa, StringComparison.Ordinal))
            {
                return key is ECDsa ecdsa && ecdsa.VerifyData(data.Span, signature, hash, DSASignatureFormat.Rfc3279DerSequence);
            }

            return algorithm.StartsWith(Rsa, StringComparison.Ordinal) && key is RSA { KeySize: <= RsaBitsMax } rsa
                && rsa.VerifyData(data.Span, signature, hash, algorithm == RsaPss ? RSASignaturePadding.Pss : RSASignaturePadding.Pkcs1);
        }
        catch (Exception unusable) when (unusable is CryptographicException or NotSupportedException)
        {
            return false;
        }
    }

    private static bool VerifyMLDsa(string oid, byte[] publicKey, ReadOnlySpan<byte> data, byte[] signature)
    {
        var algorithm = oid == MLDsa44 ? MLDsaAlgorithm.MLDsa44 : oid == MLDsa65 ? MLDsaAlgorithm.MLDsa65 : MLDsaAlgorithm.MLDsa87;
        if (!MLDsa.IsSupported || publicKey.Length != algorithm.PublicKeySizeInBytes)
        {
            return false;
        }

        using var key = MLDsa.ImportMLDsaPublicKey(algorithm, publicKey);
        return key.VerifyData(data, signature);
    }

    private static HashAlgorithmName? HashOf(string oid) => oid switch
    {
        Rsa + "11" or Ecdsa + "3.2" or Sha2 + "1" => HashAlgorithmName.SHA256,
        Rsa + "12" or Ecdsa + "3.3" or Sha2 + "2" => HashAlgorithmName.SHA384,
        Rsa + "13" or Ecdsa + "3.4" or Sha2 + "3" => HashAlgorithmName.SHA512,
        _ => null,
    };

    /// <summary>The algorithm's OID implies the hash, except with PSS, whose first parameter names it (RFC 4055 §3.1).</summary>
    private static (ReadOnlyMemory<byte> Data, string Algorithm, string Hash, byte[] Signature) Split(X509Certificate2 certificate)
    {
        var reader = new AsnReader(certificate.RawDataMemory, AsnEncodingRules.BER).ReadSequence();
        var data = reader.ReadEncodedValue();
        var identifier = reader.ReadSequence();
        var algorithm = identifier.ReadObjectIdentifier();
        var hash = algorithm;
        if (algorithm == RsaPss)
        {
            var parameters = identifier.ReadSequence();
            var tag = new Asn1Tag(TagClass.ContextSpecific, 0, isConstructed: true);
            hash = parameters.HasData && parameters.PeekTag() == tag
                ? parameters.ReadSequence(tag).ReadSequence().ReadObjectIdentifier()
                : Sha1;
        }

        return (data, algorithm, hash, reader.ReadBitString(out _));
    }
}
