using System.Formats.Asn1;

namespace Netcd.Platform.Tls;

/// <summary>The encodings of Ed25519 keys (RFC 8410), which the framework does not know.</summary>
public static class Ed25519Keys
{
    public const string Oid = "1.3.101.112";
    public const byte KeyBytes = 32;

    /// <summary>Returns the secret of a private key in PKCS #8; null for any other data.</summary>
    public static byte[]? FindSecret(byte[]? pkcs8)
    {
        try
        {
            var info = new AsnReader(pkcs8, AsnEncodingRules.BER).ReadSequence();
            _ = info.ReadInteger();
            return info.ReadSequence().ReadObjectIdentifier() == Oid
                && info.ReadOctetString() is [4, KeyBytes, .. { Length: KeyBytes } secret] ? secret : null;
        }
        catch (AsnContentException)
        {
            return null;
        }
    }

    /// <summary>Returns the key in a SubjectPublicKeyInfo; null for any other data.</summary>
    public static byte[]? FindPublicKey(byte[] info) =>
        info.Length > KeyBytes && Convert.ToHexStringLower(info[..^KeyBytes]) == "302a300506032b6570032100" ? info[^KeyBytes..] : null;

    /// <summary>Encodes a secret in version 1 of PKCS #8, the only one that OpenSSL 3.0 reads.</summary>
    public static byte[] ToPkcs8(byte[] secret) => [.. Convert.FromHexString("302e020100300506032b657004220420"), .. secret];
}
