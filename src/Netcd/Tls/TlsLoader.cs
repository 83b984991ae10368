using System.Security.Cryptography.X509Certificates;
using Netcd.Configuration;
using Netcd.Flags;
using Netcd.Host.Tls;
using Netcd.Platform;
using Netcd.Platform.Tls;
using Netcd.SharedSource.X509;

namespace Netcd.Tls;

/// <summary>The content of the TLS files at one time.</summary>
/// <param name="Material">What handshakes use.</param>
/// <param name="Files">The certificates that must be valid.</param>
/// <param name="Dates">When a certificate in the files begins or ends. Only then can the same files give another result.</param>
internal sealed record LoadedTls(TlsMaterial Material, IReadOnlyList<DatedFile> Files, IReadOnlyList<DateTimeOffset> Dates)
{
    public IEnumerable<string> FindDateProblems(DateTimeOffset now) => Files.Select(file => file.FindProblem(now)).OfType<string>();
}

/// <summary>Loads the certificates that the TLS flags name.</summary>
internal sealed class TlsLoader(TlsSettings settings, DateTimeOffset now)
{
    private readonly X509Certificate2Collection _authorities = [];
    private readonly X509Certificate2Collection _all = [];
    private readonly List<DatedFile> _files = [];
    private readonly List<(DatedFile File, KeyPair Pair)> _pairs = [];

    /// <exception cref="TlsFileException">One of the files cannot be used.</exception>
    public static LoadedTls Load(TlsSettings settings, DateTimeOffset now) => new TlsLoader(settings, now).Load();

    private LoadedTls Load()
    {
        var flags = settings.Flags;
        var auto = AutoCertificate.FilesOf(settings);
        var own = settings.UsesAutoTls ? LoadPair(flags.AutoTls, auto.CertFile, flags.AutoTls, auto.KeyFile)
            : settings.HasCertificate ? LoadPair(flags.CertFile, settings.CertFile, flags.KeyFile, settings.KeyFile)
            : null;
        var dialing = settings.HasClientCertificate
            ? LoadPair(flags.ClientCertFile, settings.ClientCertFile, flags.ClientKeyFile, settings.ClientKeyFile)
            : null;
        LoadAuthorities(flags.TrustedCaFile, settings.TrustedCaFile);
        LoadAuthorities(flags.CaFile, settings.CaFile);
        _files.AddRange(
            from one in _pairs
            let issuers = one.Pair.ListIssuers(_authorities)
            where issuers.Length > 0
            select one.File with { Certificates = issuers, Part = ": the CA certificate in its chain" });
        var revoked = settings.CrlFile.Length == 0 ? null : RevokedSerials.Read(settings.NameOf(flags.CrlFile), settings.CrlFile);
        var material = new TlsMaterial(own, _authorities, revoked)
        {
            ForDialing = dialing,
            Expiries = [.. _files.Select(static one => (one.File, one.Expiry))],
        };
        return new LoadedTls(
            material, _files,
            [.. _all.SelectMany(static one => new DateTimeOffset[] { one.NotBefore.ToUniversalTime(), one.NotAfter.ToUniversalTime() })]);
    }

    private TlsIdentity LoadPair(Flag certFlag, string certFile, Flag keyFlag, string keyFile)
    {
        var pair = KeyPair.Load(settings.NameOf(certFlag), certFile, settings.NameOf(keyFlag), keyFile, now);
        _files.Add(new DatedFile(settings.NameOf(certFlag), certFile, [pair.Certificate]));
        _pairs.Add((_files[^1], pair));
        _all.Add(pair.Certificate);
        _all.AddRange(pair.Intermediates);
        return pair.OpenSslKey is { } key
            ? new(pair.Certificate, [.. pair.Intermediates.Where(MaySend)], key)
            : new(SentChain.Complete(SystemTls.CreateContext(pair.Certificate, pair.Intermediates), pair.Intermediates));

        static bool MaySend(X509Certificate2 one) => !CertificateSignature.IsWeak(one) && one.GetRSAPublicKey() is not { KeySize: < 1024 };
    }

    private void LoadAuthorities(Flag flag, string file)
    {
        if (file.Length > 0)
        {
            var read = CertificateFile.Read(settings.NameOf(flag), file);
            _authorities.AddRange(read);
            _all.AddRange(read);
            _files.Add(new DatedFile(settings.NameOf(flag), file, [.. read]));
        }
    }
}
