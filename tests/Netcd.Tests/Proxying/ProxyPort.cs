using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Api;
using Netcd.Api.Metrics;
using Netcd.Configuration;
using Netcd.Flags;
using Netcd.Http;
using Netcd.Http.Accepting;
using Netcd.Proxying;
using Netcd.TestKit.RawHttp;
using Netcd.Transport.Outbound;

namespace Netcd.Tests.Proxying;

/// <summary>The client port of a proxy in front of the given members.</summary>
internal sealed class ProxyPort : IAsyncDisposable
{
    private readonly HttpListeners _listeners = new(new ConnectionLimit(100, EvictsIdle: false, Advice: ""), NullLoggerFactory.Instance);
    private readonly PeerHttp _members = new(TimeSpan.FromSeconds(10), TimeProvider.System, tls: null);
    private readonly MeterReader _meters = new();

    private ProxyPort(string flags, string[] members, bool isForMetrics)
    {
        var arguments = new FlagSet(EtcdFlags.All).Parse(flags.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        var settings = ProxySettings.From(new FlagValues(arguments, new ParsedEnvironment()));
        var endpoints = new ProxyEndpoints(settings.FailureWait, TimeProvider.System, NullLogger.Instance);
        foreach (var count in Enumerable.Range(1, members.Length))
        {
            endpoints.Replace(members.Take(count));
        }

        var metrics = new ProxyMetrics(_meters);
        var forwarder = new Forwarder(endpoints, _members, settings, metrics, TimeProvider.System, NullLogger.Instance);
        IHttpHandler api = new ProxyApi(forwarder, endpoints, metrics, new Cors(["*"], hostNames: []), settings.IsReadOnly);
        var socket = ListenSocket.Open(new IPEndPoint(IPAddress.Loopback, port: 0));
        Port = Assert.IsType<IPEndPoint>(socket.LocalEndPoint).Port;
        _listeners.Add(socket, new HttpConnectionHandler(
            isForMetrics ? new ProxyMetricsApi(api) : api, TimeProvider.System, NullLogger<HttpConnectionHandler>.Instance,
            rejections: null));
    }

    public int Port { get; }

    public static Task<ProxyPort> OpenAsync(string flags, params string[] members) =>
        OpenAsync(new ProxyPort(flags, members, isForMetrics: false));

    /// <summary>Opens the port of <c>--listen-metrics-urls</c>.</summary>
    public static Task<ProxyPort> OpenForMetricsAsync(params string[] members) =>
        OpenAsync(new ProxyPort(flags: "", members, isForMetrics: true));

    public Task<RawConnection> ConnectAsync() => RawConnection.OpenAsync(Port);

    public async Task<RawResponse> SendAsync(RawRequest request)
    {
        using var connection = await ConnectAsync();
        return await connection.ExchangeAsync(request);
    }

    public async ValueTask DisposeAsync()
    {
        await _listeners.DisposeAsync();
        _members.Dispose();
        _meters.Dispose();
    }

    private static async Task<ProxyPort> OpenAsync(ProxyPort port)
    {
        await port._listeners.StartAsync(CancellationToken.None);
        return port;
    }
}
