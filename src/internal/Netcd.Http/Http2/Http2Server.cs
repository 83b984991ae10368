using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Netcd.Http.Accepting;
using Netcd.Http.Bridging;
using Netcd.Http.Connections;
using Netcd.Http.Tls;

namespace Netcd.Http.Http2;

/// <summary>Serves HTTP/2 on connections that begin with its preface. Thread-safe.</summary>
/// <remarks>
/// It is a bare Kestrel without host, routing or dependency injection, so the first connection can start it in a few milliseconds.
/// </remarks>
public sealed class Http2Server : ConnectionHandler, IAsyncDisposable
{
    /// <summary>Effectively no timeout: with an infinite one, Kestrel closes idle connections at once. Pings detect dead clients.</summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromDays(365);

    private readonly Http2Options _options;
    private readonly HandoffListener _listener = new();
    private readonly BlockPool _blocks = new(blockBytes: 4096, freeBlocksMax: 4096);
    private readonly Lazy<Task<KestrelServer>> _kestrel;

    /// <param name="options">The limits.</param>
    /// <param name="grpc">Handles every request that is not bridged to HTTP/1.1 (see <see cref="BridgingHttp2Handler"/>).</param>
    public Http2Server(Http2Options options, RequestDelegate grpc)
    {
        _options = options;

        // On the pool: the thread that read the preface serves other connections, too.
        _kestrel = new(() => Task.Run(() => StartAsync(Http1Bridge.Middleware(grpc))));
    }

    /// <summary>Whether this runtime lets calls run on the thread that read them.</summary>
    internal bool IsInline { get; private set; }

    public override async Task OnConnectedAsync(ConnectionContext connection)
    {
        ArgumentNullException.ThrowIfNull(connection);
        if (connection.Features.Get<IdleTracker>() is { } wait && !wait.TryMarkBusy())
        {
            return; // The connection limit has just evicted it.
        }

        await _kestrel.Value;

        // With TLS, etcd serves gRPC through Go's HTTP server, which has no ping policy.
        var pings = connection.Features.Get<TlsPeer>() is null ? new PingPolicy(_options.MinClientPingInterval, TimeProvider.System) : null;
        var batches = new BatchingOutput(SocketOutput.WithoutTimeoutFor(connection, TimeProvider.System));
        var probes = new WindowProbes(batches, TimeProvider.System);
        connection.Features.Get<IConnectionHeartbeatFeature>()?.OnHeartbeat(static owing => ((WindowProbes)owing).Tick(), probes);
        var input = new Http2Input(connection.Transport.Input, pings, _options.BytesReceived)
        {
            Guards = connection.Features.Get<IConnectionGuards>(),
            Probes = probes,
            Window = new ConnectionWindow(batches),
            Streams = _options.MaxStreams < int.MaxValue ? new StreamLimit(_options.MaxStreams) : null,
        };
        var output = new Http2Output(batches, input, pings, _options.BytesSent);
        var handoff = new HandoffConnection(connection, new Http2Transport(input, output));
        handoff.Features.Set<IMemoryPoolFeature>(_blocks);
        handoff.Features.Set(pings);
        handoff.Features.Set(input.Window);
        handoff.Features.Set(input.Streams);
        await _listener.ServeAsync(handoff);
        await batches.DrainAsync();
    }

    /// <summary>Aborts the connections that are left. The listeners that accepted them close them gracefully first.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_kestrel.IsValueCreated)
        {
            using var kestrel = await _kestrel.Value;
            await kestrel.StopAsync(new CancellationToken(canceled: true));
        }

        await _listener.DisposeAsync();
        _blocks.Dispose();
    }

    private async Task<KestrelServer> StartAsync(RequestDelegate handler)
    {
        var options = new KestrelServerOptions
        {
            ApplicationServices = new NoServices(),
            AddServerHeader = false,
            AllowAlternateSchemes = true, // TLS ends before a connection gets here.
            RequestHeaderEncodingSelector = HeaderDecoding.Select,
        };
        SetLimits(options.Limits);
        options.Listen(_listener.EndPoint, static listen => listen.Protocols = HttpProtocols.Http2);
        var kestrel = new KestrelServer(Options.Create(options), _listener, NullLoggerFactory.Instance);
        SetInline(InlineKestrel.Knows(_options.Runtime) && InlineKestrel.TrySetInline(kestrel, isInline: true));
        await kestrel.StartAsync(new Http2Application(handler, Adopt), CancellationToken.None);
        return kestrel;

        void Adopt(IFeatureCollection stream)
        {
            if (IsInline && !InlineKestrel.TryAdopt(stream, _blocks))
            {
                SetInline(!InlineKestrel.TrySetInline(kestrel, isInline: false));
            }
        }
    }

    private void SetInline(bool isInline)
    {
        IsInline = isInline;
        if (!isInline)
        {
            HttpLog.UnknownInternals(_options.Logger, "Kestrel", _options.Runtime);
        }
    }

    private void SetLimits(KestrelServerLimits limits)
    {
        limits.MaxConcurrentConnections = null; // The port has its own limit.
        limits.MaxRequestBodySize = null; // Streams are endless; handlers limit each message.
        limits.MinRequestBodyDataRate = null;
        limits.MinResponseDataRate = null;
        limits.KeepAliveTimeout = IdleTimeout;

        // A v2 key may be as long as over HTTP/1.1.
        limits.MaxRequestBufferSize = Http1Bridge.HeadBytesMax;
        limits.MaxRequestLineSize = Http1Bridge.HeadBytesMax;
        limits.MaxRequestHeadersTotalSize = Http1Bridge.HeadBytesMax;
        limits.MaxRequestHeaderCount = 10_000;
        limits.Http2.MaxRequestHeaderFieldSize = Http1Bridge.HeadBytesMax;

        limits.Http2.MaxStreamsPerConnection = int.MaxValue; // See StreamLimit.

        // Kestrel's windows never grow. A stream that is not read must leave the others more than half of the connection's.
        limits.Http2.InitialConnectionWindowSize = (int)_options.WindowBytes;
        limits.Http2.InitialStreamWindowSize = Math.Max(limits.Http2.InitialStreamWindowSize, (int)_options.WindowBytes / 4);
        limits.Http2.KeepAlivePingDelay = _options.PingInterval;
        limits.Http2.KeepAlivePingTimeout = _options.PingTimeout;
    }

    private sealed record Http2Transport(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
