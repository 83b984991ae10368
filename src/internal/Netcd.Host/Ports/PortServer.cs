using System.Diagnostics;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
using Netcd.Host.Tls;
using Netcd.Http;
using Netcd.Http.Accepting;
using Netcd.Http.Bridging;
using Netcd.Http.Tls;
using Netcd.Server.Admission;
using Netcd.Server.Lifecycle;
using Netcd.Server.Logging;
using Netcd.Server.Memory;

namespace Netcd.Host.Ports;

/// <summary>Serves ports with the protocols that their URLs name. Each method serves until its result is disposed.</summary>
public sealed class PortServer(
    ListenPorts ports, PortLimits limits, IRejectedConnectionListener rejections, GuardCounters guards, ILoggerFactory loggers)
    : IConnectionGuards
{
    /// <summary>Resets all connections when it is canceled, as the exit of the process would.</summary>
    public CancellationToken Abort { get; init; }

    /// <summary>If it can be canceled, peer ports with TLS also serve plain connections until then, and reset them afterwards.</summary>
    public CancellationToken AcceptsPlainPeersUntil { get; init; }

    public GuardCounters Guards => guards;

    /// <summary>By default it starts no collection, as an embedded member must not.</summary>
    public HeapMonitor Heap { get; init; } = HeapMonitor.OfThisProcess(ownsProcess: false);

    internal ConnectionMemory Memory
    {
        get => field ??= new(Heap, rejections, guards, TimeProvider.System, loggers.CreateLogger<PortServer>());
        init;
    }

    private BodyMemoryLimiter BodyMemory => LazyInitializer.EnsureInitialized(ref field, () => new(Heap, TimeProvider.System));

    public Task<HttpListeners> ServePeersAsync(IHttpHandler api) =>
        ServeAsync(limits.Peers, lockout: null, (PortKind.Peer, api, Http2: null));

    /// <summary>Serves the peer ports for a member that has not started. Afterwards they listen again.</summary>
    public async Task<IAsyncDisposable> ServePeersMeanwhileAsync(IHttpHandler api) =>
        new BorrowedPeerPorts(await ServePeersAsync(api), ports);

    /// <summary>Refuses the clients of a member that has not started. Afterwards their ports listen again.</summary>
    public IDisposable CloseClientPortsMeanwhile()
    {
        PortKind[] kinds = [PortKind.Client, PortKind.ClientHttp, PortKind.Console, PortKind.Metrics];
        foreach (var port in kinds.SelectMany(kind => ports[kind]))
        {
            port.Socket.Dispose();
        }

        return new ClosedPorts(kinds, ports);
    }

    public Task<HttpListeners> ServeMetricsAsync(IHttpHandler api) =>
        ServeAsync(limits.Metrics, lockout: null, (PortKind.Metrics, api, Http2: null));

    /// <summary>Serves the client and console ports, which share one connection limit.</summary>
    /// <param name="handlers">Handle HTTP requests.</param>
    /// <param name="http2">Handles HTTP/2 connections on the client ports; null turns HTTP/2 off.</param>
    public Task<HttpListeners> ServeClientsAsync(ClientHandlers handlers, ConnectionHandler? http2)
    {
        ArgumentNullException.ThrowIfNull(handlers);
        var isGrpcOnly = http2 is not null && ports[PortKind.ClientHttp].Count > 0;
        return ServeAsync(
            limits.Clients,
            handlers.Lockout,
            (PortKind.Client, isGrpcOnly ? new GrpcOnlyHandler(handlers.Lockout) : handlers.Clients, http2),
            (PortKind.ClientHttp, handlers.Clients, Http2: null),
            (PortKind.Console, handlers.Console, Http2: null));
    }

    void IConnectionGuards.OnActed(ConnectionGuard guard) => guards.Report(guard switch
    {
        ConnectionGuard.Slots => Guard.ConnectionSlots,
        ConnectionGuard.BusyPool => Guard.BusyPool,
        ConnectionGuard.StalledClient => Guard.StalledClient,
        _ => throw new UnreachableException($"{guard} is no guard."),
    });

    /// <summary>Peers send whole stores. Clients are too many for large blocks.</summary>
    private static int? BlockBytesOf(PortKind kind) => kind == PortKind.Peer ? 64 * 1024 : null;

    /// <summary>Each call has its own handshake queue, so peers and scrapers never wait for clients.</summary>
    private async Task<HttpListeners> ServeAsync(
        ConnectionLimit limit, ClientLockout? lockout, params (PortKind Kind, IHttpHandler Api, ConnectionHandler? Http2)[] kinds)
    {
        var listeners = new HttpListeners(limit with { Guards = this }, loggers, BlockBytesOf(kinds[0].Kind));
        var handshakes = new HandshakeQueue();
        foreach (var (kind, api, http2) in kinds)
        {
            foreach (var port in ports[kind])
            {
                listeners.Add(port.Socket, CreatePipeline(port, api, http2, handshakes, kind == PortKind.Console ? null : lockout));
            }
        }

        await listeners.StartAsync(CancellationToken.None);
        return listeners;
    }

    private PortPipeline CreatePipeline(
        ListenPort port, IHttpHandler api, ConnectionHandler? http2, HandshakeQueue handshakes, ClientLockout? lockout)
    {
        var time = TimeProvider.System;
        var log = port.Kind == PortKind.Peer ? new PeerPortRejections(rejections) : rejections;
        var tls = port.ServesHttps ? port.Tls ?? throw new InvalidOperationException($"{port.Urls[0]} has no certificate.") : null;
        var http = ServeHttp(api);
        return new PortPipeline(http, time)
        {
            Abort = Abort,
            Lockout = lockout,
            Memory = port.Kind is PortKind.Peer or PortKind.Metrics ? null : Memory,
            Tls = tls is null ? null : new TlsTermination(new TlsServer(tls, time), handshakes, log, time, BlockBytesOf(port.Kind)),
            PlainUntil = tls is null || port.ServesHttp ? CancellationToken.None
                : port.Kind == PortKind.Peer && AcceptsPlainPeersUntil.CanBeCanceled ? AcceptsPlainPeersUntil
                : new CancellationToken(canceled: true),
            Http2 = http2 is null ? null : new BridgingHttp2Handler(http2, http, time),
            ReservedHttp = ServeHttp(new ReservedConnectionHandler(api, log)),
        };

        HttpConnectionHandler ServeHttp(IHttpHandler handler) =>
            new(lockout is null ? handler : new LockoutHandler(handler, lockout),
                time, loggers.CreateLogger<HttpConnectionHandler>(), log, ReserveBodyAsync);
    }

    private async ValueTask<IDisposable?> ReserveBodyAsync(long bodyBytes) =>
        await BodyMemory.ReserveAsync(bodyBytes) ?? guards.Report<IDisposable?>(Guard.RequestMemory, refusal: null);

    private sealed class BorrowedPeerPorts(HttpListeners listeners, ListenPorts ports) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            await listeners.DisposeAsync();
            ports.Reopen(PortKind.Peer);
        }
    }

    private sealed class ClosedPorts(PortKind[] kinds, ListenPorts ports) : IDisposable
    {
        public void Dispose() => Array.ForEach(kinds, ports.Reopen);
    }

    private sealed class PeerPortRejections(IRejectedConnectionListener inner) : IRejectedConnectionListener
    {
        public void OnRejected(RejectedConnection connection) => inner.OnRejected(connection with { IsOnPeerPort = true });
    }
}
