using System.Globalization;
using System.Text.Json.Nodes;
using Netcd.EndToEnd.Tests.Chaos.Restores;
using Netcd.EndToEnd.Tests.Clients;
using Netcd.TestKit;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster.Mixed;

/// <summary>A drawn log gives one state, in whichever way a member gets it, and whichever program has written it.</summary>
/// <remarks>NETCD_OLDER_COMMIT names another release than the last, and NETCD_LOG_SEED repeats a log.</remarks>
[Collection(ClusterCollection.Name)]
[Trait("Tier", "Release")]
public sealed class SameStateTests(ITestOutputHelper output)
{
    private static readonly ulong Seed =
        ulong.Parse(Environment.GetEnvironmentVariable("NETCD_LOG_SEED") ?? $"{CommitSeed.Value}", CultureInfo.InvariantCulture);

    private readonly DrawnLog _log = new(new SeededRandom(Seed));
    private readonly List<string> _differences = [];

    private static NetcdRelease Older => Environment.GetEnvironmentVariable("NETCD_OLDER_COMMIT") is { Length: > 0 } commit
        ? NetcdRelease.Build(commit)
        : NetcdRelease.BuildLast();

    [Fact]
    public Task Across_a_swap_from_etcd() => RunAsync(ServerProgram.Etcd35, TestServers.Netcd, TestServers.Netcdctl);

    [Fact]
    public Task Across_an_upgrade() => RunAsync(Older.Server, TestServers.Netcd, TestServers.Netcdctl);

    [Fact]
    public Task Across_a_rollback() => RunAsync(TestServers.Netcd, Older.Server, Older.Netcdctl);

    [Fact]
    public async Task In_a_backup_that_a_member_continues_with_entries_that_its_etcd_has_applied()
    {
        await using var cluster = await StartAsync(ServerProgram.Etcd35);
        var (first, second) = (cluster.Members[0], cluster.Members[1]);
        await RestartAsync(cluster, first, TestServers.Netcd, isKilled: false, missedCount: 0);
        await RestoredBackup.WaitForAsync(cluster, await (await first.AsAsync("root")).PutAsync("mark", ""), Poll.Deadline);
        await first.StopAsync();
        await cluster.LeaderAsync();
        await _log.AppendAsync(cluster, count: 100);

        await second.StopAsync();
        second.LaunchAs(TestServers.Netcd);
        await RestoreAsync(cluster, TestServers.Netcd, TestServers.Netcdctl);

        Assert.True(_differences.Count == 0, string.Join('\n', _differences));
    }

    /// <summary>Returns all that a client can read and that a restore keeps, one part in each line.</summary>
    private static async Task<List<string>> ReadDataAsync(ServerProcess server, V3GatewayClient root)
    {
        List<string> parts = [$"v2 {(await server.GetAsync("/v2/keys/?recursive=true&sorted=true&quorum=true")).Body.Trim()}"];
        await ReadAsync("kv/range", $"{{{V3GatewayClient.AllKeys}}}");
        await ReadAsync("auth/status", "{}");
        await ReadAsync("maintenance/alarm", "{}");
        foreach (var user in (await ReadAsync("auth/user/list", "{}"))["users"]!.AsArray())
        {
            await ReadAsync("auth/user/get", $$"""{"name":"{{user}}"}""");
            parts.Add($"login {user} {(await server.PostV3Async("auth/authenticate", V3GatewayClient.Login($"{user}", "first"))).Status}");
        }

        foreach (var role in (await ReadAsync("auth/role/list", "{}"))["roles"]!.AsArray())
        {
            await ReadAsync("auth/role/get", $$"""{"role":"{{role}}"}""");
        }

        parts.AddRange(((await root.CallAsync("lease/leases"))["leases"]?.AsArray() ?? []).Select(static one => $"lease {one!["ID"]}"));
        return parts;

        async Task<JsonObject> ReadAsync(string method, string request)
        {
            var response = (await root.CallAsync(method, request)).AsObject();
            response.Remove("header");
            parts.Add($"{method} {request} {response.ToJsonString()}");
            return response;
        }
    }

