using Microsoft.AspNetCore.Connections;
using Netcd.Api.Metrics;
using Netcd.Configuration;
using Netcd.Console;
using Netcd.Console.Figures;
using Netcd.Console.Guarding;
using Netcd.Http;

namespace Netcd.Hosting;

/// <summary>
/// What answers on the ports of clients, and on those of the console. Without a console that is the API alone, and nothing
/// of the console is made.
/// </summary>
internal sealed class ClientHandlers : IDisposable
{
    private readonly IHttpHandler _clients;
    private readonly IHttpHandler _console;
    private readonly IDisposable? _figures;

    private ClientHandlers(IHttpHandler clients, IHttpHandler console, IDisposable? figures) =>
        (_clients, _console, _figures) = (clients, console, figures);

    /// <param name="settings">Whether and where there is a console.</param>
    /// <param name="api">Answers clients.</param>
    /// <param name="meters">What a member measures, for the charts; null for a proxy.</param>
    /// <param name="time">Says when to look at that.</param>
    /// <param name="memberUrls">The client URLs of all members as they are now.</param>
    /// <param name="http2">Speaks HTTP/2 with clients; null if nothing does.</param>
    public static ClientHandlers Of(
        NetcdSettings settings, IHttpHandler api, MeterReader? meters, TimeProvider time, Func<IEnumerable<string>> memberUrls,
        ConnectionHandler? http2) =>
        settings.EnableConsole || settings.ConsoleUrls.Count > 0
            ? WithConsole(settings, api, meters, time, memberUrls, http2)
            : new(api, api, figures: null) { Http2 = http2 };

    /// <summary>Speaks HTTP/2 with clients; null if nothing does.</summary>
    public ConnectionHandler? Http2 { get; init; }

    /// <summary>Each port with what answers there.</summary>
    public IEnumerable<ServedPort> On(ListenPorts ports) =>
    [
        .. ports.Clients.Select(port => new ServedPort(port, _clients, Http2)),
        .. ports.Console.Select(port => new ServedPort(port, _console, Http2: null)),
    ];

    public void Dispose() => _figures?.Dispose();

    private static ClientHandlers WithConsole(
        NetcdSettings settings, IHttpHandler api, MeterReader? meters, TimeProvider time, Func<IEnumerable<string>> memberUrls,
        ConnectionHandler? http2)
    {
        var figures = meters is null ? null : new FigureHistory(time, output => meters.Write(new MetricsText(output)));
        var console = new ConsoleApi(api, figures, memberUrls);
        string[] hosts = [.. settings.ConsoleUrls.Select(url => url.Host), .. settings.HostWhitelist.Where(host => host != HostWhitelist.Every)];
        return new(settings.EnableConsole ? console : api, new OwnPageOnly(console, hosts), figures) { Http2 = http2 };
    }
}
