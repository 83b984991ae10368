using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Cluster;

/// <summary>
/// The most common membership problems. Each test checks what an operator sees, and that the fix in <c>docs/operations.md</c> works.
/// </summary>
public sealed class MembershipPitfallTests
{
    [Fact]
    public async Task A_member_added_with_a_wrong_URL_is_harmless_and_can_be_updated_or_removed()
    {
        await using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(TestServers.Netcd, members: 1));
        var first = cluster.Members[0];
        var wrong = await PostAsync(first, "http://127.0.0.1:1");
        Assert.Equal(201, wrong.Status);
        await first.PutAsync("/goes", "on"); // etcd would have lost its quorum here.

        var refused = await PostAsync(first, "http://127.0.0.1:2");
        Assert.Equal(500, refused.Status);
        Assert.Contains("start it, or remove it if its URL is wrong", refused.Body, StringComparison.Ordinal);
        var row = await ClusterProgress.RowAsync(first, IdIn(wrong));
        Assert.Equal(("learner", "0", ""), ($"{row?["role"]}", $"{row?["match"]}", $"{row?["reachableSince"]}"));

        Assert.Equal(204, (await SendAsync(first, "DELETE", $"/v2/members/{IdIn(wrong)}")).Status);
        Assert.Equal(201, (wrong = await PostAsync(first, "http://127.0.0.1:3")).Status);
        var second = cluster.CreateMember(TestServers.Netcd);
        Assert.Equal(204, (await SendAsync(
            first, "PUT", $"/v2/members/{IdIn(wrong)}", UrlsJson(second.Options.PeerUrl))).Status);
        cluster.Join(second);

