using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Netcd.Api;
using Netcd.Api.Members;
using Netcd.Api.Metrics;
using Netcd.Api.V2.Auth;
using Netcd.Api.V3;
using Netcd.Api.V3.Auth;
using Netcd.Host.Ports;
using Netcd.Http;
using Netcd.Http.Accepting;
using Netcd.Server;
using Netcd.Server.Lifecycle;
using Netcd.Transport;
using Netcd.Transport.Inbound;
using Netcd.Transport.Inquiry;

namespace Netcd.Host;

/// <summary>One running member with its peer, v2 and v3 APIs.</summary>
public sealed class MemberHost : IAsyncDisposable
{
    private readonly ClusterInquiry _inquiry;
    private readonly PeerApi _peerApi;
    private readonly ClientApi _clientApi;
    private readonly V3Api? _v3Api;
    private readonly ILogger _logger;
    private readonly MemberHostOptions _options;

    private MemberHost(
        Member member, PeerEndpoints raft, ClusterInquiry inquiry, MemberHostOptions options, MeterReader meters, ILoggerFactory loggers)
    {
        (Member, _inquiry, _options, _logger) = (member, inquiry, options, loggers.CreateLogger<MemberHost>());
        var apiLogger = loggers.CreateLogger<ClientApi>();
        _v3Api = member.V3.IsServed && options.V3 is { } v3
            ? new V3Api(
                member, v3 with { ClientCertAuth = options.Api.ClientCertAuth }, options.Api.WriteAudit,
                new FailedLoginLogger(member.Clock, apiLogger).LogFailure, apiLogger)
            : null;
        var api = _v3Api is null
            ? options.Api
            : options.Api with
            {
                V3 = options.ServesJsonGateway ? _v3Api.Gateway : null,
                FindV3TokenUser = _v3Api.FindTokenUser,
                ScrubRoles = options.V3?.RolesOf(V3Options.ScrubCall) ?? [],
            };
        _clientApi = new ClientApi(member, meters, api, apiLogger);
        _peerApi = new PeerApi(member, raft) { Summary = new SummaryEndpoint(member, meters) };
    }

    public Member Member { get; }

    /// <summary>Handles all client requests but gRPC.</summary>
    public IHttpHandler ClientApi => _clientApi;

    /// <summary>The same for a port with the console, which also reads the backup.</summary>
    public IHttpHandler ConsoleClientApi => _clientApi.ForConsole();

    /// <summary>Opens the data directory and starts Raft. Only a repair serves anything before <see cref="ServeAsync"/>.</summary>
    /// <exception cref="IOException">The data directory cannot be used.</exception>
    /// <exception cref="Server.Lifecycle.MemberStartException">The options do not fit the data directory or the cluster.</exception>
    public static async Task<MemberHost> StartAsync(
        MemberHostOptions options, HostDependencies dependencies, PortServer server, MeterReader meters, ILoggerFactory loggers,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(dependencies);
        ArgumentNullException.ThrowIfNull(server);
        ArgumentNullException.ThrowIfNull(meters);
        ArgumentNullException.ThrowIfNull(loggers);
        var inquiry = new ClusterInquiry(options.Member.ElectionTimeout, dependencies.Time, loggers, options.PeerTls);
        PeerEndpoints? raft = null;
        Member? member = null;
        try
        {
            var hosted = options.Member with
            {
                Meter = meters.Meter,
                Guards = server.Guards,
                Heap = server.Heap,
                ServePieces = pieces => server.ServePeersMeanwhileAsync(new PiecesEndpoint(pieces)),
                CloseClientPorts = server.CloseClientPortsMeanwhile,
            };
            member = await Member.StartAsync(
                hosted, dependencies.Files, dependencies.Time, loggers, CreateTransport, dependencies.WrapInquiry(inquiry),
                cancellationToken);
            return new MemberHost(
                member, raft ?? throw new UnreachableException("A started member has a transport."), inquiry, options, meters, loggers);
        }
        catch
        {
            await (member?.DisposeAsync() ?? ValueTask.CompletedTask);
            inquiry.Dispose();
            throw;
        }

        IPeerTransport CreateTransport(TransportOptions transportOptions, IPeerReceiver receiver)
        {
            var transport = new PeerTransport(transportOptions, receiver, dependencies.Time, loggers, options.PeerTls);
            raft = transport.Endpoints;
            return dependencies.WrapTransport(transportOptions.Id, receiver, transport);
        }
    }

