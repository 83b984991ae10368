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
    private static readonly byte[] TlsHandshake = [ClientHello.RecordType];
    private static readonly byte[] Http2Preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8.ToArray(); // RFC 9113 §3.4.

    /// <summary>All ports share it, since they share the memory of the process.</summary>
    private static readonly BodyMemoryLimiter BodyMemory = BodyMemoryLimiter.ForHeap(MemoryBudget.OfThisProcess.BodyHeapBytesMax);

    /// <summary>Resets all connections when it is canceled, as the exit of the process would.</summary>
    public CancellationToken Abort { get; init; }

    /// <summary>If it can be canceled, peer ports with TLS also serve plain connections until then, and reset them afterwards.</summary>
    public CancellationToken AcceptsPlainPeersUntil { get; init; }

    public Task<HttpListeners> ServePeersAsync(IHttpHandler api) => ServeAsync(limits.Peers, Bind(PortKind.Peer, api));

    /// <summary>Serves the peer ports for a member that has not started. Afterwards they listen again.</summary>
    public async Task<IAsyncDisposable> ServePeersMeanwhileAsync(IHttpHandler api) =>
        new BorrowedPeerPorts(await ServePeersAsync(api), ports);

    public Task<HttpListeners> ServeMetricsAsync(IHttpHandler api) => ServeAsync(limits.Metrics, Bind(PortKind.Metrics, api));

    /// <summary>Serves the client and console ports, which share one connection limit.</summary>
    /// <param name="handlers">Handle HTTP requests.</param>
    /// <param name="http2">Handles HTTP/2 connections on the client ports; null turns HTTP/2 off.</param>
    /// <param name="bytesMax">Returns the memory for their connections; null in a process without stores.</param>
    public Task<HttpListeners> ServeClientsAsync(ClientHandlers handlers, ConnectionHandler? http2, Func<long>? bytesMax = null)
    {
        ArgumentNullException.ThrowIfNull(handlers);
        var isGrpcOnly = http2 is not null && ports[PortKind.ClientHttp].Count > 0;
        var (memory, handshakes) = (new ConnectionMemory(bytesMax, rejections, TimeProvider.System), new HandshakeQueue());
        return ServeAsync(
            limits.Clients,
            [
                .. Admit(PortKind.Client, isGrpcOnly ? new GrpcOnlyHandler() : handlers.Clients, http2),
                .. Admit(PortKind.ClientHttp, handlers.Clients, grpc: null),
                .. Admit(PortKind.Console, handlers.Console, grpc: null),
            ]);

        IEnumerable<(ListenPort, ConnectionHandler)> Admit(PortKind kind, IHttpHandler api, ConnectionHandler? grpc) =>
            from port in ports[kind]
            let probes = AddTls(port, ServeHttp(port, new OverflowHandler.ProbesOnly(api, rejections)), handshakes, servesHttp2: false)
            let bytes = ConnectionCost.Of(port.ServesHttps, isHttp2: false)
            select (port, memory.Admit(
                bytes,
                AddTls(port, AddHttp2(ServeHttp(port, api), grpc, memory), handshakes, servesHttp2: grpc is not null),
                new OverflowHandler(probes, rejections, TimeProvider.System),
                spareBytes: ConnectionCost.Of(port.ServesHttps, isHttp2: grpc is not null) - bytes));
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

    /// <summary>The handshakes of peers and of scrapers have their own queues, so they never wait for those of clients.</summary>
    private IEnumerable<(ListenPort Port, ConnectionHandler Handler)> Bind(PortKind kind, IHttpHandler api)
    {
        var handshakes = new HandshakeQueue();
        return ports[kind].Select(port => (port, AddTls(port, ServeHttp(port, api), handshakes, servesHttp2: false)));
    }

    private IRejectedConnectionListener RejectionsOf(ListenPort port) =>
        port.Kind == PortKind.Peer ? new PeerPortRejections(rejections) : rejections;

    private HttpConnectionHandler ServeHttp(ListenPort port, IHttpHandler api) =>
        new(api, TimeProvider.System, loggers.CreateLogger<HttpConnectionHandler>(), RejectionsOf(port), BodyMemory);

    private static ConnectionHandler AddHttp2(ConnectionHandler http, ConnectionHandler? http2, ConnectionMemory memory) => http2 is null
        ? memory.Recount(isHttp2: false, http)
        : new ProtocolMultiplexer(
            [(Http2Preface, memory.Recount(isHttp2: true, new BridgingHttp2Handler(http2, http, TimeProvider.System)))],
            memory.Recount(isHttp2: false, http), TimeProvider.System);

    private ConnectionHandler AddTls(ListenPort port, ConnectionHandler http, HandshakeQueue handshakes, bool servesHttp2)
    {
        if (!port.ServesHttps)
        {
            return http;
        }

        var tls = port.Tls ?? throw new InvalidOperationException($"{port.Urls[0]} has no certificate.");
        var time = TimeProvider.System;
        var https = new TlsConnectionHandler(http, new TlsServer(tls, time, servesHttp2), handshakes, RejectionsOf(port), time);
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
