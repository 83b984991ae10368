using Netcd.Disk.Files;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Server.Proposals;
using Netcd.TestKit.Files;

namespace Netcd.Server.Tests.Cluster;

public class LeaderLossTests
{
    [Theory]
    [InlineData(Dialect.Etcd34)]
    [InlineData(Dialect.Etcd23)]
    public async Task The_others_elect_a_leader_and_the_old_one_rejoins_as_a_follower(Dialect dialect)
    {
        await using var cluster = await RunningCluster.BootstrapAsync(
            options => options with { Dialect = dialect }, "a", "b", "c");
        var old = await cluster.LeaderAsync();
        await cluster.PutAsync(old, "/before", "x");

        cluster.Network.Isolate(old.Id);
        var others = cluster.Members.Where(member => member != old).ToArray();
        await cluster.TickUntilAsync(
            () => others.All(member => member.Progress.Leader != old.Id && member.Progress.Leader.Value != 0), "a new leader");
        await cluster.PutAsync(others[0], "/meanwhile", "y");
        cluster.Network.Reconnect(old.Id);
        await cluster.LeaderAsync();
        await cluster.TickUntilAsync(() => RunningCluster.Read(old, "/meanwhile") == "y", "the old leader to catch up");

        Assert.NotEqual(old.Id, old.Progress.Leader);
        Assert.Equal("x", RunningCluster.Read(others[1], "/before"));
    }

    [Fact]
    public async Task A_write_waits_for_a_leader()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        await cluster.LeaderAsync();
        var others = cluster.Members.Where(member => member != cluster["a"]).ToArray();
        Array.ForEach(others, other => cluster.Network.Isolate(other.Id));
        await cluster.TickUntilAsync(() => cluster["a"].Progress.Leader.Value == 0, "the leader to be missed");

        var put = cluster["a"].Proposals.ProposeAsync(RunningMember.Put("/k", "x"), CancellationToken.None).AsTask();
        await cluster.TickAsync(10);
        Assert.False(put.IsCompleted);
        Array.ForEach(others, other => cluster.Network.Reconnect(other.Id));

        Assert.IsType<ProposalResult.V2Applied>(await cluster.TickUntilDoneAsync(put));
        Assert.Equal("x", RunningCluster.Read(cluster["a"], "/k"));
    }

    [Fact]
    public async Task Without_a_quorum_a_write_times_out_and_is_not_applied_later()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        await cluster.LeaderAsync();
        var others = cluster.Members.Where(member => member != cluster["a"]).ToArray();
        foreach (var other in others)
        {
            cluster.Network.Isolate(other.Id);
        }

        await cluster.TickUntilAsync(() => cluster["a"].Progress.Leader.Value == 0, "the quorum to be missed");
        var result = await cluster.DoAsync(cluster["a"], RunningMember.Put("/k", "x"));
        foreach (var other in others)
        {
            cluster.Network.Reconnect(other.Id);
        }

        await cluster.LeaderAsync();
        await cluster.PutAsync(cluster["a"], "/later", "y");

        Assert.Equal(ProposalResult.TimedOut, result);
        Assert.Null(RunningCluster.Read(cluster["a"], "/k"));
    }

    [Fact]
    public async Task A_stopping_leader_transfers_leadership_first()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var old = await cluster.LeaderAsync();
        var name = cluster.Members.First(member => member == old).Statistics.Self.Name;
        var term = old.Progress.Term;

        await cluster.StopAsync(name);

        var next = cluster.FindLeader();
        Assert.NotNull(next);
        Assert.Equal(term + 1, next.Progress.Term); // Elected immediately, without an election timeout.
    }

    /// <summary>For example, a member that is also stopping and is only saving a snapshot first.</summary>
    [Fact]
    public async Task A_stopping_leader_does_not_wait_long_for_a_connected_member_that_cannot_take_over()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var old = await cluster.LeaderAsync();
        var name = old.Statistics.Self.Name;
        var unable = MemberId.None;
        cluster.Network.ShouldDrop = message =>
        {
            if (message.Type == MessageType.TimeoutNow && unable == MemberId.None)
            {
                unable = message.To;
            }

            return message.Type == MessageType.TimeoutNow && message.To == unable;
        };
        var start = cluster.Clock.GetUtcNow();

        await cluster.StopAsync(name);

        var next = cluster.FindLeader();
        Assert.NotNull(next);
        Assert.NotEqual(MemberId.None, unable);
        Assert.NotEqual(unable, next.Id);
        Assert.InRange(cluster.Clock.GetUtcNow() - start, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(2)); // The election timeout is 1 s.
    }

    /// <summary>The leader's disk fails during the transfer.</summary>
    [Fact]
    public async Task A_leader_that_fails_during_a_leadership_transfer_stops_without_waiting()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var leader = await cluster.LeaderAsync();
        cluster.Network.ShouldDrop = static message => message.Type is MessageType.Append or MessageType.TimeoutNow;
        var put = leader.Proposals.ProposeAsync(RunningMember.Put("/k", "x"), CancellationToken.None).AsTask();
        await cluster.SettleAsync();
        var stopping = leader.StopAsync();
        await cluster.SettleAsync();
        cluster.DiskOf(leader.Statistics.Self.Name).FailAt(operation: 1, DiskError.InputOutput, keepFailing: true);
        cluster.Network.ShouldDrop = static message => message.Type == MessageType.TimeoutNow;

        await cluster.TickUntilAsync(() => leader.Completion.IsCompleted, "it to end");

        await stopping.WaitAsync(TimeSpan.FromMinutes(1)); // The test clock no longer advances.
        Assert.True(leader.Completion.IsFaulted);
        Assert.IsNotType<ProposalResult.V2Applied>(await put);
    }

    [Theory]
    [InlineData(CrashKind.KillProcess)]
    [InlineData(CrashKind.TearSectors)]
    public async Task Crashed_members_recover_all_acknowledged_writes(CrashKind kind)
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        await cluster.LeaderAsync();
        for (var round = 0; round < 6; round++)
        {
            var name = "abc"[round % 3].ToString();
            await cluster.PutAsync(cluster[name], $"/k/{round}", $"{round}");
            await cluster.CrashAsync(name, kind);
            await cluster.LeaderAsync();
            await cluster.PutAsync(cluster.Members.First(), $"/without/{round}", name);
            await cluster.RestartAsync(name);
        }

        await cluster.LeaderAsync();
        await cluster.TickUntilAsync(
            () => cluster.Members.All(member => RunningCluster.Read(member, "/without/5") == "c"), "all to catch up");
        foreach (var member in cluster.Members)
        {
            Assert.All(Enumerable.Range(0, 6), round => Assert.Equal($"{round}", RunningCluster.Read(member, $"/k/{round}")));
        }
    }
}
