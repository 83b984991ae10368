using System.Security.Cryptography.X509Certificates;
using Netcd.Configuration;
using Netcd.Flags;
using Netcd.Host.Tls;
using Netcd.Platform.Tls;
using Netcd.SharedSource.X509;

namespace Netcd.Tls;

/// <summary>The content of the TLS files at one time.</summary>
/// <param name="Material">What handshakes use.</param>
/// <param name="Files">The certificates that must be valid.</param>
/// <param name="Dates">When a certificate in the files begins or ends. Only then can the same files give another result.</param>
internal sealed record LoadedTls(TlsMaterial Material, IReadOnlyList<DatedFile> Files, IReadOnlyList<DateTimeOffset> Dates)
{
    /// <summary>What each key pair, CA file and CRL has contributed, by its flag.</summary>
    public IReadOnlyDictionary<Flag, TlsPart> Parts { get; init; } = new Dictionary<Flag, TlsPart>();

    /// <summary>The files whose earlier content stays in use, each with the reason.</summary>
    public IReadOnlyList<(string File, string Problem)> Kept { get; init; } = [];

    public IEnumerable<string> FindDateProblems(DateTimeOffset now) => Files.Select(file => file.FindProblem(now)).OfType<string>();
}

/// <summary>Loads the certificates that the TLS flags name.</summary>
/// <param name="settings">The flags.</param>
/// <param name="inUse">In a reload, what stands in for each part that is unusable; null at the start.</param>
/// <param name="now">The time.</param>
internal sealed class TlsLoader(TlsSettings settings, LoadedTls? inUse, DateTimeOffset now)
{
    private readonly Dictionary<Flag, TlsPart> _parts = [];
    private readonly List<(string File, string Problem)> _kept = [];
    private readonly List<TlsPart> _outOfDate = [];

    /// <exception cref="TlsFileException">One of the files cannot be used.</exception>
    public static LoadedTls Load(TlsSettings settings, DateTimeOffset now) => new TlsLoader(settings, inUse: null, now).Load();

    /// <summary>Loads each part on its own, so that a bad key holds back neither a revocation nor the removal of a CA.</summary>
    public static LoadedTls Reload(TlsSettings settings, LoadedTls inUse, DateTimeOffset now) => new TlsLoader(settings, inUse, now).Load();

    private LoadedTls Load()
    {
        var flags = settings.Flags;
        Flag own = settings.UsesAutoTls ? flags.AutoTls : flags.CertFile;
        var (certFile, keyFile) = settings.UsesAutoTls ? AutoCertificate.FilesOf(settings) : (settings.CertFile, settings.KeyFile);
        if (settings.UsesAutoTls || settings.HasCertificate)
        {
            Read(own, certFile, (flag, file) => ReadPair(flag, file, settings.UsesAutoTls ? own : flags.KeyFile, keyFile, serves: true));
        }

        if (settings.HasClientCertificate)
        {
            Read(
                flags.ClientCertFile, settings.ClientCertFile,
                (flag, file) => ReadPair(flag, file, flags.ClientKeyFile, settings.ClientKeyFile, serves: false));
        }

        Read(flags.TrustedCaFile, settings.TrustedCaFile, ReadCas);
        Read(flags.CaFile, settings.CaFile, ReadCas);
        Read(flags.CrlFile, settings.CrlFile, static (flag, file) => new TlsPart.Crl(RevokedSerials.Read(flag, file)));

        // A trusted CA may stand in for an expired one in a pair's file, so the CAs are chosen first.
        KeepValid(trusted: [], flags.TrustedCaFile, flags.CaFile);
        var cas = _parts.Values.OfType<TlsPart.Cas>().ToList();
        X509Certificate2Collection trusted = [.. cas.SelectMany(static part => part.Certificates)];
        KeepValid(trusted, own, flags.ClientCertFile);

        DatedFile[] files = [.. _parts.Values.SelectMany(part => part.ListDated(trusted))];
        var material = new TlsMaterial(Find<TlsPart.Pair>(own)?.Identity, trusted, Find<TlsPart.Crl>(flags.CrlFile)?.Revoked)
        {
            ForDialing = Find<TlsPart.Pair>(flags.ClientCertFile)?.Identity,
            Distrusted = TrustMarks.Merge(cas.ElementAtOrDefault(0)?.Distrusted, cas.ElementAtOrDefault(1)?.Distrusted),
            Expiries = [.. files.Select(static one => (one.File, one.Expiry))],
        };
        var dates = _parts.Values.Concat(_outOfDate).SelectMany(static part => part.Certificates)
            .SelectMany(static one => new DateTimeOffset[] { one.NotBefore.ToUniversalTime(), one.NotAfter.ToUniversalTime() });
        return new LoadedTls(material, files, [.. dates]) { Parts = _parts, Kept = _kept };
    }

    private void Read(Flag flag, string file, Func<string, string, TlsPart> read)
    {
        try
        {
            if (file.Length > 0)
            {
                _parts[flag] = read(settings.NameOf(flag), file);
            }
        }
        catch (TlsFileException failure) when (inUse is not null)
        {
            _parts[flag] = inUse.Parts[flag];
            _kept.Add((file, failure.Message));
        }
    }

    /// <summary>Keeps each valid part whose successor is early or expired.</summary>
    private void KeepValid(X509Certificate2Collection trusted, params Flag[] flags)
    {
        foreach (var flag in flags)
        {
            if (inUse?.Parts.GetValueOrDefault(flag) is { } old && FindOutOfDate(old) is null && FindOutOfDate(_parts[flag]) is { } file)
            {
                _kept.Add((file.File, $"{file.FindProblem(now)}"));
                _outOfDate.Add(_parts[flag]);
                _parts[flag] = old;
            }
        }

        DatedFile? FindOutOfDate(TlsPart part) => part.ListDated(trusted).FirstOrDefault(file => file.FindProblem(now) is not null);
    }

    private TPart? Find<TPart>(Flag flag)
        where TPart : TlsPart => _parts.GetValueOrDefault(flag) as TPart;

    private TlsPart.Pair ReadPair(string certFlag, string certFile, Flag keyFlag, string keyFile, bool serves)
    {
        var pair = KeyPair.Load(certFlag, certFile, settings.NameOf(keyFlag), keyFile, now);
        var identity = pair.ToIdentity();
        var problem = serves && inUse is not null && settings.ToPolicy() is { } policy
            ? TlsTrial.FindHandshakeProblem(new TlsContext(identity, policy.Protocols, policy.CipherSuites))
            : TlsTrial.FindLoadProblem(identity);
        return problem is null
            ? new TlsPart.Pair(new DatedFile(certFlag, certFile, [pair.Certificate]), pair, identity)
            : throw new TlsFileException(
                certFlag, certFile, $"no handshake succeeds with it: {problem}",
                $"give a certificate that {TlsFlags.CipherSuites} and the system's OpenSSL allow");
    }

    private static TlsPart.Cas ReadCas(string flag, string file)
    {
        var (all, distrusted) = CertificateFile.ReadCas(flag, file);
        return new TlsPart.Cas(new DatedFile(flag, file, [.. all]), distrusted);
    }
}
