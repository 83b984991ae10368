using System.Globalization;
using System.Text.Json.Nodes;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster.Mixed;

/// <summary>Learners and hashes in a cluster of an etcd and a netcd with v3 keys.</summary>
[Collection(ClusterCollection.Name)]
public sealed class MixedStandbyTests
{
    private const string Root = """{"name":"root","password":"secret"}""";

    [Theory]
    [InlineData("3.4")]
    [InlineData("3.5")]
    public async Task Standbys_are_added_and_promoted_through_either_program_under_either_leader_with_authentication(string version)
    {
        var program = version == "3.4" ? TestServers.Etcd : ServerProgram.Etcd35;
        string[] flags = ["--standby-learners", "--max-learners=2", "--feature-gates=LeaseCheckpoint=true"];
        await using var cluster = await ProcessCluster.StartAsync(new ProcessClusterOptions
        {
            Programs = [program, TestServers.Netcd with { Arguments = flags }],
            ExtraFlags = ["--experimental-corrupt-check-time=500ms", "--bcrypt-cost=4", "--strict-reconfig-check=false"],
        });
        var (etcd, netcd) = (cluster.Members[0], cluster.Members[1]);
        await etcd.PutV3Async("k", "v");
        await etcd.CallAsync("lease/grant", """{"ID":7,"TTL":3600}""");
        await etcd.Running.EnableRootAsync("secret");

        var first = await AddLearnerAsync(cluster, through: etcd, program);
        var second = await AddLearnerAsync(cluster, through: netcd, TestServers.Netcd);
        await cluster.MoveLeaderAsync(netcd, LogInAsync);
        var renewal = await CallAsRootAsync(netcd, "lease/keepalive", """{"ID":7}"""); // Logs a checkpoint, which etcd must apply.
        Assert.Equal("3600", $"{renewal["result"]?["TTL"]}");
        await netcd.WaitForLogAsync($"member {first.Id} (n3) has the same v3 keys");
        await netcd.WaitForLogAsync("finished peer corruption check of 3 peers"); // Only a leader checks.
        Assert.Equal(new[] { first.Id, second.Id }.Order(), await LearnersAsync(etcd));

        await PromoteAsync(cluster, through: etcd, second);
        await cluster.MoveLeaderAsync(etcd, LogInAsync);
        await PromoteAsync(cluster, through: netcd, first);

        Assert.Empty(await LearnersAsync(netcd));
        await etcd.WaitForLogAsync("finished peer corruption check");
        Assert.Null((await CallAsRootAsync(etcd, "maintenance/alarm", "{}"))["alarms"]?.AsArray().FirstOrDefault());
    }

    private static async Task<ProcessMember> AddLearnerAsync(ProcessCluster cluster, ProcessMember through, ServerProgram program)
    {
        var learner = cluster.CreateMember(program);
        var added = await CallAsRootAsync(
            through, "cluster/member/add", $$"""{"peerURLs":["{{learner.Options.PeerUrl}}"],"isLearner":true}""");
        learner.Id = Hex(added["member"]!);
        await Poll.UntilAsync(
            "all members know it",
            async () => (await LearnersAsync(cluster.Members[0])).Intersect(await LearnersAsync(cluster.Members[1])).Contains(learner.Id)
                ? learner
                : null,
            cluster.LogTails);
        cluster.Join(learner);
        await learner.WaitForLogAsync("published ");
        return learner;
    }

    private static async Task PromoteAsync(ProcessCluster cluster, ProcessMember through, ProcessMember learner)
    {
        var token = await LogInAsync(through);
        await Poll.UntilAsync(
            "it is promoted",
            () => through.TryCallAsync("cluster/member/promote", $$"""{"ID":"{{learner.V3Id()}}"}""", token),
            cluster.LogTails);
    }

    private static async Task<IEnumerable<string>> LearnersAsync(ProcessMember member) =>
        (await CallAsRootAsync(member, "cluster/member/list", "{}"))["members"]!.AsArray()
            .Where(static row => (bool?)row!["isLearner"] == true).Select(static row => Hex(row!)).Order();

    private static async Task<JsonNode> CallAsRootAsync(ProcessMember member, string method, string json) =>
        await member.CallAsync(method, json, await LogInAsync(member));

    private static async Task<string> LogInAsync(ProcessMember member) =>
        $"{(await Poll.UntilAsync("root logs in", () => member.TryCallAsync("auth/authenticate", Root), member.LogTail))["token"]}";

    private static string Hex(JsonNode member) => $"{ulong.Parse($"{member["ID"]}", CultureInfo.InvariantCulture):x}";
}