    private static async Task<List<string>> ReadStateAsync(ProcessMember member)
    {
        var root = await member.AsAsync("root");
        return [.. await ReadDataAsync(member.Running, root), $"hash {await root.HashAsync()}"];
    }

    private Task<ProcessCluster> StartAsync(ServerProgram program)
    {
        output.WriteLine($"NETCD_LOG_SEED={Seed}");
        return ProcessCluster.StartAsync(ProcessClusterOptions.Of(program, members: 3) with
        {
            HasUsers = true,
            BackupUrl = "backup",
            ExtraFlags = SecuredCluster.Flags,
        });
    }

    private async Task RunAsync(ServerProgram before, ServerProgram after, string netcdctl)
    {
        await using var cluster = await StartAsync(before);
        await _log.AppendAsync(cluster, count: 40);
        await RestartAsync(cluster, cluster.Members[0], after, isKilled: true, missedCount: 0);
        await RestartAsync(cluster, cluster.Members[1], after, isKilled: false, missedCount: 10);
        await RestartAsync(cluster, cluster.Members[2], after, isKilled: false, missedCount: 0);

        await cluster.AddAsRootAsync(after);
        await CompareAsync(cluster, "a member has joined");
        await RestartAsync(cluster, (await cluster.FollowersAsync())[0], after, isKilled: true, missedCount: 10);
        await RestoreAsync(cluster, after, netcdctl);

        Assert.True(_differences.Count == 0, string.Join('\n', _differences));
        Assert.All(cluster.Members, static member => Assert.DoesNotContain("DATA INCONSISTENCY", member.Log, StringComparison.Ordinal));
    }

    private async Task RestartAsync(ProcessCluster cluster, ProcessMember member, ServerProgram program, bool isKilled, int missedCount)
    {
        await _log.AppendAsync(cluster, count: 10);
        await (isKilled ? member.KillAsync() : member.StopAsync());
        await cluster.LeaderAsync();
        await _log.AppendAsync(cluster, missedCount);
        member.LaunchAs(program);
        await cluster.WaitUntilHealthyAsync();
        await CompareAsync(cluster, $"{member.Name} was {(isKilled ? "killed" : "stopped")} and has restarted as {program.Name}");
    }

    private async Task RestoreAsync(ProcessCluster cluster, ServerProgram program, string netcdctl)
    {
        var leader = await cluster.LeaderAsync();
        var root = await leader.AsAsync("root");
        var revision = await root.PutAsync("mark", "");
        var expected = await ReadDataAsync(leader.Running, root);
        var folder = Path.Combine(cluster.Folder, "restored");
        string[] restore = ["restore", .. cluster.Backup!.Flags, "--revision", $"{revision}", "--output-dir", folder];
        await RestoredBackup.WaitForAsync(cluster, revision, Poll.Deadline);
        ChildProcess.Succeed(netcdctl, restore);

        var options = new ServerOptions { DataDir = Path.Combine(folder, "default"), Extra = SecuredCluster.Flags };
        using var restored = await ServerProcess.StartAsync(program, options);
        Compare(expected, await ReadDataAsync(restored, await new V3GatewayClient(options).LogInAsync("root", "root")), "The backup");
    }

    private async Task CompareAsync(ProcessCluster cluster, string step)
    {
        var states = await Task.WhenAll(cluster.Members.Select(ReadStateAsync));
        foreach (var (member, state) in cluster.Members.Zip(states))
        {
            Compare(states[0], state, $"After {step}, {member.Name}");
        }
    }

    private void Compare(List<string> expected, List<string> actual, string subject)
    {
        _differences.AddRange(expected.Except(actual).Select(part => $"{subject} lacks {part}"));
        _differences.AddRange(actual.Except(expected).Select(part => $"{subject} has {part}"));
    }
}
