using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Http.Accepting;
using Netcd.Http.Bridging;
using Netcd.Http.Http2;
using Netcd.Http.Tls;

namespace Netcd.Http.Tests.Bridging;

/// <summary>Serves one handler over HTTP/1.1 and HTTP/2. HTTP/2 connections simulate TLS with a client certificate for "alice".</summary>
internal sealed class BridgeHost : IHttpHandler, IAsyncDisposable
{
    private readonly SampleHandler _handler = new();
    private readonly Http2Server _http2;
    private readonly HttpListeners _listeners = new(new ConnectionLimit(100, EvictsIdle: false, Advice: ""), NullLoggerFactory.Instance);

    private BridgeHost(Http2Options options, RequestDelegate grpc)
    {
        _http2 = new(options, grpc);
        var http1 = new HttpConnectionHandler(this, TimeProvider.System, NullLogger<HttpConnectionHandler>.Instance);
        Http1Url = Add(http1);
        Http2Url = Add(new FakeTlsHandler(new BridgingHttp2Handler(_http2, http1, TimeProvider.System)));
        PlainHttp2Url = Add(new BridgingHttp2Handler(_http2, http1, TimeProvider.System));
    }

    public bool IsInline => _http2.IsInline;

    public Uri Http1Url { get; }

    public Uri Http2Url { get; }

    /// <summary>For HTTP/2 without TLS.</summary>
    public Uri PlainHttp2Url { get; }

    /// <summary>Completes when a request that waits for its client to disconnect has finished.</summary>
    public TaskCompletionSource WaitEnded { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public static Task<BridgeHost> StartAsync(RequestDelegate? grpc = null) => StartAsync(new Http2Options(), grpc);

    public static async Task<BridgeHost> StartAsync(Http2Options options, RequestDelegate? grpc = null)
    {
        var host = new BridgeHost(options, grpc ?? (static context => context.Response.WriteAsync("gRPC")));
        await host._listeners.StartAsync(CancellationToken.None);
        return host;
    }

    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        var waits = exchange.Path.SequenceEqual("/wait"u8);
        try
        {
            await _handler.HandleAsync(exchange);
        }
        finally
        {
            if (waits)
            {
                WaitEnded.TrySetResult();
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _listeners.DisposeAsync();
        await _http2.DisposeAsync();
    }

    private Uri Add(ConnectionHandler handler)
    {
        var socket = ListenSocket.Open(new IPEndPoint(IPAddress.Loopback, port: 0));
        _listeners.Add(socket, handler);
        return new Uri($"http://{socket.LocalEndPoint}");
    }

    private sealed class FakeTlsHandler(ConnectionHandler inner) : ConnectionHandler
    {
        public override Task OnConnectedAsync(ConnectionContext connection)
        {
            connection.Features.Set(new TlsPeer(["alice"]));
            return inner.OnConnectedAsync(connection);
        }
    }
}