        await second.WaitUntilHealthyAsync();
        await second.WaitForAsync("/goes", "on");
        Assert.Equal(("2", "2"), await VotersAndQuorumAsync(first));
    }

    [Fact]
    public async Task A_re_added_member_exits_on_its_old_directory_and_rejoin_preserves_its_old_data()
    {
        await using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(TestServers.Netcd, members: 3));
        await cluster.Members[0].PutAsync("/k", "x");
        var member = (await cluster.FollowersAsync())[0];
        var (oldId, other) = (member.Id, cluster.Members.First(one => one != member));
        await cluster.RemoveAsync(member);
        Assert.Equal(0, await member.WaitForExitAsync());
        Assert.Equal(201, (await PostUntilAcceptedAsync(other, member.Options.PeerUrl)).Status);

        await member.AssertExitsAsync(0, "the member has been permanently removed from the cluster");

        await RejoinAsync(member, other);
        Assert.NotEqual(oldId, member.Id);
        await member.WaitForAsync("/k", "x");
        AssertOldDataPreserved(member);
        Assert.Equal(("3", "2"), await VotersAndQuorumAsync(other));
    }

    [Fact]
    public async Task A_wiped_member_does_not_start_as_new_and_rejoins_with_one_command()
    {
        await using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(TestServers.Netcd, members: 3));
        await cluster.Members[0].PutAsync("/k", "x");
        var member = (await cluster.FollowersAsync())[0];
        var (oldId, other) = (member.Id, cluster.Members.First(one => one != member));
        await member.KillAsync();
        member.Wipe();

        await member.AssertExitsAsync(1, $"{oldId} has already been bootstrapped");

        await RejoinAsync(member, other);
        Assert.NotEqual(oldId, member.Id);
        await member.WaitForAsync("/k", "x");
        Assert.Equal(("3", "2"), await VotersAndQuorumAsync(other));

        await member.StopAsync();
        await RejoinAsync(member, other); // A leftover --rejoin flag does nothing.
        await Poll.UntilLoggedAsync("--rejoin: nothing to do", () => member.Log);
        await member.WaitForAsync("/k", "x");

        await member.StopAsync();
        member.Options = member.Options with { Extra = [.. member.Options.Extra, "--rejoin-login-file", $"{member.Options.DataDir}.gone"] };
        await member.RestartAsync(); // Nor does it need a login,
        await member.WaitForAsync("/k", "x");

        await member.StopAsync();
        await cluster.RemoveAsync(member);
        await member.AssertExitsAsync(1, "--rejoin-login-file"); // until its peers report that it must rejoin.
    }

    [Fact]
    public async Task A_refused_member_has_no_client_port_until_its_peer_starts_empty_too()
    {
        await using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(TestServers.Netcd, members: 2));
        var (member, other) = (cluster.Members[0], cluster.Members[1]);
        await other.PutAsync("/k", "x");
        await member.KillAsync();
        member.Wipe();
        await member.AssertExitsAsync(1, "has already been bootstrapped");
        await other.KillAsync();

        member.Launch();
        await member.WaitForLogAsync("This member waits until you start that one");
        using var client = new TcpClient();
        await Assert.ThrowsAsync<SocketException>(() => client.ConnectAsync(IPAddress.Loopback, new Uri(member.Options.ClientUrl).Port));
        Assert.False(Directory.Exists(Path.Combine(member.Options.DataDir, "member"))); // Or a restore would refuse the directory.
        other.Wipe();
        other.Launch();

        await member.WaitUntilHealthyAsync();
    }

    [Fact]
    public async Task Another_cluster_at_a_peer_URL_is_reported_as_another_history_until_the_member_is_removed()
    {
        await using var one = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(TestServers.Netcd, members: 1));
        await using var two = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(TestServers.Netcd, members: 1));
        var member = one.Members[0];

        var added = await PostAsync(member, two.Members[0].Options.PeerUrl);
        await WaitForReportAsync(isReported: true);
        await SendAsync(member, "DELETE", $"/v2/members/{IdIn(added)}");
        await WaitForReportAsync(isReported: false);

        Task WaitForReportAsync(bool isReported) => Poll.UntilAsync(
            "the metric has changed",
            async () => (await member.GetAsync("/metrics")).Body is var page
                && page.Contains($"remote=\"cluster-{two.Members[0].ClusterId}\"}} 1", StringComparison.Ordinal) == isReported
                ? page
                : null,
            explain: member.LogTail);
    }

    [Fact]
    public async Task A_member_with_a_duplicate_name_is_refused_at_startup()
    {
        await using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(TestServers.Netcd, members: 3));
        var (first, second) = (cluster.Members[0], cluster.Members[1]);
        var twin = cluster.CreateMember(TestServers.Netcd);
        cluster.Forget(twin);

        // The same command with another directory and other ports.
        twin.Options = twin.Options with { Name = second.Name, InitialCluster = second.Options.InitialCluster };
        await twin.AssertExitsAsync(1, $"must include {second.Name}={twin.Options.PeerUrl} given --initial-advertise-peer-urls");

        // Joining with a name that is taken.
        Assert.Equal(201, (await PostUntilAcceptedAsync(first, twin.Options.PeerUrl)).Status);
        twin.Options = twin.Options with
        {
            InitialCluster = $"{second.Options.InitialCluster},{second.Name}={twin.Options.PeerUrl}",
            JoinsExisting = true,
        };
        await twin.AssertExitsAsync(1, "member count is unequal");

        // Joining with a unique name.
        twin.Options = twin.Options with
        {
            Name = "other",
            InitialCluster = $"{second.Options.InitialCluster},other={twin.Options.PeerUrl}",
        };
        await twin.RestartAsync();
        Assert.Equal(("4", "3"), await VotersAndQuorumAsync(first));
    }

    [Fact]
    public async Task A_cluster_that_lost_half_its_members_is_recovered_by_one_command_per_member_and_no_data_is_deleted()
    {
        await using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(TestServers.Netcd, members: 4));
        await cluster.Members[0].PutAsync("/k", "x");
        var (survivor, others) = (cluster.Members[0], cluster.Members.Skip(1).ToArray());
        await survivor.WaitForAsync("/k", "x");
        var clusterId = survivor.ClusterId;
        foreach (var lost in others[1..])
        {
            await lost.KillAsync();
        }

        await AssertReportsQuorumLossAsync(survivor, others[0]);
        await survivor.KillAsync();
        // An operator cannot know that a restart does not help. It must not hide the information that the next step needs.
        survivor.Launch();
        await AssertReportsQuorumLossAsync(survivor, others[0]);
        await Poll.UntilLoggedAsync("serving client requests without a leader", () => survivor.Log);
        Assert.Equal(2, survivor.Log.Split("ready to serve client requests").Length); // The only occurrence is from the first start.

        await others[0].StopAsync();
        await survivor.StopAsync();
        survivor.Options = survivor.Options with { Extra = ["--force-new-cluster"] };
        await survivor.RestartAsync();
        await survivor.StopAsync();
        survivor.Options = survivor.Options with { Extra = [] };
        await survivor.RestartAsync();
        await survivor.WaitForAsync("/k", "x");
        await survivor.PutAsync("/after", "y");

        await Task.WhenAll(others.Select(other => RejoinAsync(other, survivor))); // They wait for each other.
        foreach (var other in others)
        {
            await other.WaitForAsync("/k", "x");
            await other.WaitForAsync("/after", "y");
            Assert.Equal(clusterId, other.ClusterId);
            AssertOldDataPreserved(other);
        }

        Assert.Equal(("4", "3"), await VotersAndQuorumAsync(survivor));
        await ReplicationCheck.AssertAsync(cluster);
    }

    [Fact]
    public async Task A_directory_of_another_cluster_is_not_touched()
    {
        await using var one = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(TestServers.Netcd, members: 1));
        await using var two = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(TestServers.Netcd, members: 1));
        var stranger = two.Members[0];
        await stranger.PutAsync("/k", "x");
        await stranger.StopAsync();

        stranger.Options = stranger.Options with { Extra = ["--rejoin", one.Members[0].Options.ClientUrl] };
        await stranger.RestartAsync();

        await stranger.WaitForLogAsync($"belongs to cluster {stranger.ClusterId}");
        await stranger.WaitForAsync("/k", "x");
    }

    [Fact]
    public async Task Members_that_change_address_one_by_one_are_reachable_after_a_peer_URL_update()
    {
        await using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(TestServers.Netcd, members: 3));
        await cluster.Members[0].PutAsync("/k", "x");
        for (var moved = 0; moved < cluster.Members.Count; moved++)
        {
            var (member, other) = (cluster.Members[moved], cluster.Members[(moved + 1) % cluster.Members.Count]);
            await member.StopAsync();
            await cluster.LeaderAsync(); // It may have been the leader itself.
            member.Options = member.Options with { Address = new IPAddress([127, 0, 0, (byte)(moved + 2)]) };

            Assert.Equal(204, (await SendAsync(
                other, "PUT", $"/v2/members/{member.Id}", UrlsJson(member.Options.PeerUrl))).Status);
            member.Launch();

            await member.WaitUntilHealthyAsync();
            await other.PutAsync("/moved", $"{moved}");
            await member.WaitForAsync("/moved", $"{moved}");
            var row = await Poll.UntilAsync(
                "it is reached at its new address",
                async () => await ClusterProgress.RowAsync(other, member.Id) is { } found && found["reachableSince"] is not null
                    ? found
                    : null,
                explain: cluster.LogTails);
            Assert.Equal(member.Options.PeerUrl, $"{row["peerURLs"]?[0]}");
        }

        await ReplicationCheck.AssertAsync(cluster);
    }

    private static async Task AssertReportsQuorumLossAsync(ProcessMember survivor, ProcessMember other)
    {
        // If the other member was the leader, a late heartbeat can make the survivor follow it again until it steps down.
        await WaitForNoLeaderAsync(other);
        var progress = await WaitForNoLeaderAsync(survivor);
        Assert.Equal(("2", "3", "0"), ($"{progress["reachableVoters"]}", $"{progress["quorum"]}", $"{progress["mayLose"]}"));
        Assert.Equal(503, (await survivor.GetAsync("/health")).Status);
        await Poll.UntilAsync(
            "it knows no leader",
            async () => (await survivor.GetAsync("/v2/members/leader")).Body is var body
                && body.Contains("During election", StringComparison.Ordinal)
                ? body
                : null,
            explain: survivor.LogTail);
        Assert.Equal(200, (await survivor.GetAsync("/v2/stats/self")).Status);
        Assert.Equal(200, (await survivor.GetAsync("/version")).Status);
        Assert.Contains("\"value\":\"x\"", (await survivor.GetAsync("/v2/keys/k")).Body, StringComparison.Ordinal);
        Assert.NotNull((await survivor.GetAsync("/v2/keys/")).Header("X-Raft-Index"));
    }

    private static Task<JsonNode> WaitForNoLeaderAsync(ProcessMember member) => Poll.UntilAsync(
        $"{member.Name} misses the quorum",
        async () => await member.TryReadAsync("/netcd/members") is { } status && $"{status["leader"]}" == "" ? status : null,
        explain: member.LogTail);

    private static async Task RejoinAsync(ProcessMember member, ProcessMember running)
    {
        member.Options = member.Options with { Extra = ["--rejoin", running.Options.ClientUrl] };
        await member.RestartAsync();
        await ClusterProgress.WaitForVoterAsync(running, member.Id);
    }

    private static void AssertOldDataPreserved(ProcessMember member)
    {
        var oldData = Assert.Single(Directory.GetDirectories(member.Options.DataDir, "member.before-rejoin-*"));
        Assert.NotEmpty(Directory.GetFiles(Path.Combine(oldData, "wal"), "*.wal"));
        Assert.Contains($"the data that this member had is kept in {oldData}", member.Log, StringComparison.Ordinal);
    }

    private static async Task<(string Voters, string Quorum)> VotersAndQuorumAsync(ProcessMember queried)
    {
        var status = await Poll.UntilAsync(
            $"{queried.Name} tells of the cluster", () => queried.TryReadAsync("/netcd/members"), explain: queried.LogTail);
        return ($"{status["voters"]}", $"{status["quorum"]}");
    }

    /// <summary>Retries, because a change that follows another too closely is dropped and eventually fails with 500.</summary>
    private static Task<RawResponse> PostUntilAcceptedAsync(ProcessMember through, string peerUrl) => Poll.UntilAsync(
        $"{peerUrl} is added",
        async () => await PostAsync(through, peerUrl) is { Status: < 500 } accepted ? accepted : null,
        explain: through.LogTail);

    private static Task<RawResponse> PostAsync(ProcessMember through, string peerUrl) =>
        SendAsync(through, "POST", "/v2/members", UrlsJson(peerUrl));

    private static Task<RawResponse> SendAsync(ProcessMember through, string method, string target, string? json = null) =>
        through.SendAsync(RawRequest.Create(method, target, [("Content-Type", "application/json")], json));

    private static string UrlsJson(string peerUrl) => $"{{\"peerURLs\":[\"{peerUrl}\"]}}";

    private static string IdIn(RawResponse added) => $"{JsonNode.Parse(added.Body)?["id"]}";
}
