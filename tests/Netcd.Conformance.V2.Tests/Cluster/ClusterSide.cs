using System.Globalization;
using System.Text.RegularExpressions;
using Netcd.Conformance.V2.Tests.Comparison;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.Conformance.V2.Tests.Cluster;

/// <summary>
/// One side of the comparison: a three-member cluster of etcd or netcd. Members are identified by role: <c>L</c> was the leader when
/// the test began, <c>F</c> and <c>G</c> its followers.
/// </summary>
internal sealed partial class ClusterSide(ProcessCluster cluster) : IDisposable
{
    private readonly Dictionary<string, ProcessMember> _byRole = [];

    /// <summary>Cluster-specific values and the placeholders that replace them.</summary>
    private readonly List<(string Text, string Name)> _placeholders = [];

    /// <summary>The store index after startup. It varies, because a slow machine causes retries.</summary>
    private long _firstIndex;

    public string Logs => cluster.LogTails();

    public static async Task<ClusterSide> StartAsync(ServerProgram program)
    {
        var side = new ClusterSide(ProcessCluster.Create(ProcessClusterOptions.Of(program, members: 3) with
        {
            Configure = static options => options with { Name = $"member{options.Name[1..]}" }, // No other text contains it.
            ExtraFlags = ["--cors=*"],
        }));
        try
        {
            await side.AssignRolesAsync();
            return side;
        }
        catch
        {
            side.Dispose();
            throw;
        }
    }

    /// <summary>Sends a step's request to its member. Returns the response with cluster-specific values replaced by placeholders.</summary>
    public async Task<ObservedResponse> RunStepAsync(ClusterStep step)
    {
        var server = _byRole[step.Role];
        if (step.ChangesMembers && _byRole["L"].IsReachable)
        {
            // An etcd leader never responds to a membership change that arrives before it has applied the previous one. This read goes
            // through the log, so it waits for that.
            await _byRole["L"].GetAsync("/v2/keys/none?quorum=true");
        }

        var port = step.IsForPeerPort ? server.Options.PeerPort : server.Options.ClientPort;
        var headers = step.Body is null ? [] : new[] { ("Content-Type", step.ContentType) };
        var request = RawRequest.Create(
            step.Method, ExpandPlaceholders(step.Target), headers, step.Body is null ? null : ExpandPlaceholders(step.Body));
        var raw = await Poll.UntilAsync(
            $"{server.Program.Name} answers '{step.Until}' to {step.Method} {step.Target}",
            async () => await SendAsync(port, request) is var response && Satisfies(response, step.Until) ? response : null,
            explain: () => Logs);
        if (raw.Status == 201 && AddedMemberId().Match(raw.Body) is { Success: true } added)
        {
            _placeholders.RemoveAll(name => name.Name == "added");
            _placeholders.Insert(0, (added.Groups[1].Value, "added"));
        }

        return Normalize(ObservedResponse.From(raw));
    }

    public Task KillAsync(string role) => _byRole[role].KillAsync();

    public void Dispose() => cluster.Dispose();

    private static bool Satisfies(RawResponse response, string? until) =>
        until is null || response.Head.StatusLine.Contains(until, StringComparison.Ordinal)
        || response.Body.Contains(until, StringComparison.Ordinal);

    private static async Task<RawResponse> SendAsync(int port, RawRequest request)
    {
        using var connection = await RawConnection.OpenAsync(port);
        return await connection.ExchangeAsync(request);
    }

    private async Task AssignRolesAsync()
    {
        await cluster.LaunchAsync();
        await cluster.WaitUntilPublishedAsync();
        var leader = await cluster.LeaderAsync();
        _firstIndex = (long)(await leader.GetAsync("/v2/keys/none?quorum=true")).EtcdIndex;
        _placeholders.Add((leader.ClusterId, "cluster"));
        foreach (var (member, role) in cluster.Members.OrderBy(member => member != leader).Zip(["L", "F", "G"]))
        {
            _byRole.Add(role, member);
            _placeholders.Add((member.Options.ClientUrl, $"client-{role}"));
            _placeholders.Add((member.Options.PeerUrl, $"peer-{role}"));
            _placeholders.Add(($"{member.V3Id()}", $"number-{role}"));
            _placeholders.Add((member.Id, $"id-{role}"));
            _placeholders.Add((member.Name, $"name-{role}"));
        }
    }

    private string ExpandPlaceholders(string text) =>
        _placeholders.Aggregate(text, (result, name) => result.Replace($"{{{name.Name}}}", name.Text, StringComparison.Ordinal));

    private string InsertPlaceholders(string text) =>
        _placeholders.Aggregate(text, (result, name) => result.Replace(name.Text, $"<{name.Name}>", StringComparison.Ordinal));

    private ObservedResponse Normalize(ObservedResponse response) => response with
    {
        // Drop what varies between runs: content lengths, clocks and election counts.
        Headers = [.. response.Headers
            .Where(header => header.Name is not ("Content-Length" or "Date"))
            .Select(header => (header.Name, Normalize(header.Name, header.Value)))],
        Body = SortMachines(SortObjects(Index().Replace(
            VariableStatistic().Replace(Rate().Replace(InsertPlaceholders(response.Body), ""), "$1#"), match => SinceStart(match.Value))))
            .Replace("3.5.33", "3.4.23", StringComparison.Ordinal), // netcd tells clients that it is a late 3.5.
    };

    private string Normalize(string header, string value) => header switch
    {
        "X-Raft-Index" or "X-Raft-Term" => "#",
        "X-Etcd-Index" => SinceStart(value),
        _ => InsertPlaceholders(value),
    };

    private string SinceStart(string index) =>
        long.Parse(index, CultureInfo.InvariantCulture) is var number and > 0
            ? $"start+{number - _firstIndex}"
            : "0";

    // Members and followers are listed by ID, so their order differs between the clusters.
    private static string SortObjects(string json)
    {
        var objects = MemberObject().Matches(json).Select(match => match.Value).Order(StringComparer.Ordinal).ToList();
        var next = 0;
        return MemberObject().Replace(json, _ => objects[next++]);
    }

    private static string SortMachines(string text) => text.StartsWith("<client-", StringComparison.Ordinal)
        ? string.Join(", ", text.Split(", ").Order(StringComparer.Ordinal))
        : text;

    [GeneratedRegex("""^\{"id":"([0-9a-f]+)","name":"",""")]
    private static partial Regex AddedMemberId();

    // Matches a member in a list, or a follower in the leader statistics.
    [GeneratedRegex("""(?<=[\[,])\{"id":[^{}]*\}|(?<=[{,])"<id-.>":\{"latency":\{[^{}]*\},"counts":\{[^{}]*\}\}""")]
    private static partial Regex MemberObject();

    [GeneratedRegex(""","(?:recv|send)(?:Pkg|Bandwidth)Rate":[0-9.e+-]+""")]
    private static partial Regex Rate();

    [GeneratedRegex(
        """("(?:current|average|standardDeviation|minimum|maximum|success|fail|recvAppendRequestCnt|sendAppendRequestCnt|startTime|uptime)":)(?:[0-9.e+-]+|"[^"]*")""")]
    private static partial Regex VariableStatistic();

    // Matches an index field, or the name of an in-order key.
    [GeneratedRegex("""(?<="(?:modifiedIndex|createdIndex|index)":)[0-9]+|(?<=/)[0-9]{20}(?=[/"])""")]
    private static partial Regex Index();
}
