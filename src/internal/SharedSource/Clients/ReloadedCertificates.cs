using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.SharedSource.X509;

namespace Netcd.SharedSource.Clients;

/// <summary>Certificates from files, which are parsed again when their content has changed. Thread-safe.</summary>
internal sealed class ReloadedCertificates
{
    private readonly object _gate = new();
    private readonly Func<PemFile[], X509Certificate2Collection> _parse;
    private PemFile[] _files;
    private X509Certificate2Collection _certificates;

    public ReloadedCertificates(PemFile[] files, Func<PemFile[], X509Certificate2Collection> parse)
    {
        (_files, _parse) = (files, parse);
        _certificates = First = parse(files);
    }

    /// <summary>What the files held at first.</summary>
    public X509Certificate2Collection First { get; }

    /// <summary>Loads trusted CAs.</summary>
    /// <exception cref="FormatException">The content of a file is invalid.</exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public static ReloadedCertificates OfAuthorities(string caFile) =>
        new([Open("CaFile", caFile)], files => LoadCertificates("CaFile", caFile, files[0]));

    /// <summary>Loads a certificate with its key, followed by its intermediate CAs.</summary>
    /// <inheritdoc cref="OfAuthorities" path="/exception"/>
    public static ReloadedCertificates OfCertificate(string certFile, string keyFile) =>
        new([Open("CertFile", certFile), Open("KeyFile", keyFile)], files =>
        {
            var certificates = LoadCertificates("CertFile", certFile, files[0]);
            return PrivateKeys.FindChain(certificates, leaf => PrivateKeys.TryAttach(leaf, files[1].Blocks), DateTimeOffset.UtcNow)
                ?? throw new FormatException($"Cannot use KeyFile {keyFile}, which must hold the RSA or ECDSA key of {certFile}: "
                    + (ExplainOtherKind(certificates[0].GetKeyAlgorithm()) ?? files[1].ExplainMissingKey()));
        });

    /// <summary>Returns what the files hold now. Throws while one is missing or half written, or the key is another's.</summary>
    public X509Certificate2Collection Read()
    {
        lock (_gate)
        {
            PemFile[] files = [.. _files.Select(static file => file.Reread())];
            if (!files.SequenceEqual(_files))
            {
                // The parser would skip such a block, and so drop a CA.
                if (Array.Find(files, static file => file.Blocks is [.., { Data: null }]) is { } cut)
                {
                    throw new FormatException($"{cut.Path} ends in the middle of a PEM block.");
                }

                (_certificates, _files) = (_parse(files), files);
            }

            return _certificates;
        }
    }

    private static string? ExplainOtherKind(string oid) =>
        (oid == CertificateSignature.Ed25519 ? "Ed25519" : CertificateSignature.IsMLDsa(oid) ? "ML-DSA" : null) is { } kind
            ? $"that certificate has an {kind} key, which this client cannot use (give it a certificate with an RSA or ECDSA key)"
            : null;

    private static PemFile Open(string setting, string path)
    {
        try
        {
            return PemFile.Open(path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new IOException($"Cannot read {setting} {path}: {failure.Message}", failure);
        }
    }

    private static X509Certificate2Collection LoadCertificates(string setting, string path, PemFile file)
    {
        try
        {
            return file.LoadCertificates();
        }
        catch (CryptographicException failure)
        {
            throw new FormatException($"Cannot use {setting} {path}: {failure.Message}", failure);
        }
    }
}
