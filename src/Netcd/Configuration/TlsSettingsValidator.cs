using Microsoft.Extensions.Logging;
using Netcd.Flags;
using Netcd.Host.Ports;
using Netcd.Tls;

namespace Netcd.Configuration;

/// <summary>Validates the TLS flags and the files that they name. Errors use etcd's wording, followed by advice.</summary>
internal static class TlsSettingsValidator
{
    public static IEnumerable<string> Problems(NetcdSettings settings, DateTimeOffset now) =>
    [
        .. VersionsAndSuites(settings.ClientTls),
        .. Problems(settings.ClientTls, settings.UrlsWithClientTls, now, settings.ListenMetricsUrls),
        .. Problems(settings.PeerTls, settings.ListenPeerUrls, now, metricsUrls: []),
    ];

    /// <summary>Checks the files for clients if no port has a use for them. etcd does not read them then.</summary>
    public static string? FindProblemOfUnusedFiles(NetcdSettings settings, DateTimeOffset now) =>
        settings.ClientTls.HasFiles && !settings.UrlsWithClientTls.Any(static url => url.IsSecure)
            ? FileProblem(settings.ClientTls, now)
            : null;

    /// <summary>Returns the problems that are only warnings, as in etcd.</summary>
    public static IEnumerable<StartupNote> Notes(NetcdSettings settings) =>
    [
        .. Notes(settings.ClientTls, settings.ClientUrls, "client"),
        .. Notes(settings.PeerTls, settings.ListenPeerUrls, "peer"),
    ];

    /// <summary>Finds the checks of certificates that were asked for and cannot take effect. etcd starts without them.</summary>
    public static IEnumerable<string> LostProtections(NetcdSettings settings) =>
    [
        .. LostProtections(settings.ClientTls, settings.ClientUrls, "client"),
        .. LostProtections(settings.PeerTls, settings.ListenPeerUrls, "peer"),
    ];

    private static IEnumerable<string> LostProtections(TlsSettings tls, IReadOnlyList<HostUrl> urls, string side)
    {
        var hasTls = urls.Any(static url => url.IsSecure);
        foreach (var unenforced in hasTls ? [] : UnenforcedRestrictions(tls))
        {
            yield return unenforced; // With an https URL it stops every start.
        }

        if (tls is { UsesAutoTls: true, TrustedCaFile.Length: > 0 })
        {
            yield return $"{tls.NameOf(tls.Flags.TrustedCaFile)} does not restrict access: with {tls.NameOf(tls.Flags.AutoTls)} "
                + $"no {side} is asked for a certificate (give {tls.Flags.CertFile} and {tls.Flags.KeyFile})";
        }

        if (tls.ClientCertAuth && !hasTls && urls.Count > 0)
        {
            yield return $"{tls.NameOf(tls.Flags.ClientCertAuth)} does not restrict access: no {side} URL is https, so nobody is asked for "
                + "a certificate (listen at an https URL, or remove it)";
        }
        else if (tls is { ClientCertAuth: true, TrustedCaFile: "", CaFile: "" })
        {
            yield return $"{tls.NameOf(tls.Flags.ClientCertAuth)} without {tls.Flags.TrustedCaFile} accepts a certificate from any "
                + $"authority that this machine trusts (name your CA's file in {tls.Flags.TrustedCaFile})";
        }
    }

    private static IEnumerable<string> VersionsAndSuites(TlsSettings tls)
    {
        var (min, max, suites) = (TlsFlags.MinVersion, TlsFlags.MaxVersion, TlsFlags.CipherSuites);
        if (tls is { AllowsTls12: false, AllowsTls13: false })
        {
            yield return $"min version (TLS1.3) is greater than max version (TLS1.2) (change {tls.NameOf(min)} or {tls.NameOf(max)})";
        }
        else if (tls.CipherSuites.Length == 0)
        {
            yield break;
        }
        else if (CipherSuiteNames.Validate(tls.CipherSuites) is { } problem)
        {
            yield return $"{tls.NameOf(suites)}: {problem}";
        }
        else if (!tls.AllowsTls12 && !CipherSuiteNames.Parse(tls.CipherSuites).Any(CipherSuiteNames.IsTls13))
        {
            yield return "cipher suites cannot be configured when only TLS1.3 is enabled "
                + $"(name suites of TLS 1.3 in {tls.NameOf(suites)}, remove it, or lower {tls.NameOf(min)})";
        }
        else if (!tls.AllowsTls13 && CipherSuiteNames.Parse(tls.CipherSuites).All(CipherSuiteNames.IsTls13))
        {
            yield return $"{tls.NameOf(suites)} names only suites of TLS 1.3, which {tls.NameOf(max)} turns off "
                + "(add one of TLS 1.2, or raise the version)";
        }
    }

    /// <summary>Finds the flags that restrict certificates, where no client is asked for one.</summary>
    private static IEnumerable<string> UnenforcedRestrictions(TlsSettings tls) =>
        from given in new[]
        {
            (Flag: tls.Flags.AllowedCommonName, Value: tls.AllowedCommonName),
            (Flag: tls.Flags.AllowedHostname, Value: tls.AllowedHostname),
            (Flag: tls.Flags.CrlFile, Value: tls.CrlFile),
        }
        where given.Value.Length > 0 && !tls.RequiresClientCertificate
        select $"{tls.NameOf(given.Flag)} does not restrict access: no {(tls.IsForPeers ? "peer" : "client")} is asked for a "
            + $"certificate (give {tls.Flags.ClientCertAuth} and {tls.Flags.TrustedCaFile}, or remove it)";

