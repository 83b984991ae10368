using Microsoft.Extensions.Logging;
using Netcd.Api.Audit;
using Netcd.Api.Auth;
using Netcd.Api.Debug;
using Netcd.Api.Discovery;
using Netcd.Api.Errors;
using Netcd.Api.Health;
using Netcd.Api.Keys;
using Netcd.Api.Members;
using Netcd.Api.Metrics;
using Netcd.Api.Stats;
using Netcd.Api.Tracing;
using Netcd.Api.Versions;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Http.Routing;
using Netcd.Server;

namespace Netcd.Api;

/// <summary>The client port: everything that etcd's v2 API serves there. Thread-safe.</summary>
public sealed class ClientApi : IHttpHandler
{
    private readonly Cors _cors;
    private readonly KeysEndpoint _keys;
    private readonly MembersEndpoint _members;
    private readonly AuthEndpoint _auth;
    private readonly AuditLog? _audit;
    private readonly IHttpHandler? _v3;
    private readonly bool _servesV2;

    /// <summary>The endpoints that are a single path.</summary>
    private readonly (byte[] Path, Func<HttpExchange, ValueTask> Handle)[] _routes;

    /// <param name="member">What it serves.</param>
    /// <param name="reader">Reads what that member's instruments measure.</param>
    /// <param name="options">What the host decides.</param>
    /// <param name="logger">For what an operator should know.</param>
    public ClientApi(Member member, MeterReader reader, ApiOptions options, ILogger<ClientApi> logger)
    {
        ArgumentNullException.ThrowIfNull(member);
        ArgumentNullException.ThrowIfNull(reader);
        ArgumentNullException.ThrowIfNull(options);
        var clusterId = new ClusterIdHeader(member.ClusterId);
        var keysMetrics = new KeysMetrics(reader.Meter);
        var stats = new StatsEndpoint(member, options.TimeZone);
        var health = new HealthEndpoint(member, reader.Meter, logger);
        MemberMetrics.Add(reader, member);
        var metrics = new MetricsEndpoint(reader);
        var probes = new ProbeMetrics(reader.Meter);
        Metrics = new MetricsApi(health, metrics, [ProbeEndpoint.Live(member, probes), ProbeEndpoint.Ready(member, probes)]);
        _cors = new Cors(options.CorsOrigins);
        var access = new AccessCheck(member, options.ClientCertAuth, logger);
        _keys = new KeysEndpoint(member, access, clusterId, keysMetrics);
        _members = new MembersEndpoint(member, access, clusterId, logger);
        _auth = new AuthEndpoint(member, access, clusterId, logger);
        _audit = options.WriteAudit is { } write ? new AuditLog(member.Clock, write) : null;
        _v3 = options.V3;
        _servesV2 = options.ServesV2;
        _routes =
        [
            ("/health"u8.ToArray(), health.HandleAsync),
            ("/version"u8.ToArray(), AtOnce(new VersionEndpoint(member).Handle)),
            (StatusEndpoint.Path.ToArray(), new StatusEndpoint(member).HandleAsync),
            ("/v2/machines"u8.ToArray(), AtOnce(new MachinesEndpoint(member).Handle)),
            ("/v2/stats/self"u8.ToArray(), AtOnce(stats.HandleSelf)),
            ("/v2/stats/leader"u8.ToArray(), AtOnce(stats.HandleLeader)),
            ("/v2/stats/store"u8.ToArray(), AtOnce(stats.HandleStore)),
            ("/metrics"u8.ToArray(), AtOnce(metrics.Handle)),
            ("/debug/vars"u8.ToArray(), AtOnce(new DebugVarsEndpoint(member, options.CommandLine).Handle)),
            ("/config/local/log"u8.ToArray(), new LocalLogEndpoint(options.SetLogLevel, logger).HandleAsync),
            (AuthEndpoint.EnablePath.ToArray(), _auth.HandleEnableAsync),
            .. options is { IsDiscoveryService: true, ServesV2: true }
                ? [("/new"u8.ToArray(), new NewTokenEndpoint(member).HandleAsync)]
                : Array.Empty<(byte[], Func<HttpExchange, ValueTask>)>(),
        ];
    }

