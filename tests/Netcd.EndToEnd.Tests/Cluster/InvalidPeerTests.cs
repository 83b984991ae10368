using System.Text.Json.Nodes;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Cluster;

/// <summary>Healthy members report invalid peers and traffic on the peer port, and keep working.</summary>
[Collection(ClusterCollection.Name)]
public sealed class InvalidPeerTests(ITestOutputHelper output) : IAsyncLifetime
{
    private const int Seed = 20261121;
    private const int MaxMegabytes = 256;

    private static readonly string[] PostTargets = ["/raft", "/raft/snapshot"];

    private ProcessCluster? _running;

    private ProcessCluster Cluster => _running ?? throw new InvalidOperationException("The cluster is not started yet.");

    public async ValueTask InitializeAsync() =>
        _running = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(TestServers.Netcd, members: 3));

    public async ValueTask DisposeAsync() => await Cluster.DisposeAsync();

    [Fact]
    public async Task A_member_of_another_cluster_is_refused_and_both_sides_log_why()
    {
        var stranger = Cluster.CreateMember(TestServers.Netcd);
        stranger.Options = stranger.Options with
        {
            InitialCluster = string.Join(
                ',', Cluster.Members.Select(member => $"{member.Name}={member.Options.PeerUrl}")),
            Extra = ["--initial-cluster-token", "another"],
        };
        stranger.Launch();
        Cluster.Forget(stranger);

        await stranger.WaitForLogAsync("cluster ID mismatch");
        await Cluster.Members[0].WaitForLogAsync("cluster ID mismatch");

        stranger.Dispose();
        await AssertUnharmedAsync();
    }

    [Fact]
    public async Task Garbage_on_the_peer_port_is_refused()
    {
        var random = new Random(Seed);
        var member = Cluster.Members[0];
        foreach (var target in PostTargets)
        {
            for (var i = 0; i < 20; i++)
            {
                var body = new byte[random.Next(1, 5000)];
                random.NextBytes(body);
                var response = await PostAsync(member, target, body);
                Assert.True(response.Status is >= 400 and < 600, $"seed {Seed}, {target} {i}: {response}");
            }
        }

        for (var i = 0; i < 20; i++)
        {
            var noise = new byte[2000];
            random.NextBytes(noise);
            using var connection = await RawConnection.OpenAsync(member.Options.PeerPort);
            await connection.SendAsync(noise);
            await connection.SendAsync("\r\n\r\n"u8.ToArray());
            await connection.ReadToEndAsync();
        }

        await AssertUnharmedAsync();
    }

    [Theory]
    [InlineData("/raft")]
    [InlineData("/raft/snapshot")]
    public async Task An_endless_body_does_not_exhaust_memory(string target)
    {
        var member = Cluster.Members[0];
        Assert.NotNull(member.ProcessId);
        var before = ProcessResourceUsage.Of(member.ProcessId.Value).ResidentKiB;
        using var connection = await RawConnection.OpenAsync(member.Options.PeerPort);
        await connection.SendAsync(PeerRequest(member, target, ("Transfer-Encoding", "chunked")).Bytes);
        byte[] chunk = [.. "100000\r\n"u8, .. new byte[1024 * 1024], .. "\r\n"u8];
        var sent = 0;
        for (; sent < MaxMegabytes && await connection.TrySendAsync(chunk); sent++)
        {
        }

        var grown = ProcessResourceUsage.Of(member.ProcessId.Value).ResidentKiB - before;
        output.WriteLine($"{target}: took {sent} MiB, grew by {grown} KiB");
        Assert.True(grown < MaxMegabytes * 1024 / 2, $"{member.Name} grew by {grown} KiB.");
        await AssertUnharmedAsync();
    }

    [Fact]
    public async Task A_client_port_as_peer_url_is_refused_and_harmless_if_forced()
    {
        var refused = await AddAsync(Cluster.Members[1].Options.ClientUrl);
        Assert.Equal(409, refused.Status);
        Assert.Contains("give a peer URL", refused.Body, StringComparison.Ordinal);

        var forced = await AddAsync(Cluster.Members[1].Options.ClientUrl, "?force=true");

        Assert.Equal(201, forced.Status);
        await (await Cluster.LeaderAsync()).WaitForLogAsync(IdIn(forced));
        await AssertUnharmedAsync();
        Assert.Equal(204, (await DeleteAsync(forced)).Status);
        await AssertUnharmedAsync();
    }

    [Fact]
    public async Task A_peer_url_that_does_not_resolve_leaves_the_others_working()
    {
        var added = await AddAsync("http://nosuch.invalid:2380");

        Assert.Equal(201, added.Status);
        await (await Cluster.LeaderAsync()).WaitForLogAsync("nosuch.invalid");
        await AssertUnharmedAsync();
        Assert.Equal(204, (await DeleteAsync(added)).Status);
        await AssertUnharmedAsync();
    }

    [Fact]
    public async Task A_duplicate_peer_url_is_refused()
    {
        var response = await AddAsync(Cluster.Members[1].Options.PeerUrl);

        Assert.Equal(409, response.Status);
        Assert.Contains("peerURL exists", response.Body, StringComparison.Ordinal);
        await AssertUnharmedAsync();
    }

    [Fact]
    public async Task A_clock_skew_of_one_hour_is_reported_and_harmless()
    {
        var follower = (await Cluster.FollowersAsync())[0];
        await follower.StopAsync();
        follower.Options = follower.Options with { Environment = Faketime.Ahead(TimeSpan.FromHours(1)) };
        await follower.RestartAsync();

        var voter = Cluster.Members.First(member => member != follower);
        await Poll.UntilAsync(
            "somebody reports the clocks",
            () => Task.FromResult(Cluster.Members.Any(member => member.Log.Contains(
                "the clock difference against peer", StringComparison.Ordinal)) ? "yes" : null),
            () => $"{voter.LogTail()}{follower.LogTail()}",
            TimeSpan.FromMinutes(2)); // Clocks are compared every 30 s, and only if a probe has just succeeded.
        await AssertUnharmedAsync();
    }

    private async Task AssertUnharmedAsync()
    {
        Assert.All(Cluster.Members, member => Assert.NotNull(member.ProcessId));
        await Cluster.WaitUntilHealthyAsync();
        await ReplicationCheck.AssertAsync(Cluster);
    }

    private async Task<RawResponse> AddAsync(string peerUrl, string query = "")
    {
        // The strict check returns 500 until all members have been connected for five seconds.
        RawResponse? response = null;
        return await Poll.UntilAsync(
            $"{peerUrl} is added or refused for good",
            async () => (response = await Cluster.Members[0].SendAsync(RawRequest.Create(
                "POST", $"/v2/members{query}", [("Content-Type", "application/json")], $"{{\"peerURLs\":[\"{peerUrl}\"]}}"))).Status < 500
                ? response : null,
            explain: () => $"{response}\n{Cluster.LogTails()}");
    }

    private async Task<RawResponse> DeleteAsync(RawResponse added) =>
        await Cluster.Members[0].SendAsync(
            RawRequest.Create("DELETE", $"/v2/members/{IdIn(added)}", headers: [], body: null));

    private static string IdIn(RawResponse added) => $"{JsonNode.Parse(added.Body)?["id"]}";

    private static async Task<RawResponse> PostAsync(ProcessMember member, string target, byte[] body)
    {
        using var connection = await RawConnection.OpenAsync(member.Options.PeerPort);
        var head = PeerRequest(member, target, ("Content-Length", $"{body.Length}"));
        return await connection.ExchangeAsync(head with { Bytes = [.. head.Bytes, .. body] });
    }

    // Builds the head of a peer request with a valid cluster ID and versions, from an unknown member.
    private static RawRequest PeerRequest(ProcessMember member, string target, (string Name, string Value) framing) =>
        RawRequest.Create(
            "POST",
            target,
            [
                ("X-Server-From", "1"),
                ("X-Server-Version", "3.4.23"),
                ("X-Min-Cluster-Version", "3.0.0"),
                ("X-Etcd-Cluster-ID", member.ClusterId),
                ("Content-Type", "application/protobuf"),
                framing,
            ],
            body: null);
}
