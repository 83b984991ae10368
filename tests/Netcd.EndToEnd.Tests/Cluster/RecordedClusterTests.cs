using System.Text.Json.Nodes;
using Netcd.EndToEnd.Tests.TakeOver;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Fixtures;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster;

/// <summary>Three netcd members start from the data directories of an etcd 2.3.8 cluster.</summary>
[Collection(ClusterCollection.Name)]
public sealed class RecordedClusterTests
{
    private static readonly string[] Names = ["c1", "c2", "c3"];

    [Fact]
    public async Task A_cluster_starts_from_three_data_directories_of_etcd_2_3()
    {
        using var fixture = EtcdFixture.Unpack("etcd-2.3.8-cluster3");
        ServerOptions[] options = [.. Names.Select(name => Options(fixture, name))];
        Array.ForEach(options, member => FreePorts.Reserve(member.PeerPort));
        await using var cluster = await ProcessCluster.RestartAsync(TestServers.Netcd, options);

        foreach (var member in cluster.Members)
        {
            await AssertMatchesRecordingAsync(fixture, member);
        }

        await ReplicationCheck.AssertAsync(cluster);
        var leader = await cluster.LeaderAsync();
        await leader.KillAsync();
        await cluster.LeaderAsync();
        leader.Launch();
        await cluster.WaitUntilHealthyAsync();
        await ReplicationCheck.AssertAsync(cluster);

        using var removed = new ProcessMember(
            TestServers.Netcd, new ServerOptions { Name = "c3", DataDir = Path.Combine(fixture.Root, "c3-removed") });
        await removed.AssertExitsAsync(0, "the member has been permanently removed from the cluster");
        await cluster.WaitUntilHealthyAsync();
    }

    private static ServerOptions Options(EtcdFixture fixture, string name)
    {
        var member = Recorded(fixture, name)["members"]?["body"]?["members"]?.AsArray()
            .Single(row => $"{row?["name"]}" == name);
        return new ServerOptions
        {
            Name = name,
            DataDir = Path.Combine(fixture.Root, name),
            PeerPort = new Uri($"{member?["peerURLs"]?[0]}").Port,
            AdvertisedClientUrl = $"{member?["clientURLs"]?[0]}",
        };
    }

    private static async Task AssertMatchesRecordingAsync(EtcdFixture fixture, ProcessMember member)
    {
        var recorded = Recorded(fixture, member.Name);
        var indexBefore = ulong.Parse($"{recorded["final_headers"]?["X-Etcd-Index"]}", null);
        var keys = await Poll.UntilAsync(
            $"{member.Name} applied what the members published",
            async () => await member.GetAsync("/v2/keys/?recursive=true&sorted=true") is var response
                && response.EtcdIndex == indexBefore + (ulong)Names.Length ? response : null,
            member.LogTail);
        Assert.Equal($"{recorded["cluster_id"]}", keys.Header("X-Etcd-Cluster-Id"));
        VisibleState.AssertSame(recorded["keys"]?["body"], keys.Body);
        VisibleState.AssertSame(recorded["members"]?["body"], (await member.GetAsync("/v2/members")).Body);
        VisibleState.AssertSame(recorded["version"], (await member.GetAsync("/version")).Body);
        Assert.Equal($"{recorded["stats_self"]?["id"]}", member.Id);
    }

    private static JsonNode Recorded(EtcdFixture fixture, string name) =>
        JsonNode.Parse(fixture.Facts.GetProperty("state_before_shutdown").GetProperty(name).GetRawText())
            ?? throw new FormatException($"Nothing is recorded of {name}.");
}
