using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.SharedSource.X509;

namespace Netcd.SharedSource.Clients;

/// <summary>Certificates from PEM files, which are parsed again when their text has changed. Thread-safe.</summary>
internal sealed class ReloadedCertificates
{
    private readonly object _gate = new();
    private readonly PemFile[] _files;
    private readonly Func<string[], X509Certificate2Collection> _parse;
    private string[] _texts;
    private X509Certificate2Collection _certificates;

    /// <param name="files">The files.</param>
    /// <param name="parse">Parses their texts.</param>
    public ReloadedCertificates(PemFile[] files, Func<string[], X509Certificate2Collection> parse)
    {
        (_files, _parse) = (files, parse);
        _texts = [.. files.Select(static file => file.FirstText)];
        _certificates = First = parse(_texts);
    }

    /// <summary>What the files held at first.</summary>
    public X509Certificate2Collection First { get; }

    /// <summary>Loads trusted CAs.</summary>
    /// <exception cref="FormatException">The content of a file is invalid.</exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public static ReloadedCertificates OfAuthorities(string caFile) =>
        new([Open("CaFile", caFile)], texts => Parse("CaFile", caFile, texts[0], ParseCertificates));

    /// <summary>Loads a certificate with its key, followed by its intermediate CAs.</summary>
    /// <inheritdoc cref="OfAuthorities" path="/exception"/>
    public static ReloadedCertificates OfCertificate(string certFile, string keyFile) =>
        new([Open("CertFile", certFile), Open("KeyFile", keyFile)], texts =>
        {
            var chain = Parse("CertFile", certFile, texts[0], ParseCertificates);
            var leaf = Parse("KeyFile", keyFile, texts[1], key => X509Certificate2.CreateFromPem(chain[0].ExportCertificatePem(), key));
            return [leaf, .. chain.Skip(1)];
        });

    /// <summary>Returns what the files hold now. Throws while one is missing or half written, or the key is another's.</summary>
    public X509Certificate2Collection Read()
    {
        lock (_gate)
        {
            string[] texts = [.. _files.Select(static file => file.ReadText())];
            if (!texts.SequenceEqual(_texts))
            {
                if (Array.FindIndex(texts, IsCutShort) is >= 0 and var cut)
                {
                    throw new FormatException($"{_files[cut].Path} ends in the middle of a PEM block.");
                }

                (_certificates, _texts) = (_parse(texts), texts);
            }

            return _certificates;
        }
    }

    /// <summary>The parser would skip the last block, and so drop a CA.</summary>
    private static bool IsCutShort(string pem) =>
        pem.LastIndexOf("-----BEGIN", StringComparison.Ordinal) is >= 0 and var last && !PemEncoding.TryFind(pem.AsSpan(last), out _);

    private static X509Certificate2Collection ParseCertificates(string pem)
    {
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPem(pem);
        return certificates.Count > 0
            ? new MarkedCas(certificates, TrustMarks.ListDistrusted(TrustMarks.ListBlocks(pem)))
            : throw new CryptographicException("It holds no certificate.");
    }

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

    private static T Parse<T>(string setting, string path, string text, Func<string, T> parse)
    {
        try
        {
            return parse(text);
        }
        catch (Exception failure) when (failure is CryptographicException or ArgumentException)
        {
            throw new FormatException($"Cannot use {setting} {path}, which must be unencrypted PEM: {failure.Message}", failure);
        }
    }
}
