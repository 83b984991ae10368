using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster;

/// <summary>Starts that conflict with a running cluster must fail, log the reason and leave the cluster unharmed.</summary>
[Collection(ClusterCollection.Name)]
public sealed class ConflictingStartTests
{
    [Fact]
    public async Task A_second_process_on_a_members_ports_or_directory_is_refused()
    {
        await using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(TestServers.Netcd, members: 3));
        var member = cluster.Members[0];

        await AssertRefusedAsync(member.Options, "address already in use");
        await AssertRefusedAsync(
            member.Options with { ClientPort = FreePorts.Take(), PeerPort = FreePorts.Take(), AdvertisedPeerUrl = member.Options.PeerUrl },
            "locked by another process");

        await cluster.WaitUntilHealthyAsync();
        await ReplicationCheck.AssertAsync(cluster);
    }

    [Fact]
    public async Task Flags_that_conflict_with_the_running_cluster_are_refused()
    {
        await using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(TestServers.Netcd, members: 3));
        using var directory = new TemporaryDirectory();
        var others = string.Join(',', cluster.Members.Select(member => $"{member.Name}={member.Options.PeerUrl}"));
        var fresh = new ServerOptions { Name = "n4", DataDir = directory.Child("n4") };

        // This member was never added.
        await AssertRefusedAsync(
            fresh with { JoinsExisting = true, InitialCluster = $"{others},n4={fresh.PeerUrl}" }, "member count is unequal");
        await AssertRefusedAsync(
            fresh with { JoinsExisting = true, InitialCluster = $"n4={fresh.PeerUrl},n5=http://127.0.0.1:1" },
            "could not retrieve cluster information from the given urls");
        await AssertRefusedAsync(
            fresh with { InitialCluster = $"n4={fresh.PeerUrl},n5={fresh.PeerUrl}" }, "has duplicate url");
        await AssertRefusedAsync(fresh with { InitialCluster = others }, "couldn't find local name \"n4\"");
        await AssertRefusedAsync(
            fresh with { InitialCluster = $"n4={cluster.Members[0].Options.PeerUrl}" }, "--initial-cluster must include");

        await cluster.WaitUntilHealthyAsync();
        await ReplicationCheck.AssertAsync(cluster);
    }

    [Fact]
    public async Task A_leftover_force_new_cluster_is_refused_while_the_others_are_healthy()
    {
        await using var cluster = await ProcessCluster.StartAsync(
            new ProcessClusterOptions { Programs = [TestServers.Netcd, TestServers.Netcd, TestServers.Etcd] });
        var member = cluster.Members[0];
        await member.StopAsync();
        await cluster.LeaderAsync();

        await AssertRefusedAsync(
            member.Options with { Extra = ["--force-new-cluster"] }, "--force-new-cluster is refused: 2 other members");

        await cluster.Members[1].PutAsync("/meanwhile", "x");
        member.Launch();
        await cluster.WaitUntilHealthyAsync();
        await member.WaitForAsync("/meanwhile", "x");
    }

    private static async Task AssertRefusedAsync(ServerOptions options, string reason)
    {
        using var member = new ProcessMember(TestServers.Netcd, options);
        await member.AssertExitsAsync(1, reason);
    }
}
