using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using Netcd.Api.Audit;
using Netcd.Api.Backup;
using Netcd.Api.Clients;
using Netcd.Api.Debug;
using Netcd.Api.Errors;
using Netcd.Api.Health;
using Netcd.Api.Members;
using Netcd.Api.Metrics;
using Netcd.Api.Tracing;
using Netcd.Api.V2;
using Netcd.Api.V2.Auth;
using Netcd.Api.V2.Discovery;
using Netcd.Api.V2.Keys;
using Netcd.Api.V2.Members;
using Netcd.Api.V2.Stats;
using Netcd.Api.Versions;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Http.Routing;
using Netcd.Server;

namespace Netcd.Api;

/// <summary>The HTTP handler of the client port. Serves everything that etcd's v2 API serves there. Thread-safe.</summary>
public sealed class ClientApi : IHttpHandler
{
    private readonly Member _member;
    private readonly Cors _cors;
    private readonly V2KeysEndpoint _keys;
    private readonly V2MembersEndpoint _members;
    private readonly V2AuthEndpoint _auth;
    private readonly BackupKeysEndpoint _backupKeys;
    private readonly AuditLog? _audit;
    private readonly IHttpHandler? _v3;
    private readonly bool _servesV2;

    /// <summary>The endpoints that match one exact path.</summary>
    private (byte[] Path, Func<HttpExchange, ValueTask> Handle)[] _routes;

    /// <param name="member">The member to serve.</param>
    /// <param name="reader">Reads the member's metrics.</param>
    /// <param name="options">The options of the API.</param>
    /// <param name="logger">The server's logger.</param>
    public ClientApi(Member member, MeterReader reader, ApiOptions options, ILogger<ClientApi> logger)
    {
        ArgumentNullException.ThrowIfNull(member);
        ArgumentNullException.ThrowIfNull(reader);
        ArgumentNullException.ThrowIfNull(options);
        _member = member;
        var clusterId = new ClusterIdHeader(member.ClusterId);
        var keysMetrics = new V2RequestMetrics(reader.Meter);
        var stats = new V2StatsEndpoint(member, options.TimeZone);
        var health = new HealthEndpoint(member, reader.Meter, logger);
        MemberMetrics.Add(reader, member);
        var metrics = new MetricsEndpoint(reader);
        var probes = new ProbeMetrics(reader.Meter);
        Metrics = new MetricsApi(health, metrics, [ProbeEndpoint.Live(member, probes), ProbeEndpoint.Ready(member, probes)]);
        _cors = new Cors(options.CorsOrigins, options.HostNames);
        var basic = new BasicAuthenticator(new FailedLoginLogger(member.Clock, logger));
        var access = new V2Authorizer(member, options.ClientCertAuth, basic);
        var guard = new V3AuthGuard(member, access, basic, options);
        var rootPages = new RootPageGuard(member, access, guard);
        _keys = new V2KeysEndpoint(member, access, guard, clusterId, keysMetrics);
        _members = new V2MembersEndpoint(member, guard, clusterId, logger);
        _auth = new V2AuthEndpoint(member, access, guard, clusterId, logger);
        _audit = options.WriteAudit is { } write ? new AuditLog(member.SystemClock, write) : null;
        _v3 = options.V3;
        _servesV2 = options.ServesV2;
        _backupKeys = new BackupKeysEndpoint(member, rootPages);
        _routes =
        [
            ("/health"u8.ToArray(), health.HandleAsync),
            ("/version"u8.ToArray(), Sync(new VersionEndpoint(member, isForPeers: false).Handle)),
            (ClusterStatusEndpoint.Path.ToArray(), new ClusterStatusEndpoint(member).HandleAsync),
            (ClientsEndpoint.Path.ToArray(), new ClientsEndpoint(member, rootPages).HandleAsync),
            (LoginEndpoint.Path.ToArray(), new LoginEndpoint(access).HandleAsync),
            (UsageEndpoint.Path.ToArray(), new UsageEndpoint(member, rootPages, options.ServesV2).HandleAsync),
            ("/v2/machines"u8.ToArray(), Sync(new MachinesEndpoint(member).Handle)),
            ("/v2/stats/self"u8.ToArray(), Sync(stats.HandleSelf)),
            ("/v2/stats/leader"u8.ToArray(), Sync(stats.HandleLeader)),
            ("/v2/stats/store"u8.ToArray(), Sync(stats.HandleStore)),
            ("/metrics"u8.ToArray(), Sync(metrics.Handle)),
            ("/debug/vars"u8.ToArray(), Sync(new DebugVarsEndpoint(member, options.CommandLine).Handle)),
            ("/config/local/log"u8.ToArray(), new LocalLogEndpoint(guard, options.SetLogLevel, logger).HandleAsync),
            (ScrubEndpoint.Path.ToArray(), new ScrubEndpoint(member, guard).HandleAsync),
            (V2AuthEndpoint.EnablePath.ToArray(), _auth.HandleEnableAsync),
            .. options is { IsDiscoveryService: true, ServesV2: true }
                ? [("/new"u8.ToArray(), new DiscoveryTokenEndpoint(member).HandleAsync)]
                : Array.Empty<(byte[], Func<HttpExchange, ValueTask>)>(),
        ];
    }