    /// <summary>
    /// Serves peers and metrics immediately, and clients as soon as the member is published or finds no quorum. If a repair or
    /// the disk delays that, the client port serves probes meanwhile. Completes when the member has stopped, by itself or on request.
    /// </summary>
    /// <param name="server">Serves the ports.</param>
    /// <param name="clients"><see cref="ClientApi"/>, optionally wrapped by the caller.</param>
    /// <param name="onReady">Called once, when clients are served and the member is published.</param>
    /// <param name="stop">Requests a graceful stop.</param>
    public async Task ServeAsync(PortServer server, ClientHandlers clients, Action onReady, CancellationToken stop)
    {
        ArgumentNullException.ThrowIfNull(server);
        ArgumentNullException.ThrowIfNull(clients);
        ArgumentNullException.ThrowIfNull(onReady);
        server.Memory.ReserveBytes = () => Member.V3.Quota.ReserveBytes;
        server.Memory.DropBacklogs = Member.V3.DropBacklogs;
        server.Memory.OnShortage = Member.V3.Quota.CompactForClients;
        await using var metricsListeners = await server.ServeMetricsAsync(_clientApi.Metrics);
        await using var peerListeners = await server.ServePeersAsync(_peerApi);
        var end = Task.WhenAny(Member.Completion, Task.Delay(Timeout.Infinite, stop));
        await ServeClientsAsync(() => server.ServeClientsAsync(clients with { Lockout = Member.Lockout }, _v3Api?.Grpc), onReady, end);
        await end;
        await Member.StopAsync(); // While the peer port is open, for the proposals in flight.
    }

    public async ValueTask DisposeAsync()
    {
        await (_v3Api?.DisposeAsync() ?? ValueTask.CompletedTask);
        await Member.DisposeAsync();
        _inquiry.Dispose();
    }

    private async Task ServeClientsAsync(Func<Task<HttpListeners>> listen, Action onReady, Task end)
    {
        var started = Task.WhenAny(Member.Published, Member.StartedWithoutQuorum, end);
        Member.ServesOnlyProbes = await Task.WhenAny(started, Member.HeldUp) != started;
        await using var early = Member.ServesOnlyProbes ? await listen() : null;
        await started;
        if (Member.Published.IsCompletedSuccessfully)
        {
            await Member.Learners.WaitForOwnAsync(end); // An added etcd votes when it is ready, and scripts go on at once.
        }

        await EnforceRootPasswordAsync(end);
        if (!end.IsCompleted && (Member.Published.IsCompletedSuccessfully || Member.StartedWithoutQuorum.IsCompleted))
        {
            Member.ServesOnlyProbes = false;
            await using var listeners = early is null ? await listen() : null;
            await ReportReadyAsync(onReady, end);
            await end;
            await Member.HandOverAsync(); // Before the clients reconnect elsewhere: during the election they would get "no leader".
        }
    }

    /// <summary>Completes when authentication is on or need not be, and when <paramref name="end"/> does.</summary>
    private async Task EnforceRootPasswordAsync(Task end)
    {
        if (_options.RootPasswordProblem is { } problem && !Member.V3.IsAuthEnabled && !end.IsCompleted)
        {
            throw new MemberStartException($"v3 authentication is off, so no client is served: {problem}");
        }

        if (_options is not { RootPassword.IsEmpty: false, V3: { } v3 })
        {
            return;
        }

        using var stop = new CancellationTokenSource();
        var enabling = RootUserSetup.EnsureAsync(Member, v3, _options.RootPassword, stop.Token);
        if (!enabling.IsCompleted)
        {
            MemberHostLog.WaitsForAuth(_logger);
        }

        await await Task.WhenAny(enabling, end);
        await stop.CancelAsync();
    }

    private async Task ReportReadyAsync(Action onReady, Task end)
    {
        if (!Member.Published.IsCompleted)
        {
            MemberHostLog.ServesWithoutLeader(_logger);
        }

        await Task.WhenAny(Member.Published, end);
        if (Member.Published.IsCompletedSuccessfully)
        {
            onReady();
        }
    }
}
