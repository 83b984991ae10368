using Microsoft.Extensions.Logging;
using Netcd.Api;
using Netcd.Api.Metrics;
using Netcd.Configuration;
using Netcd.Console;
using Netcd.Console.Figures;
using Netcd.Console.Guarding;
using Netcd.Console.History;
using Netcd.Host.Ports;
using Netcd.Hosting;
using Netcd.Http;
using Netcd.Server;

namespace Netcd.Consoles;

/// <summary>Puts the web console in front of an API. Creates nothing of the console unless it is enabled.</summary>
internal sealed class ConsoleHandlers(ClientHandlers handlers, params IDisposable?[] parts) : IDisposable
{
    private const ulong UnappliedEntriesMax = 1000;

    public ClientHandlers Handlers => handlers;

    /// <param name="settings">Whether and where there is a console.</param>
    /// <param name="api">Handles client requests.</param>
    /// <param name="consoleApi">Handles those at a port that has the console.</param>
    /// <param name="probes">Creates what reaches the cluster's members.</param>
    /// <param name="member">The member; null for a proxy.</param>
    /// <param name="meters">The member's metrics, for the charts; null for a proxy.</param>
    /// <param name="time">Schedules their sampling.</param>
    /// <param name="forAllowedHosts">Puts <c>--host-whitelist</c> in front of a handler.</param>
    public static ConsoleHandlers Create(
        NetcdSettings settings, IHttpHandler api, IHttpHandler consoleApi, Func<MemberProbes> probes, Member? member, MeterReader? meters,
        TimeProvider time, Func<IHttpHandler, IHttpHandler> forAllowedHosts)
    {
        if (!settings.EnableConsole && settings.ConsoleUrls.Count == 0)
        {
            return new(new ClientHandlers(forAllowedHosts(api)));
        }

        var members = probes();
        var relay = new MemberRelay(
            consoleApi, members, new Cors([.. settings.AllowedOrigins], settings.HostNames), member is null && settings.Proxy.IsReadOnly);
        var history = meters is null ? null : new MetricsHistory(time, output => meters.Write(new PrometheusTextWriter(output)));
        var revisions = member is null ? null : new RevisionTimes(time, () => CurrentRevisionOf(member));
        var console = new ConsoleApi(forAllowedHosts(relay), history) { Revisions = revisions };
        string[] hosts =
            [.. settings.ConsoleUrls.Select(url => url.Host), .. settings.HostWhitelist.Where(host => host != HostWhitelist.Wildcard)];
        IHttpHandler guarded = new SameOriginGuard(console, hosts);
        if (!settings.ConsoleWithoutClientCert && FindCertificateBypass(settings) is { } url)
        {
            guarded = new TlsOnlyGuard(guarded, DescribeLock(settings, url));
        }

        return new(new ClientHandlers(settings.EnableConsole ? console : forAllowedHosts(api), guarded), history, revisions, members);
    }

    /// <summary>Warns if a URL of the console is locked, or is open although the client URLs require a certificate.</summary>
    public static void WarnOfBypass(NetcdSettings settings, ILogger logger)
    {
        if (FindCertificateBypass(settings) is not { } url)
        {
            return;
        }

        if (settings.ConsoleWithoutClientCert)
        {
            HostLog.ConsoleSkipsCertificates(logger, url, settings.NameOf(EtcdFlags.ConsoleWithoutClientCert));
        }
        else
        {
            HostLog.ConsoleLocked(logger, DescribeLock(settings, url));
        }
    }

    public void Dispose() => Array.ForEach(parts, static part => part?.Dispose());

    /// <summary>Finds a plain URL of the console at an address where the client URLs serve nobody without a certificate.</summary>
    private static HostUrl? FindCertificateBypass(NetcdSettings settings) =>
        settings.ClientTls.RequiresClientCertificate && settings.ClientUrls.Any(static url => url.IsSecure)
            ? settings.ConsoleUrls.FirstOrDefault(url => !url.IsSecure && !settings.ClientUrls.Any(client => IsOpenAt(client, url)))
            : null;

    private static bool IsOpenAt(HostUrl client, HostUrl console) =>
        client is { IsSecure: false, IsUnixSocket: false } && (client.Host == console.Host || client.Host is "0.0.0.0" or "::");

    private static string DescribeLock(NetcdSettings settings, HostUrl url) =>
        $"The console at {url} is locked: the client URLs require a certificate, and this URL would serve every key without one. "
        + $"Give {settings.NameOf(EtcdFlags.ConsoleUrls)} an https URL and install a client certificate in the browser. Or start netcd "
        + $"with --{EtcdFlags.ConsoleWithoutClientCert.Name}, if everybody who can reach this URL may read and write all keys.";

    /// <summary>Returns null for a member that is cut off or catches up: the cluster has had later revisions.</summary>
    private static long? CurrentRevisionOf(Member member) =>
        member.Progress.Leader == default || member.Progress.CommitIndex > member.Progress.AppliedIndex + UnappliedEntriesMax
            ? null
            : member.V3.Store.CurrentRevision;
}
