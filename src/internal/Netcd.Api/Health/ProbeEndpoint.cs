using System.Text;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Server;
using Netcd.Server.Driver;
using Netcd.Transport;

namespace Netcd.Api.Health;

/// <summary>
/// Serves <c>/livez</c> and <c>/readyz</c> as etcd 3.5 and later do. Each runs several checks, which also have their own subpaths.
/// <c>?exclude=name</c> skips a check, and <c>?verbose</c> lists all results.
/// </summary>
internal sealed class ProbeEndpoint
{
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(5);

    private readonly string _name;
    private readonly ProbeMetrics _metrics;
    private readonly IReadOnlyList<Check> _checks;

    private ProbeEndpoint(string name, ProbeMetrics metrics, params IReadOnlyList<Check> checks) =>
        (_name, _metrics, _checks) = (name, metrics, checks);

    /// <summary>Creates the liveness probe. If it fails, a restart may help.</summary>
    public static ProbeEndpoint Live(Member member, ProbeMetrics metrics) => new(
        "livez", metrics, new Check("serializable_read", () => CheckSerializableReadAsync(member)));

    /// <summary>Creates the readiness probe. If it fails, clients should use another member.</summary>
    public static ProbeEndpoint Ready(Member member, ProbeMetrics metrics) => new(
        "readyz",
        metrics,
        new Check("data_corruption", () => ValueTask.FromResult(FindCorruption(member))),
        new Check("serializable_read", () => CheckSerializableReadAsync(member)),
        new Check("linearizable_read", () => CheckLinearizableReadAsync(member)),
        new Check("non_learner", () => ValueTask.FromResult(member.IsLearner ? "this member has not caught up with the others yet" : null)),
        new Check("disk_space", () => ValueTask.FromResult(FindDiskProblem(member))));

    /// <summary>Handles the request if its path is that of this probe or of one of its checks.</summary>
    public async ValueTask<bool> TryHandleAsync(HttpExchange exchange)
    {
        var path = $"/{_name}";
        if (!exchange.Path.StartsWith(Encoding.ASCII.GetBytes(path)))
        {
            return false;
        }

        var subpath = Encoding.UTF8.GetString(exchange.Path)[path.Length..];
        var checks = subpath.Length == 0 ? _checks : [.. _checks.Where(check => subpath == $"/{check.Name}")];
        if (checks.Count == 0)
        {
            return false;
        }

        if (exchange.Method != RequestMethod.Get)
        {
            TextPage.MethodNotAllowed(exchange, "GET"u8);
            return true;
        }

        var (isVerbose, _, excluded) = ProbeQuery.Parse(exchange.RawQuery);
        await RespondAsync(exchange, checks.Where(check => subpath.Length > 0 || !excluded.Contains(check.Name)), isVerbose);
        return true;
    }

    private async Task RespondAsync(HttpExchange exchange, IEnumerable<Check> checks, bool isVerbose)
    {
        var (report, allPassed) = (new StringBuilder(), true);
        foreach (var check in checks)
        {
            var problem = await check.FindProblemAsync();
            report.Append(problem is null ? $"[+]{check.Name} ok\n" : $"[-]{check.Name} failed: {problem}\n");
            _metrics.Record(_name, check.Name, problem is null);
            allPassed &= problem is null;
        }

        if (!allPassed)
        {
            TextPage.Write(exchange, statusCode: 503, Encoding.UTF8.GetBytes(report.ToString()));
            return;
        }

        exchange.AddHeader("Content-Type"u8, "text/plain; charset=utf-8"u8);
        exchange.AddHeader("X-Content-Type-Options"u8, "nosniff"u8);
        exchange.Write(Encoding.UTF8.GetBytes(isVerbose ? $"{report}ok\n" : "ok\n"));
    }

    private static string? FindDiskProblem(Member member) => member.Disk.Problem switch
    {
        DiskProblem.Full => "writes are refused until there is space",
        DiskProblem.Failed => "db cannot be written",
        DiskProblem.Stalled => "the disk does not respond",
        DiskProblem.BackedUp => "too much waits for the disk of the WAL",
        _ => null,
    };

    private static string? FindCorruption(Member member) => member.V3.AlarmNames.Contains("CORRUPT") ? "alarm activated: CORRUPT"
        : member.Lockout.HasOtherKeys ? "a quorum has other keys than this member"
        : null;

    private static ValueTask<string?> CheckSerializableReadAsync(Member member) =>
        ValueTask.FromResult(member.Completion.IsCompleted ? "etcdserver: server stopped" : null);

    private static async ValueTask<string?> CheckLinearizableReadAsync(Member member)
    {
        member.Clients.ReportContention(); // A read index waits for the writes in flight.
        try
        {
            var failed = await member.Proposals.ConfirmLeadershipAsync(CancellationToken.None).AsTask().WaitAsync(
                PeerTimeouts.Extend(CheckTimeout, member.ElectionTimeout), member.Clock);
            return failed?.Cause;
        }
        catch (TimeoutException)
        {
            return "context deadline exceeded";
        }
    }

    /// <param name="Name">The name in etcd's paths and reports.</param>
    /// <param name="FindProblemAsync">Returns the reason for a failure, or null if the check passes.</param>
    private sealed record Check(string Name, Func<ValueTask<string?>> FindProblemAsync);
}