    /// <summary>The part of it that a port of its own may serve.</summary>
    public MetricsApi Metrics { get; }

    public ValueTask HandleAsync(HttpExchange exchange)
    {
        ArgumentNullException.ThrowIfNull(exchange);
        return RequestSpan.IsWanted(exchange) ? TracedAsync(exchange) : HandleUntracedAsync(exchange);
    }

    private async ValueTask TracedAsync(HttpExchange exchange)
    {
        using var span = RequestSpan.Begin(exchange);
        await HandleUntracedAsync(exchange);
        RequestSpan.End(span, exchange);
    }

    private ValueTask HandleUntracedAsync(HttpExchange exchange) =>
        _audit is null || !AuditLog.Concerns(exchange) ? AnswerAsync(exchange) : AuditedAsync(exchange, _audit);

    private async ValueTask AuditedAsync(HttpExchange exchange, AuditLog audit)
    {
        var entry = audit.Begin(exchange);
        try
        {
            await AnswerAsync(exchange);
        }
        catch
        {
            entry.IsUnanswered = true;
            throw;
        }
        finally
        {
            entry.Write(exchange);
        }
    }

    private ValueTask AnswerAsync(HttpExchange exchange)
    {
        _cors.AddHeaders(exchange);
        if (exchange.Method == RequestMethod.Options || _cors.TryRejectWebSocket(exchange) || GoMux.TryAnswer(exchange))
        {
            return ValueTask.CompletedTask; // etcd answers OPTIONS for every path, even one that does not exist.
        }

        return HasUnwantedBody(exchange) ? RouteIfWholeAsync(exchange) : RouteAsync(exchange);
    }

    /// <summary>Changes for which no endpoint reads the body, where there is one.</summary>
    private static bool HasUnwantedBody(HttpExchange exchange) => exchange.HasUnreadBody
        && (exchange.Method == RequestMethod.Delete || exchange.Path.SequenceEqual(AuthEndpoint.EnablePath));

    private async ValueTask RouteIfWholeAsync(HttpExchange exchange)
    {
        if (await BodyProblem.OfUnwantedAsync(exchange) is { } problem)
        {
            JsonMessage.Write(exchange, statusCode: 400, problem);
            return;
        }

        await RouteAsync(exchange);
    }

    private ValueTask RouteAsync(HttpExchange exchange)
    {
        var path = exchange.Path;
        if (!_servesV2 && IsAt(path, "/v2"u8))
        {
            TextPage.NotFound(exchange);
            return ValueTask.CompletedTask;
        }

        if (IsAt(path, KeysEndpoint.Prefix))
        {
            return _keys.HandleAsync(exchange);
        }

        if (IsAt(path, MembersEndpoint.Prefix))
        {
            return _members.HandleAsync(exchange);
        }

        if (IsAt(path, AuthEndpoint.UsersPrefix))
        {
            return _auth.HandleUsersAsync(exchange);
        }

        if (IsAt(path, AuthEndpoint.RolesPrefix))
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

        return _v3 is not null && (path.StartsWith("/v3/"u8) || path.StartsWith("/v3beta/"u8))
            ? _v3.HandleAsync(exchange)
            : Metrics.HandleProbesAsync(exchange);
    }

    /// <summary>Whether the path is an endpoint or lies below it.</summary>
    private static bool IsAt(ReadOnlySpan<byte> path, ReadOnlySpan<byte> prefix) =>
        path.StartsWith(prefix) && (path.Length == prefix.Length || path[prefix.Length] == '/');

    private static Func<HttpExchange, ValueTask> AtOnce(Action<HttpExchange> handle) => exchange =>
    {
        handle(exchange);
        return ValueTask.CompletedTask;
    };
}
