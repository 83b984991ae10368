using System.Diagnostics;
using Netcd.EndToEnd.Tests.Cluster.Recording;
using Netcd.TestKit.Clusters;

namespace Netcd.EndToEnd.Tests.Cluster;

/// <summary>Runs each member in its own network namespace, as if on separate machines.</summary>
[Collection(ClusterCollection.Name)]
[Trait("Tier", "System")]
public sealed class NamespaceTests(ITestOutputHelper output)
{
    private const int Members = 3;
    private const int WritesPerPhase = 100;

    [Fact]
    public async Task The_majority_stays_available_when_the_leader_loses_its_link()
    {
        // NetworkPartitionTests covers the same on any machine, with proxies between the members.
        var reason = await NetworkNamespaces.UnsupportedReasonAsync();
        Assert.True(reason is null, $"This test needs network namespaces: {reason}");

        if (!OwnNetwork.IsEntered)
        {
            output.WriteLine(await OwnNetwork.RunAsync(typeof(NamespaceTests)));
            return;
        }

        await using var namespaces = await NetworkNamespaces.CreateAsync(Members);
        await using var cluster = await ProcessCluster.StartAsync(
            ProcessClusterOptions.Of(TestServers.Netcd, Members) with { Namespaces = namespaces });
        await using var load = RecordedLoad.Start(cluster);
        await load.WaitForWritesAsync(WritesPerPhase);
        var leader = await cluster.LeaderAsync();
        load.Record.TakeLongestPause();

        var sinceCut = Stopwatch.StartNew();
        await namespaces.CutAsync(leader);
        var unavailable = AssertUnavailableAsync(namespaces, leader);
        Assert.NotEqual(leader, await cluster.LeaderAsync());
        output.WriteLine($"{sinceCut.ElapsedMilliseconds} ms without a leader");
        await load.WaitForWritesAsync(WritesPerPhase);
        output.WriteLine($"{load.Record.TakeLongestPause().TotalMilliseconds:F0} ms without an acknowledged write");
        await unavailable;

        await namespaces.HealAsync(leader);
        await cluster.WaitUntilHealthyAsync();
        await load.WaitForWritesAsync(WritesPerPhase);
        output.WriteLine(await load.AssertNothingLostAsync());
        var responses = await Task.WhenAll(cluster.Members.Select(member => member.GetAsync("/v2/keys/")));
        Assert.Single(responses.Select(response => response.EtcdIndex).Distinct());
    }

    // From inside its namespace the member still responds, but writes and quorum reads fail.
    private static async Task AssertUnavailableAsync(NetworkNamespaces namespaces, ProcessMember member)
    {
        var write = namespaces.CurlAsync(member, "/v2/keys/refused", "--request", "PUT", "--data", "value=1");
        var read = namespaces.CurlAsync(member, "/v2/keys/refused?quorum=true");
        foreach (var response in new[] { await write, await read })
        {
            Assert.Contains("\"errorCode\":300", response, StringComparison.Ordinal);
            Assert.EndsWith("500\n", response, StringComparison.Ordinal);
        }
    }
}