    /// <summary>The subset of endpoints that a separate metrics port may serve.</summary>
    public MetricsApi Metrics { get; }

    /// <summary>Returns the handler of a port that has the console. Only that one serves the backup, which has deleted keys.</summary>
    public ClientApi ForConsole()
    {
        var copy = (ClientApi)MemberwiseClone();
        copy._routes = [.. _routes, (BackupKeysEndpoint.Path.ToArray(), _backupKeys.HandleAsync)];
        return copy;
    }

    public ValueTask HandleAsync(HttpExchange exchange)
    {
        ArgumentNullException.ThrowIfNull(exchange);
        return RequestSpan.IsEnabled(exchange) ? HandleTracedAsync(exchange) : HandleUntracedAsync(exchange);
    }

    private async ValueTask HandleTracedAsync(HttpExchange exchange)
    {
        using var span = RequestSpan.Begin(exchange);
        await HandleUntracedAsync(exchange);
        RequestSpan.End(span, exchange);
    }

    private ValueTask HandleUntracedAsync(HttpExchange exchange) =>
        _audit is null || !AuditLog.IsAudited(exchange) ? RespondAsync(exchange) : HandleAuditedAsync(exchange, _audit);

    private async ValueTask HandleAuditedAsync(HttpExchange exchange, AuditLog audit)
    {
        var entry = audit.Begin(exchange);
        try
        {
            await RespondAsync(exchange);
        }
        catch
        {
            entry.IsAborted = true;
            throw;
        }
        finally
        {
            entry.Write(exchange);
        }
    }

    private ValueTask RespondAsync(HttpExchange exchange)
    {
        _cors.AddHeaders(exchange);
        if (exchange.Method == RequestMethod.Options || _cors.TryReject(exchange) || GoMux.TryRespond(exchange))
        {
            return ValueTask.CompletedTask; // etcd responds to OPTIONS on every path, even one that does not exist.
        }

        if (_member.ServesOnlyProbes && !MetricsApi.HasPath(exchange.Path) && !IsForV3(exchange.Path))
        {
            JsonErrorResponse.Write(exchange, statusCode: 503, _member.NotReadyMessage);
            return ValueTask.CompletedTask;
        }

        return HasUnusedBody(exchange) ? DrainBodyAndRouteAsync(exchange) : RouteAsync(exchange);
    }

    /// <summary>Returns whether the request is a change with a body that no endpoint reads.</summary>
    private static bool HasUnusedBody(HttpExchange exchange) => exchange.HasUnreadBody
        && (exchange.Method == RequestMethod.Delete || exchange.Path.SequenceEqual(V2AuthEndpoint.EnablePath)
            || exchange.Path.SequenceEqual(ScrubEndpoint.Path));

    private async ValueTask DrainBodyAndRouteAsync(HttpExchange exchange)
    {
        if (await RequestBodyError.DrainAsync(exchange) is { } problem)
        {
            JsonErrorResponse.Write(exchange, statusCode: 400, problem);
            return;
        }

        await RouteAsync(exchange);
    }

    private ValueTask RouteAsync(HttpExchange exchange)
    {
        var path = exchange.Path;
        if (!_servesV2 && MatchesPrefix(path, "/v2"u8))
        {
            if (_member.Lockout.IsActive)
            {
                TextPage.Write(exchange, statusCode: 404, _member.Lockout.Reason); // doctor cannot ask over gRPC.
            }
            else
            {
                TextPage.NotFound(exchange);
            }

            return ValueTask.CompletedTask;
        }

        if (MatchesPrefix(path, V2KeysEndpoint.Prefix))
        {
            return _keys.HandleAsync(exchange);
        }

        if (MatchesPrefix(path, V2MembersEndpoint.Prefix))
        {
            return _members.HandleAsync(exchange);
        }

        if (MatchesPrefix(path, V2AuthEndpoint.UsersPrefix))
        {
            return _auth.HandleUsersAsync(exchange);
        }

        if (MatchesPrefix(path, V2AuthEndpoint.RolesPrefix))
        {
            return _auth.HandleRolesAsync(exchange);
        }

        foreach (var (route, handle) in _routes)
        {
            if (path.SequenceEqual(route))
            {
                return handle(exchange);
            }
        }

        return IsForV3(path) ? _v3.HandleAsync(exchange) : Metrics.HandleProbesAsync(exchange);
    }

    /// <summary>The gateway also refuses these requests itself, since its clients act on the code of an error.</summary>
    [MemberNotNullWhen(true, nameof(_v3))]
    private bool IsForV3(ReadOnlySpan<byte> path) => _v3 is not null && (path.StartsWith("/v3/"u8) || path.StartsWith("/v3beta/"u8));

    /// <summary>Returns whether the path equals the prefix or is below it.</summary>
    private static bool MatchesPrefix(ReadOnlySpan<byte> path, ReadOnlySpan<byte> prefix) =>
        path.StartsWith(prefix) && (path.Length == prefix.Length || path[prefix.Length] == '/');

    private static Func<HttpExchange, ValueTask> Sync(Action<HttpExchange> handle) => exchange =>
    {
        handle(exchange);
        return ValueTask.CompletedTask;
    };
}
