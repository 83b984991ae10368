using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Client;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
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

    /// <summary>A command may load its certificates twice, and a pipe can be read only once.</summary>
    private static readonly ConcurrentDictionary<string, PemFile> Opened = new();

    /// <exception cref="CommandException">A file is unreadable or invalid.</exception>
    public static NetcdClientOptions AddTo(NetcdClientOptions options, Invocation call)
    {
        var (caFile, certificate, key) = FilesOf(call);
        if (caFile.Length > 0)
        {
            SkipUnneededSystemCas(call);
        }

        return Load(options, caFile, certificate, key);
    }

    /// <summary>Saves the time to load the system's CAs, unless an object store or the destination of make-mirror may need them.</summary>
    public static void SkipUnneededSystemCas(Invocation call)
    {
        var hasBackup = call.Flags.Find("backup-url") is not null && call.Flags.Text("backup-url").Length > 0;
        if (!hasBackup && call.Flags.Find("dest-cacert") is null)
        {
            SystemProcess.Current.SkipSystemTrustStore();
        }
    }

    /// <summary>Returns the paths; each is empty if it is not given.</summary>
    public static (string Ca, string Certificate, string Key) FilesOf(Invocation call) =>
        (FileOf(call, "ca-file", "cacert"), FileOf(call, "cert-file", "cert"), FileOf(call, "key-file", "key"));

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
            var own = new ReloadedCertificates([Read(certificate), Read(key)], files =>
                LoadChain(LoadAll(files[0], certificate), files[1], $"[key: {key}, cert: {certificate}]"));
            options = options with { Certificate = own.First[0], Intermediates = [.. own.First.Skip(1)], CertificateProvider = own.Read };
        }

        if (caFile.Length == 0)
        {
            return options;
        }

        var authorities = new ReloadedCertificates([Read(caFile)], files => LoadAll(files[0], caFile));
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
            return Opened.AddOrUpdate(file, PemFile.Open, static (_, known) => known.Reread());
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            var reason = problem is FileNotFoundException or DirectoryNotFoundException
                ? "no such file or directory"
                : problem is UnauthorizedAccessException ? "permission denied" : problem.Message;
            throw new CommandException(ExitCode.BadArguments, $"open {file}: {reason}");
        }
    }

    /// <summary>Returns the certificate that the key belongs to, with that key, followed by the others.</summary>
    private static X509Certificate2Collection LoadChain(X509Certificate2Collection certificates, PemFile key, string files)
    {
        string? refusal = null;
        return PrivateKeys.FindChain(certificates, TryAttach, DateTimeOffset.UtcNow)
            ?? throw new CommandException(ExitCode.BadArguments, $"{refusal ?? key.ExplainMissingKey()} {files}");

        X509Certificate2? TryAttach(X509Certificate2 leaf)
        {
            if (CertificateSignature.IsMLDsa(leaf.GetKeyAlgorithm()) && !TlsTrial.HasMLDsa)
            {
                refusal ??= $"tls: failed to parse private key ({TlsTrial.MLDsaAdvice})";
                return null;
            }

            if (ListOpenSslKeys(leaf, key) is not { } keys)
            {
                return PrivateKeys.TryAttach(leaf, key.Blocks, SystemTls.AttachKey);
            }

            foreach (var encoded in keys)
            {
                X509Certificate2Collection others = [.. certificates.Where(other => !CertificateChecks.IsAmong(other, [leaf]))];
                var own = new TlsIdentity(leaf, [.. SentChain.Sendable(others)], encoded);
                if (TlsTrial.FindLoadProblem(own) is not { } problem)
                {
                    return new OpenSslCertificate(own);
                }

                refusal ??= $"tls: private key does not match public key, or is too weak ({problem.TrimEnd(':', ' ')})";
            }

            return null;
        }
    }

    /// <summary>Lists the candidates for an Ed25519, ML-DSA or short RSA key, which Go takes and the framework's TLS does not.</summary>
    /// <returns>The keys in PKCS #8; null for any other kind of certificate.</returns>
    private static IEnumerable<byte[]>? ListOpenSslKeys(X509Certificate2 leaf, PemFile key) => leaf.GetKeyAlgorithm() switch
    {
        _ when !OperatingSystem.IsLinux() => null,
        Ed25519Keys.Oid => key.Blocks.Select(block => Ed25519Keys.FindSecret(block.Data)).OfType<byte[]>().Select(Ed25519Keys.ToPkcs8),
        var oid when CertificateSignature.IsMLDsa(oid) => PrivateKeys.ListIn(key.Blocks).Select(block => block.Data).OfType<byte[]>(),
        RsaOid when leaf.GetPublicKey().Length < SentChain.RsaBitsMin / 8 =>
            PrivateKeys.TryAttach(leaf, key.Blocks)?.GetRSAPrivateKey() is { } rsa ? [rsa.ExportPkcs8PrivateKey()] : [],
        _ => null,
    };

    private static X509Certificate2Collection LoadAll(PemFile file, string name)
    {
        try
        {
            return file.LoadCertificates();
        }
        catch (CryptographicException problem)
        {
            throw new CommandException(ExitCode.BadArguments, $"{name} can't be used: {problem.Message}");
        }
    }
}
