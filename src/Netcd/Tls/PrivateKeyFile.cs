using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Platform;
using Netcd.Platform.Tls;
using Org.BouncyCastle.Math.EC.Rfc8032;

namespace Netcd.Tls;

/// <summary>The private keys in a file, one of which should match a certificate.</summary>
internal sealed class PrivateKeyFile
{
    private readonly string _flag;
    private readonly string _file;
    private readonly IReadOnlyList<PemBlock> _blocks;
    private readonly PemBlock[] _keys;

    /// <exception cref="TlsFileException">The file cannot be read.</exception>
    public PrivateKeyFile(string flag, string file)
    {
        (_flag, _file) = (flag, file);
        _blocks = PemBlock.Read(flag, file);
        _keys = [.. _blocks.Where(block => block.Label is "PRIVATE KEY" or "RSA PRIVATE KEY" or "EC PRIVATE KEY" or DerLabel.EncryptedKey)];
    }

    /// <summary>
    /// Returns the first certificate that matches a key in this file, with that key attached. Returns null if none matches.
    /// </summary>
    public X509Certificate2? FindMatch(IEnumerable<X509Certificate2> certificates)
    {
        foreach (var certificate in certificates)
        {
            if (FindEd25519Key(certificate) is not null)
            {
                return certificate; // The framework cannot attach it.
            }

            foreach (var block in _keys)
            {
                using var key = TryImportKey(block);
                if (key is not null && TryAttachKey(certificate, key) is { } withKey)
                {
                    return withKey;
                }
            }
        }

        return null;
    }

    /// <summary>Returns the certificate's key in PKCS #8, if it is Ed25519 and this system's TLS can use it.</summary>
    public byte[]? FindEd25519Key(X509Certificate2 certificate)
    {
        var publicKey = new byte[Ed25519Keys.KeyBytes];
        foreach (var secret in certificate.GetKeyAlgorithm() == Ed25519Keys.Oid ? _keys.Select(FindEd25519Secret).OfType<byte[]>() : [])
        {
            Ed25519.GeneratePublicKey(secret, skOff: 0, publicKey, pkOff: 0);
            if (publicKey.SequenceEqual(certificate.GetPublicKey()))
            {
                return Ed25519Keys.ToPkcs8(secret);
            }
        }

        return null;
    }

    /// <summary>Returns the first usable key.</summary>
    /// <exception cref="TlsFileException">There is none.</exception>
    public AsymmetricAlgorithm ImportFirst() => _keys.Select(TryImportKey).FirstOrDefault(static key => key is not null)
        ?? throw ExplainUnreadable() ?? CreateError("failed to parse private key", "give an RSA or ECDSA key");

    /// <summary>Returns the secret of the first Ed25519 key.</summary>
    /// <exception cref="TlsFileException">There is none.</exception>
    public byte[] ReadEd25519Secret() => _keys.Select(static block => Ed25519Keys.FindSecret(block.Data)).OfType<byte[]>().FirstOrDefault()
        ?? throw ExplainUnreadable() ?? CreateError("it holds no Ed25519 key", "create one: openssl genpkey -algorithm ed25519");

    /// <summary>Creates the exception that explains why no key matches the certificate.</summary>
    public TlsFileException ExplainMismatch(X509Certificate2 certificate, string certFile) => ExplainUnreadable() ?? (_keys.Any(IsKey)
        ? CreateError("tls: private key does not match public key", $"give the key that {certFile} was made for")
        : CreateError(
            "tls: failed to parse private key",
            $"give an RSA or ECDSA key; the certificate has one of {certificate.PublicKey.Oid.FriendlyName}"));

    private TlsFileException? ExplainUnreadable()
    {
        if (_keys.Any(block => block.IsEncrypted))
        {
            return CreateError("the key is encrypted", $"decrypt it: openssl pkey -in {_file} -out <new file>");
        }

        if (_keys.Any(block => block.Data is null))
        {
            return CreateError("tls: failed to parse private key", "the key is broken or cut off: copy the whole file again");
        }

        if (_keys.Length == 0)
        {
            return WrongFileDiagnosis.Diagnose(_blocks, _flag, _file, "key") ?? CreateError(
                "tls: failed to find PEM block with type ending in \"PRIVATE KEY\" in key input",
                TlsFile.Read(_flag, _file).Length == 0 ? "the file is empty: write the key to it" : "give the key in PEM form");
        }

        return null;
    }

    private static bool IsKey(PemBlock block)
    {
        using var key = TryImportKey(block);
        return key is not null || FindEd25519Secret(block) is not null;
    }

    private static byte[]? FindEd25519Secret(PemBlock block) => OperatingSystem.IsLinux() ? Ed25519Keys.FindSecret(block.Data) : null;

    private static X509Certificate2? TryAttachKey(X509Certificate2 certificate, AsymmetricAlgorithm key)
    {
        try
        {
            return SystemTls.AttachKey(certificate, key);
        }
        catch (Exception other) when (other is ArgumentException or CryptographicException or NotSupportedException)
        {
            return null;
        }
    }

    /// <summary>Imports a key, or returns null if it is unusable. Ignores the PEM label, because some tools write a wrong one.</summary>
    private static AsymmetricAlgorithm? TryImportKey(PemBlock block)
    {
        if (block.Data is not { } data || block.IsEncrypted)
        {
            return null;
        }

        return Import(RSA.Create(), key => key.ImportPkcs8PrivateKey(data, out _))
            ?? Import(RSA.Create(), key => key.ImportRSAPrivateKey(data, out _))
            ?? Import(ECDsa.Create(), key => key.ImportPkcs8PrivateKey(data, out _))
            ?? (AsymmetricAlgorithm?)Import(ECDsa.Create(), key => key.ImportECPrivateKey(data, out _));
    }

    /// <summary>Returns the key if the import succeeds, and otherwise disposes it.</summary>
    internal static T? Import<T>(T key, Action<T> import)
        where T : AsymmetricAlgorithm
    {
        try
        {
            import(key);
            return key;
        }
        catch (Exception failure) when (failure is CryptographicException or ArgumentException or NotSupportedException)
        {
            key.Dispose();
            return null;
        }
    }

    private TlsFileException CreateError(string reason, string advice) => new(_flag, _file, reason, advice);
}
