using System.Security.Cryptography;
using System.Text;
using Org.BouncyCastle.Crypto.Engines;
using Org.BouncyCastle.Crypto.Macs;
using Org.BouncyCastle.Crypto.Parameters;

namespace Netcd.Ctl.Tools.Kubernetes;

/// <summary>One key of an API server's <c>EncryptionConfiguration</c>.</summary>
internal sealed class ProviderKey(string provider, string name, byte[] secret)
{
    public const string Cbc = "aescbc";
    public const string Gcm = "aesgcm";
    public const string Secretbox = "secretbox";

    private const int BlockBytes = 16;
    private const int TagBytes = 16;
    private const int GcmNonceBytes = 12;
    private const int SecretboxNonceBytes = 24;

    private readonly byte[] _prefix = Encoding.UTF8.GetBytes($"k8s:enc:{provider}:v1:{name}:");

    /// <summary>Whether a value says that it is encrypted with a key of this name.</summary>
    public bool IsNamedBy(ReadOnlySpan<byte> value) => value.StartsWith(_prefix);

    /// <summary>Returns null if the value is damaged, or has another key. AES-CBC may return noise instead.</summary>
    /// <param name="path">The key in etcd, which AES-GCM authenticates.</param>
    /// <param name="value">It names this key.</param>
    public byte[]? Decrypt(ReadOnlySpan<byte> path, ReadOnlySpan<byte> value)
    {
        var body = value[_prefix.Length..];
        try
        {
            return provider switch
            {
                Cbc when body.Length >= 2 * BlockBytes => DecryptCbc(body),
                Gcm when body.Length >= GcmNonceBytes + TagBytes => DecryptGcm(path, body),
                Secretbox when body.Length >= SecretboxNonceBytes + TagBytes => OpenSecretbox(body),
                _ => null,
            };
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    private byte[] DecryptCbc(ReadOnlySpan<byte> body)
    {
        using var aes = Aes.Create();
        aes.Key = secret;
        return aes.DecryptCbc(body[BlockBytes..], iv: body[..BlockBytes]);
    }

    private byte[] DecryptGcm(ReadOnlySpan<byte> path, ReadOnlySpan<byte> body)
    {
        using var aes = new AesGcm(secret, TagBytes);
        var plain = new byte[body.Length - GcmNonceBytes - TagBytes];
        aes.Decrypt(body[..GcmNonceBytes], body[GcmNonceBytes..^TagBytes], body[^TagBytes..], plain, associatedData: path);
        return plain;
    }

    /// <summary>NaCl's secretbox: the nonce, the Poly1305 tag, and the text under XSalsa20, whose first 32 bytes key the tag.</summary>
    private byte[]? OpenSecretbox(ReadOnlySpan<byte> body)
    {
        var text = body[(SecretboxNonceBytes + TagBytes)..];
        var (cipher, mac) = (new XSalsa20Engine(), new Poly1305());
        var (macKey, tag, plain) = (new byte[32], new byte[TagBytes], new byte[text.Length]);
        cipher.Init(forEncryption: false, new ParametersWithIV(new KeyParameter(secret), body[..SecretboxNonceBytes]));
        cipher.ProcessBytes(macKey, macKey);
        mac.Init(new KeyParameter(macKey));
        mac.BlockUpdate(text);
        mac.DoFinal(tag);
        if (!CryptographicOperations.FixedTimeEquals(tag, body.Slice(SecretboxNonceBytes, TagBytes)))
        {
            return null;
        }

        cipher.ProcessBytes(text, plain);
        return plain;
    }
}
