using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
using Netcd.Host.Tls;
using Netcd.Http;
using Netcd.Http.Accepting;
using Netcd.Http.Bridging;
using Netcd.Http.Requests;
using Netcd.Http.Tls;
using Netcd.Server.Memory;

namespace Netcd.Host.Ports;

/// <summary>Serves ports with the protocols that their URLs name. Each method serves until its result is disposed.</summary>
public sealed class PortServer(ListenPorts ports, PortLimits limits, IRejectedConnectionListener rejections, ILoggerFactory loggers)
{
    private static readonly byte[] TlsHandshake = [22]; // The type of the first record (RFC 8446 §5.1).
    private static readonly byte[] Http2Preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8.ToArray(); // RFC 9113 §3.4.

    /// <summary>All ports share it, since they share the memory of the process.</summary>
    private static readonly BodyMemoryLimiter BodyMemory = BodyMemoryLimiter.ForHeap(MemoryBudget.OfThisProcess.BodyHeapBytesMax);

    /// <summary>Resets all connections when it is canceled, as the exit of the process would.</summary>
    public CancellationToken Abort { get; init; }

    /// <summary>If it can be canceled, peer ports with TLS also serve plain connections until then, and reset them afterwards.</summary>
    public CancellationToken AcceptsPlainPeersUntil { get; init; }

    public Task<HttpListeners> ServePeersAsync(IHttpHandler api) => ServeAsync(limits.Peers, Bind(PortKind.Peer, api, http2: null));

    /// <summary>Serves the peer ports for a member that has not started. Afterwards they listen again.</summary>
    public async Task<IAsyncDisposable> ServePeersMeanwhileAsync(IHttpHandler api) =>
        new BorrowedPeerPorts(await ServePeersAsync(api), ports);

    public Task<HttpListeners> ServeMetricsAsync(IHttpHandler api) => ServeAsync(limits.Metrics, Bind(PortKind.Metrics, api, http2: null));

    /// <summary>Serves the client and console ports, which share one connection limit.</summary>
    /// <param name="handlers">Handle HTTP requests.</param>
    /// <param name="http2">Handles HTTP/2 connections on the client ports; null turns HTTP/2 off.</param>
    public Task<HttpListeners> ServeClientsAsync(ClientHandlers handlers, ConnectionHandler? http2)
    {
        ArgumentNullException.ThrowIfNull(handlers);
        var isGrpcOnly = http2 is not null && ports[PortKind.ClientHttp].Count > 0;
        return ServeAsync(
            limits.Clients,
            [
                .. Bind(PortKind.Client, isGrpcOnly ? new GrpcOnlyHandler() : handlers.Clients, http2),
                .. Bind(PortKind.ClientHttp, handlers.Clients, http2: null),
                .. Bind(PortKind.Console, handlers.Console, http2: null),
            ]);
    }

    private async Task<HttpListeners> ServeAsync(ConnectionLimit limit, IEnumerable<(ListenPort Port, ConnectionHandler Handler)> bindings)
    {
        var listeners = new HttpListeners(limit, loggers);
        foreach (var (port, handler) in bindings)
        {
            listeners.Add(port.Socket, Abort.CanBeCanceled ? new AbortableHandler(handler, Abort) : handler);
        }

        await listeners.StartAsync(CancellationToken.None);
        return listeners;
    }

    private IEnumerable<(ListenPort Port, ConnectionHandler Handler)> Bind(PortKind kind, IHttpHandler api, ConnectionHandler? http2) =>
        ports[kind].Select(port => (port, CreateHandler(port, api, http2)));

    private ConnectionHandler CreateHandler(ListenPort port, IHttpHandler api, ConnectionHandler? http2)
    {
        var time = TimeProvider.System;
        var listener = port.Kind == PortKind.Peer ? new PeerPortRejections(rejections) : rejections;
        ConnectionHandler http = new HttpConnectionHandler(api, time, loggers.CreateLogger<HttpConnectionHandler>(), listener, BodyMemory);
        if (http2 is not null)
        {
            http = new ProtocolMultiplexer([(Http2Preface, new BridgingHttp2Handler(http2, http, time))], http, time);
        }

        if (!port.ServesHttps)
        {
            return http;
        }

        var tls = port.Tls ?? throw new InvalidOperationException($"{port.Urls[0]} has no certificate.");
        var https = new TlsConnectionHandler(http, new TlsServer(tls, time, servesHttp2: http2 is not null), listener, time);
        var plain = port.ServesHttp ? http
            : port.Kind == PortKind.Peer && AcceptsPlainPeersUntil.CanBeCanceled ? new ExpiringHandler(http, https, AcceptsPlainPeersUntil)
            : null;
        return plain is null ? https : new ProtocolMultiplexer([(TlsHandshake, https)], plain, time);
    }

    private sealed class BorrowedPeerPorts(HttpListeners listeners, ListenPorts ports) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            await listeners.DisposeAsync();
            ports.Reopen(PortKind.Peer);
        }
    }

    private sealed class AbortableHandler(ConnectionHandler inner, CancellationToken abort) : ConnectionHandler
    {
        public override async Task OnConnectedAsync(ConnectionContext connection)
        {
            await using var registration = abort.Register(connection.Abort);
            await inner.OnConnectedAsync(connection);
        }
    }

    private sealed class ExpiringHandler(ConnectionHandler before, ConnectionHandler after, CancellationToken expiry) : ConnectionHandler
    {
        public override Task OnConnectedAsync(ConnectionContext connection) =>
            (expiry.IsCancellationRequested ? after : new AbortableHandler(before, expiry)).OnConnectedAsync(connection);
    }

    private sealed class PeerPortRejections(IRejectedConnectionListener inner) : IRejectedConnectionListener
    {
        public void OnRejected(RejectedConnection connection) => inner.OnRejected(connection with { IsOnPeerPort = true });
    }
}