    private static IEnumerable<string> Problems(
        TlsSettings tls, IReadOnlyList<HostUrl> urls, DateTimeOffset now, IReadOnlyList<HostUrl> metricsUrls)
    {
        var (cert, key) = (tls.NameOf(tls.Flags.CertFile), tls.NameOf(tls.Flags.KeyFile));
        if (tls.HasCertificate && (tls.CertFile.Length == 0 || tls.KeyFile.Length == 0))
        {
            yield return $"KeyFile and CertFile must both be present[key: {tls.KeyFile}, cert: {tls.CertFile}] "
                + $"(give both {cert} and {key})";
        }
        else if (!tls.HasCertificate && !tls.UsesAutoTls)
        {
            foreach (var url in urls.Where(url => url.IsSecure))
            {
                yield return tls.IsForPeers
                    ? $"cannot listen on TLS for {url.Authority}: KeyFile and CertFile are not presented (give {cert} and "
                        + $"{key}, or {tls.Flags.AutoTls})"
                    : metricsUrls.Contains(url)
                    ? $"client TLS key/cert ({cert}, {key}) must be provided for metrics secure url {url} (give them, or "
                        + $"{tls.Flags.AutoTls})"
                    : $"TLS key/cert ({cert}, {key}) must be provided for client url {url} with HTTPS scheme (give them, or "
                        + $"{tls.Flags.AutoTls})";
            }
        }

        if (tls.ClientCertFile.Length + tls.ClientKeyFile.Length > 0 && !tls.HasClientCertificate)
        {
            yield return $"ClientKeyFile and ClientCertFile must both be present or both absent: key: {tls.ClientKeyFile}, "
                + $"cert: {tls.ClientCertFile} (give both {tls.NameOf(tls.Flags.ClientCertFile)} and "
                + $"{tls.NameOf(tls.Flags.ClientKeyFile)})";
        }

        if (tls.UsesAutoTls && tls.AutoTlsLifetime == TimeSpan.Zero)
        {
            yield return $"{tls.NameOf(TlsFlags.AutoTlsYears)} is invalid, it should be greater than 0 (give a number of years)";
        }

        if (tls is { UsesAutoTls: true, ClientCertAuth: true })
        {
            yield return $"{tls.NameOf(tls.Flags.ClientCertAuth)} cannot be set with {tls.NameOf(tls.Flags.AutoTls)}: a "
                + $"self-signed certificate proves nothing (give {cert}, {key} and {tls.Flags.TrustedCaFile})";
        }

        if (tls.AllowedCommonName.Length > 0 && tls.AllowedHostname.Length > 0)
        {
            yield return $"AllowedCN and AllowedHostname are mutually exclusive (cn=\"{tls.AllowedCommonName}\", "
                + $"hostname=\"{tls.AllowedHostname}\") (give one of {tls.NameOf(tls.Flags.AllowedCommonName)} and "
                + $"{tls.NameOf(tls.Flags.AllowedHostname)})";
        }

        foreach (var unenforced in urls.Any(url => url.IsSecure) ? UnenforcedRestrictions(tls) : [])
        {
            yield return unenforced;
        }

        if (tls.HasFiles && (!tls.HasCertificate || (tls.CertFile.Length > 0 && tls.KeyFile.Length > 0))
            && FileProblem(tls, now) is { } problem)
        {
            yield return problem;
        }
    }

    /// <summary>Loads the TLS files and returns the error, if any. Skips an auto-generated certificate, which may not exist yet.</summary>
    private static string? FileProblem(TlsSettings tls, DateTimeOffset now)
    {
        try
        {
            _ = TlsLoader.Load(tls with { AutoTlsRequested = false }, now);
            return null;
        }
        catch (TlsFileException failure)
        {
            return failure.Message;
        }
    }

    private static IEnumerable<StartupNote> Notes(TlsSettings tls, IReadOnlyList<HostUrl> urls, string side)
    {
        if (tls is { AutoTlsRequested: true, HasCertificate: true })
        {
            yield return new(LogLevel.Warning, $"ignoring {side} auto TLS since certs given");
        }

        if (tls.CaFile.Length > 0)
        {
            yield return new(
                LogLevel.Warning, $"{tls.NameOf(tls.Flags.CaFile)} is deprecated: give {tls.Flags.TrustedCaFile} and "
                    + $"{tls.Flags.ClientCertAuth} instead");
        }

        foreach (var url in urls.Where(url => !url.IsSecure))
        {
            if (tls.HasCertificate || tls.UsesAutoTls)
            {
                yield return new(
                    LogLevel.Warning, $"The scheme of {side} url {url} is HTTP while peer key/cert files are presented. "
                        + "Ignored key/cert files.");
            }

            if (tls.ClientCertAuth)
            {
                yield return new(
                    LogLevel.Warning, $"The scheme of {side} url {url} is HTTP while client cert auth "
                        + $"({tls.NameOf(tls.Flags.ClientCertAuth)}) is enabled. Ignored client cert auth for this url.");
            }
        }
    }
}
