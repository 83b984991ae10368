using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Client;
using Netcd.Ctl.CommandLine;
using Netcd.Platform;
using Netcd.Platform.Tls;
using Netcd.SharedSource.Clients;
using Netcd.SharedSource.X509;

namespace Netcd.Ctl.Connections;

/// <summary>
/// Loads certificates from <c>--ca-file</c>, <c>--cert-file</c> and <c>--key-file</c>, from their v3 etcdctl aliases, or from their
/// environment variables.
/// </summary>
/// <remarks>The files are read again for each new connection, unless they are pipes.</remarks>
internal static class CertificateFlags
{
    private const string RsaOid = "1.2.840.113549.1.1.1";

    /// <exception cref="CommandException">A file is unreadable or invalid.</exception>
    public static NetcdClientOptions AddTo(NetcdClientOptions options, Invocation call)
    {
        var caFile = FileOf(call, "ca-file", "cacert");
        if (caFile.Length > 0)
        {
            SystemProcess.Current.SkipSystemTrustStore();
        }

        return Load(options, caFile, FileOf(call, "cert-file", "cert"), FileOf(call, "key-file", "key"));
    }

    public static bool HasCertificate(Invocation call) => FileOf(call, "cert-file", "cert").Length > 0;

    /// <summary>Replaces the certificates for which a file is named.</summary>
    /// <exception cref="CommandException">A file is unreadable or invalid.</exception>
    public static NetcdClientOptions Load(NetcdClientOptions options, string caFile, string certificate, string key)
    {
        if (certificate.Length > 0 != key.Length > 0)
        {
            throw new CommandException(
                ExitCode.BadArguments, $"KeyFile and CertFile must both be present[key: {key}, cert: {certificate}]");
        }

        if (certificate.Length > 0)
        {
            var own = new ReloadedCertificates([Read(certificate), Read(key)], texts =>
                [LoadPair(texts[0], texts[1], $"[key: {key}, cert: {certificate}]"), .. LoadAll(texts[0], certificate).Skip(1)]);
            options = options with { Certificate = own.First[0], Intermediates = [.. own.First.Skip(1)], CertificateProvider = own.Read };
        }

        if (caFile.Length == 0)
        {
            return options;
        }

        var authorities = new ReloadedCertificates([Read(caFile)], texts => LoadAll(texts[0], caFile));
        return options with { Authorities = authorities.First, AuthoritiesProvider = authorities.Read };
    }

    private static string FileOf(Invocation call, params string[] flags) =>
        flags.Select(call.Global.Text)
            .Concat(flags.Select(flag => call.Variable($"ETCDCTL_{flag.Replace('-', '_').ToUpperInvariant()}")))
            .FirstOrDefault(file => file.Length > 0, "");

    private static PemFile Read(string file)
    {
        try
        {
            return PemFile.Open(file);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            var reason = problem is FileNotFoundException or DirectoryNotFoundException
                ? "no such file or directory"
                : problem is UnauthorizedAccessException ? "permission denied" : problem.Message;
            throw new CommandException(ExitCode.BadArguments, $"open {file}: {reason}");
        }
    }

    /// <summary>Loads the first certificate in a PEM text, with its private key.</summary>
    private static X509Certificate2 LoadPair(string certificate, string key, string files)
    {
        try
        {
            return (OperatingSystem.IsLinux() ? LoadForOpenSsl(certificate, key, files) : null) ?? SystemTls.LoadPem(certificate, key);
        }
        catch (ArgumentException)
        {
            throw new CommandException(ExitCode.BadArguments, $"tls: private key does not match public key {files}");
        }
        catch (CryptographicException problem)
        {
            throw new CommandException(ExitCode.BadArguments, $"{problem.Message.TrimEnd('.')} {files}");
        }
    }

    /// <summary>Loads an Ed25519 or a short RSA key, which Go takes and the framework's TLS does not. Null for any other.</summary>
    private static OpenSslCertificate? LoadForOpenSsl(string certificate, string key, string files)
    {
        var leaf = X509Certificate2.CreateFromPem(certificate);
        var encoded = leaf.GetKeyAlgorithm() switch
        {
            Ed25519Keys.Oid => FindEd25519Key(key) ?? throw new CryptographicException("tls: failed to parse private key"),
            RsaOid when leaf.GetPublicKey().Length < SentChain.RsaBitsMin / 8 =>
                SystemTls.LoadPem(certificate, key).GetRSAPrivateKey()?.ExportPkcs8PrivateKey(),
            _ => null,
        };
        if (encoded is null)
        {
            return null;
        }

        var own = new TlsIdentity(leaf, [.. SentChain.Sendable([.. LoadAll(certificate, files).Skip(1)])], encoded);
        return TlsTrial.FindLoadProblem(own) is { } problem
            ? throw new CryptographicException($"tls: private key does not match public key, or is too weak ({problem.TrimEnd(':', ' ')})")
            : new OpenSslCertificate(own);
    }

    private static byte[]? FindEd25519Key(string text) =>
        !PemEncoding.TryFind(text, out var pem) ? null
        : Ed25519Keys.FindSecret(Convert.FromBase64String(text[pem.Base64Data])) is { } secret ? Ed25519Keys.ToPkcs8(secret)
        : FindEd25519Key(text[pem.Location.End..]);

    private static X509Certificate2Collection LoadAll(string text, string file)
    {
        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPem(text);
            certificates = new MarkedCas(certificates, TrustMarks.ListDistrusted(TrustMarks.ListBlocks(text)));
        }
        catch (CryptographicException problem)
        {
            throw new CommandException(ExitCode.BadArguments, $"{file} can't be used: {problem.Message}");
        }

        return certificates.Count > 0
            ? certificates
            : throw new CommandException(ExitCode.BadArguments, $"{file} can't be used: it holds no certificate in PEM form");
    }
}
