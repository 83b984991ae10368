using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Platform;
using Netcd.Platform.Tls;
using Netcd.SharedSource.X509;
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
        _blocks = TlsFile.ReadBlocks(flag, file);
        _keys = PrivateKeys.ListIn(_blocks);
    }

    /// <summary>Returns the certificate with its key attached, or null if this file lacks that key.</summary>
    public X509Certificate2? TryAttach(X509Certificate2 certificate) => FindOpenSslKey(certificate) is not null
        ? certificate // The framework cannot attach it.
        : PrivateKeys.TryAttach(certificate, _keys, SystemTls.AttachKey);

    /// <summary>Returns the certificate's key in PKCS #8, if it is Ed25519 or ML-DSA and this system's TLS can use it.</summary>
    public byte[]? FindOpenSslKey(X509Certificate2 certificate) => CertificateSignature.IsMLDsa(certificate.GetKeyAlgorithm())
        ? FindMLDsaKey(certificate)
        : FindEd25519Key(certificate);

    /// <summary>Returns the first usable key.</summary>
    /// <exception cref="TlsFileException">There is none.</exception>
    public AsymmetricAlgorithm ImportFirst() => _keys.Select(PrivateKeys.TryImport).FirstOrDefault(static key => key is not null)
        ?? throw ExplainUnreadable() ?? CreateError("failed to parse private key", "give an RSA or ECDSA key");

    /// <summary>Returns the secret of the first Ed25519 key.</summary>
    /// <exception cref="TlsFileException">There is none.</exception>
    public byte[] ReadEd25519Secret() => _keys.Select(static block => Ed25519Keys.FindSecret(block.Data)).OfType<byte[]>().FirstOrDefault()
        ?? throw ExplainUnreadable() ?? CreateError("it holds no Ed25519 key", "create one: openssl genpkey -algorithm ed25519");

    /// <summary>Creates the exception that explains why no key matches the certificate.</summary>
    public TlsFileException ExplainMismatch(X509Certificate2 certificate, string certFile)
    {
        var isMLDsa = CertificateSignature.IsMLDsa(certificate.GetKeyAlgorithm());
        return ExplainUnreadable()
            ?? (isMLDsa && !TlsTrial.HasMLDsa ? CreateError("tls: failed to parse private key", TlsTrial.MLDsaAdvice)
            : isMLDsa || _keys.Any(IsKey)
                ? CreateError("tls: private key does not match public key", $"give the key that {certFile} was made for")
            : CreateError(
                "tls: failed to parse private key",
                $"give an RSA or ECDSA key; the certificate has one of {certificate.PublicKey.Oid.FriendlyName}"));
    }

    private byte[]? FindMLDsaKey(X509Certificate2 certificate) => _keys.Select(static block => block.Data).OfType<byte[]>()
        .FirstOrDefault(key => TlsTrial.HasMLDsa && TlsTrial.FindLoadProblem(new TlsIdentity(certificate, intermediates: [], key)) is null);

    private byte[]? FindEd25519Key(X509Certificate2 certificate)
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

    private TlsFileException? ExplainUnreadable() =>
        WrongFileDiagnosis.DiagnoseKeys(_blocks, _file) is var (reason, advice) ? CreateError(reason, advice)
        : _keys.Length > 0 ? null
        : CreateError(
            "tls: failed to find PEM block with type ending in \"PRIVATE KEY\" in key input",
            _blocks.Count > 0 ? "give the key in PEM form"
            : TlsFile.Read(_flag, _file).Length == 0 ? "the file is empty: write the key to it"
            : WrongFileDiagnosis.NoBlock);

    private static bool IsKey(PemBlock block)
    {
        using var key = PrivateKeys.TryImport(block);
        return key is not null || FindEd25519Secret(block) is not null;
    }

    private static byte[]? FindEd25519Secret(PemBlock block) => OperatingSystem.IsLinux() ? Ed25519Keys.FindSecret(block.Data) : null;

    private TlsFileException CreateError(string reason, string advice) => new(_flag, _file, reason, advice);
}
