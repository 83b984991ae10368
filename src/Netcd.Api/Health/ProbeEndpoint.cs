using System.Text;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Server;

namespace Netcd.Api.Health;

/// <summary>
/// Serves <c>/livez</c> and <c>/readyz</c> as etcd does from 3.5 on: several checks, each with a path of its own below, of which
/// <c>?exclude=name</c> leaves one out and <c>?verbose</c> shows all.
/// </summary>
internal sealed class ProbeEndpoint
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly string _name;
    private readonly ProbeMetrics _metrics;
    private readonly IReadOnlyList<Check> _checks;

    private ProbeEndpoint(string name, ProbeMetrics metrics, params IReadOnlyList<Check> checks) =>
        (_name, _metrics, _checks) = (name, metrics, checks);

    /// <summary>Whether the process works at all; a restart may help if not.</summary>
    public static ProbeEndpoint Live(Member member, ProbeMetrics metrics) => new(
        "livez", metrics, new Check("serializable_read", () => ReadAsync(member)));

    /// <summary>Whether the member does what clients want; they are better sent to another one if not.</summary>
    public static ProbeEndpoint Ready(Member member, ProbeMetrics metrics) => new(
        "readyz",
        metrics,
        new Check("data_corruption", () => ValueTask.FromResult(FindCorruption(member))),
        new Check("serializable_read", () => ReadAsync(member)),
        new Check("linearizable_read", () => ReadFromQuorumAsync(member)),
        new Check("non_learner", () => ValueTask.FromResult(member.IsLearner ? "this member has not caught up with the others yet" : null)),
        new Check("disk_space", () => ValueTask.FromResult(member.RefusesWrites ? "writes are refused until there is space" : null)));

    /// <summary>Answers if the path is this endpoint's, or that of one of its checks.</summary>
    public async ValueTask<bool> TryHandleAsync(HttpExchange exchange)
    {
        var path = $"/{_name}";
        if (!exchange.Path.StartsWith(Encoding.ASCII.GetBytes(path)))
        {
            return false;
        }

        var below = Encoding.UTF8.GetString(exchange.Path)[path.Length..];
        var checks = below.Length == 0 ? _checks : [.. _checks.Where(check => below == $"/{check.Name}")];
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
        await AnswerAsync(exchange, checks.Where(check => below.Length > 0 || !excluded.Contains(check.Name)), isVerbose);
        return true;
    }

    private async Task AnswerAsync(HttpExchange exchange, IEnumerable<Check> checks, bool isVerbose)
    {
        var (report, isGood) = (new StringBuilder(), true);
        foreach (var check in checks)
        {
            var problem = await check.FindProblemAsync();
            report.Append(problem is null ? $"[+]{check.Name} ok\n" : $"[-]{check.Name} failed: {problem}\n");
            _metrics.Checked(_name, check.Name, problem is null);
            isGood &= problem is null;
        }

        if (!isGood)
        {
            TextPage.Write(exchange, statusCode: 503, Encoding.UTF8.GetBytes(report.ToString()));
            return;
        }

        exchange.AddHeader("Content-Type"u8, "text/plain; charset=utf-8"u8);
        exchange.AddHeader("X-Content-Type-Options"u8, "nosniff"u8);
        exchange.Write(Encoding.UTF8.GetBytes(isVerbose ? $"{report}ok\n" : "ok\n"));
    }

    private static string? FindCorruption(Member member) => member.V3.AlarmNames.Contains("CORRUPT") ? "alarm activated: CORRUPT" : null;

    private static ValueTask<string?> ReadAsync(Member member) =>
        ValueTask.FromResult(member.Completion.IsCompleted ? "etcdserver: server stopped" : null);

    private static async ValueTask<string?> ReadFromQuorumAsync(Member member)
    {
        try
        {
            var failed = await member.Proposals.ConfirmLeadershipAsync(CancellationToken.None).AsTask().WaitAsync(Patience, member.Clock);
            return failed?.Cause;
        }
        catch (TimeoutException)
        {
            return "context deadline exceeded";
        }
    }

    /// <param name="Name">As in the paths and reports of etcd.</param>
    /// <param name="FindProblemAsync">What is wrong; null if nothing is.</param>
    private sealed record Check(string Name, Func<ValueTask<string?>> FindProblemAsync);
}
