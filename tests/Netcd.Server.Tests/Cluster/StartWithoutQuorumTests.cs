using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Server.Proposals;
using Netcd.TestKit.Processes;

namespace Netcd.Server.Tests.Cluster;

/// <summary>When a member that starts without a quorum serves clients anyway.</summary>
public class StartWithoutQuorumTests
{
    private const int TicksOfThreeAttempts = 3 * 80; // A publish attempt takes 7 s, and a tick 100 ms.

    [Theory]
    [InlineData(Dialect.Etcd34)]
    [InlineData(Dialect.Etcd23)]
    public async Task A_restarted_survivor_serves_clients_after_its_first_publish_attempt(Dialect dialect)
    {
        await using var cluster = await RunningCluster.BootstrapAsync(
            options => options with { Dialect = dialect }, "a", "b", "c");
        await cluster.PutAsync(cluster["a"], "/k", "x");
        await cluster.TickUntilAsync(() => RunningCluster.Read(cluster["c"], "/k") == "x", "the write to reach c");
        await cluster.StopAsync("a");
        await cluster.StopAsync("b");
        await cluster.StopAsync("c");

        var survivor = await cluster.RestartAsync("c");
        var start = cluster.Clock.GetUtcNow();
        await cluster.TickUntilAsync(() => survivor.StartedWithoutQuorum.IsCompleted, "it to be left alone");

        Assert.True(cluster.Clock.GetUtcNow() - start >= survivor.RequestTimeout);
        Assert.False(survivor.Published.IsCompleted);
        Assert.Equal("x", RunningCluster.Read(survivor, "/k"));
        var read = survivor.Proposals.ConfirmLeadershipAsync(CancellationToken.None).AsTask();
        var write = survivor.Proposals.ProposeAsync(RunningMember.Put("/k", "y"), CancellationToken.None).AsTask();
        await cluster.TickAsync((int)(survivor.RequestTimeout.TotalMilliseconds / 100) + 1);

        // The clock stands still from here: the results may have to wait for a thread.
        Assert.Equal(ProposalResult.TimedOut, await write.WaitAsync(Poll.Deadline));
        Assert.Equal(ProposalResult.TimedOut, await read.WaitAsync(Poll.Deadline));

        await cluster.RestartAsync("b");
        await cluster.PublishedAsync();
        Assert.Equal("x", RunningCluster.Read(survivor, "/k"));
    }

    [Fact]
    public async Task A_member_with_a_leader_serves_no_clients_until_it_has_caught_up()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var name = cluster["a"] == leader ? "b" : "a";
        await cluster.StopAsync(name);
        await cluster.PutAsync(leader, "/k", "new");
        cluster.Network.ShouldDrop = message => message.Type == MessageType.Append; // Heartbeats still arrive.

        var restarted = await cluster.RestartAsync(name);
        await cluster.TickAsync(TicksOfThreeAttempts);
        Assert.Equal(leader.Id, restarted.Progress.Leader);
        Assert.False(restarted.StartedWithoutQuorum.IsCompleted);
        Assert.False(restarted.Published.IsCompleted);
        cluster.Network.ShouldDrop = static _ => false;

        await cluster.PublishedAsync();
        Assert.Equal("new", RunningCluster.Read(restarted, "/k"));
    }

    [Fact]
    public async Task A_member_that_never_published_serves_no_clients_because_it_has_no_data()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a");
        var member = await cluster.StartAsync("x", options => options with
        {
            InitialCluster = [RunningCluster.InitialMemberOf("x"), RunningCluster.InitialMemberOf("y"),
                RunningCluster.InitialMemberOf("z")],
        });

        await cluster.TickAsync(TicksOfThreeAttempts);

        Assert.False(member.StartedWithoutQuorum.IsCompleted);
        Assert.False(member.Published.IsCompleted);
    }
}
