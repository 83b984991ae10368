using Netcd.Api.Metrics;
using Netcd.Configuration;
using Netcd.Console;
using Netcd.Console.Figures;
using Netcd.Console.Guarding;
using Netcd.Host.Ports;
using Netcd.Http;

namespace Netcd.Hosting;

/// <summary>Puts the web console in front of an API. Creates nothing of the console unless it is enabled.</summary>
internal sealed class ConsoleHandlers(ClientHandlers handlers, IDisposable? history) : IDisposable
{
    public ClientHandlers Handlers => handlers;

    /// <param name="settings">Whether and where there is a console.</param>
    /// <param name="api">Handles client requests.</param>
    /// <param name="meters">The member's metrics, for the charts; null for a proxy.</param>
    /// <param name="time">Schedules their sampling.</param>
    /// <param name="memberUrls">Returns the current client URLs of all members.</param>
    public static ConsoleHandlers Create(
        NetcdSettings settings, IHttpHandler api, MeterReader? meters, TimeProvider time, Func<IEnumerable<string>> memberUrls) =>
        settings.EnableConsole || settings.ConsoleUrls.Count > 0
            ? WithConsole(settings, api, meters, time, memberUrls)
            : new(new ClientHandlers(api), history: null);

    public void Dispose() => history?.Dispose();

    private static ConsoleHandlers WithConsole(
        NetcdSettings settings, IHttpHandler api, MeterReader? meters, TimeProvider time, Func<IEnumerable<string>> memberUrls)
    {
        var history = meters is null ? null : new MetricsHistory(time, output => meters.Write(new PrometheusTextWriter(output)));
        var console = new ConsoleApi(api, history, memberUrls);
        string[] hosts =
            [.. settings.ConsoleUrls.Select(url => url.Host), .. settings.HostWhitelist.Where(host => host != HostWhitelist.Wildcard)];
        return new(new ClientHandlers(settings.EnableConsole ? console : api, new SameOriginGuard(console, hosts)), history);
    }
}
