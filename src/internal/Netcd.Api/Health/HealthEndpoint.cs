using System.Diagnostics.Metrics;
using System.Text;
using Microsoft.Extensions.Logging;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Raft;
using Netcd.Server;
using Netcd.Server.Driver;
using Netcd.Store.V2;
using Netcd.Transport;

namespace Netcd.Api.Health;

/// <summary>
/// Serves <c>/health</c>. The member is healthy if there is a leader, it is making progress and no v3 alarm is active.
/// <c>?exclude=NOSPACE</c> ignores an alarm type. <c>?serializable=true</c> is a liveness probe: it needs no leader or quorum.
/// </summary>
internal sealed class HealthEndpoint
{
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(1);

    private readonly Member _member;
    private readonly ILogger _logger;
    private long _successCount;
    private long _failureCount;
    private volatile bool _wasUnhealthy;

    public HealthEndpoint(Member member, Meter meter, ILogger logger)
    {
        (_member, _logger) = (member, logger);
        meter.CreateObservableCounter(
            "etcd_server_health_failures", () => Interlocked.Read(ref _failureCount),
            unit: null, "The total number of failed health checks");
        meter.CreateObservableCounter(
            "etcd_server_health_success", () => Interlocked.Read(ref _successCount),
            unit: null, "The total number of successful health checks");
    }

    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        if (exchange.Method != RequestMethod.Get)
        {
            TextPage.MethodNotAllowed(exchange, "GET"u8);
            return;
        }

        _member.Clients.ReportContention(); // The next check then finds no heavy client in flight.
        var problem = await FindProblemAsync(ProbeQuery.Parse(exchange.RawQuery));
        var reason = _member.Cluster.Features.HasHealthReason ? $",\"reason\":\"{problem}\"" : "";
        var body = Encoding.ASCII.GetBytes($"{{\"health\":\"{(problem is null ? "true" : "false")}\"{reason}}}");
        if (problem is null)
        {
            Interlocked.Increment(ref _successCount);
            exchange.AddSniffedTextType();
            exchange.Write(body);
        }
        else
        {
            Interlocked.Increment(ref _failureCount);
            TextPage.Write(exchange, statusCode: 503, body);
        }
    }

    /// <summary>Returns the reason in the words of etcd 3.5, or null if the member is healthy.</summary>
    private async ValueTask<string?> FindProblemAsync(ProbeQuery query)
    {
        var alarm = _member.V3.AlarmNames.FirstOrDefault(name => !query.Excluded.Contains(name));
        var isHealthy = alarm is null
            && (query.IsSerializable
                ? !_member.Completion.IsCompleted
                : await _member.IsHealthyAsync(PeerTimeouts.Extend(CheckTimeout, _member.ElectionTimeout), CancellationToken.None));
        if (isHealthy)
        {
            _member.V2Store.Get(KeyPath.Root); // etcd checks by reading the root, and its statistics count that read.
        }
        else if (!_wasUnhealthy) // Log once, not on every poll.
        {
            if (alarm is null)
            {
                ApiLog.Unhealthy(_logger);
            }
            else
            {
                ApiLog.UnhealthyByAlarm(_logger, alarm);
            }
        }

        _wasUnhealthy = !isHealthy || (_wasUnhealthy && query.IsSerializable); // A liveness probe says nothing about the quorum.
        return isHealthy ? null
            : alarm is not null ? $"ALARM {alarm}"
            : _member.Repair.IsRepairing ? "REPAIRING"
            : _member.Progress.Leader == MemberId.None ? "RAFT NO LEADER"
            : _member.IsLearner ? "LEARNER"
            : _member.Disk.Problem switch
            {
                DiskProblem.Full => "DISK FULL",
                DiskProblem.Failed => "DISK FAILED",
                DiskProblem.Stalled => "DISK STALLED",
                _ => "RANGE ERROR:context deadline exceeded",
            };
    }
}
