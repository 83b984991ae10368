using System.Text.Json.Nodes;
using Netcd.EndToEnd.Tests.Cluster.Recording;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Cluster.Mixed;

/// <summary>netcd adds members as learners to a cluster that an etcd leads or joins.</summary>
[Collection(ClusterCollection.Name)]
public sealed class MixedLearnerTests(ITestOutputHelper output)
{
    private const int WritesBetweenSteps = 60;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Etcd_and_netcd_learners_are_promoted_under_either_kind_of_leader(bool etcdLeads)
    {
        await using var cluster = await ProcessCluster.StartAsync(
            new ProcessClusterOptions { Programs = [TestServers.Netcd, TestServers.Etcd, TestServers.Netcd] });
        await cluster.MakeLeaderAsync(cluster.Members[etcdLeads ? 1 : 0]);
        await using var load = RecordedLoad.Start(cluster);
        foreach (var program in (ServerProgram[])[TestServers.Etcd, TestServers.Netcd])
        {
            await load.WaitForWritesAsync(WritesBetweenSteps);
            var added = await cluster.AddAsync(program); // Added through the first member, which is a netcd.
            await ClusterProgress.WaitForVoterAsync(cluster.Members[0], added.Id);
            await added.WaitUntilHealthyAsync();
            load.Watch(added);
            await Poll.UntilLoggedAsync($"added member {added.Id} ", () => cluster.Members[0].Log);
        }

        await Poll.UntilLoggedAsync("as a learner", () => cluster.Members[0].Log);
        await load.WaitForWritesAsync(WritesBetweenSteps);
        output.WriteLine(await load.AssertNothingLostAsync());
    }

    /// <summary>On a URL update, etcd 3.4 loses the learner flag and would never promote the member.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_learner_whose_URL_was_updated_through_etcd_is_promoted(bool etcdLeads)
    {
        await using var cluster = await ProcessCluster.StartAsync(
            new ProcessClusterOptions { Programs = [TestServers.Netcd, TestServers.Etcd, TestServers.Netcd] });
        var (netcd, etcd) = (cluster.Members[0], cluster.Members[1]);
        await cluster.MakeLeaderAsync(etcdLeads ? etcd : netcd);
        var wrong = await netcd.SendAsync(Request("POST", "/v2/members", "http://127.0.0.1:1"));
        Assert.True(wrong.Status == 201, wrong.Body);
        var added = cluster.CreateMember(TestServers.Netcd);
        added.Id = $"{JsonNode.Parse(wrong.Body)?["id"]}";

        var corrected = await etcd.SendAsync(Request("PUT", $"/v2/members/{added.Id}", added.Options.PeerUrl));
        Assert.True(corrected.Status == 204, corrected.Body);
        cluster.Join(added);

        await ClusterProgress.WaitForVoterAsync(netcd, added.Id);
        await added.WaitUntilHealthyAsync();
        await ReplicationCheck.AssertAsync(cluster);
    }

    private static RawRequest Request(string method, string target, string peerUrl) => RawRequest.Create(
        method, target, [("Content-Type", "application/json")], $"{{\"peerURLs\":[\"{peerUrl}\"]}}");
}
