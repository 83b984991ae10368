using System.Collections.Immutable;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Raft.Roles;
using Netcd.Server.Cluster;
using Netcd.Server.Proposals;
using Netcd.Store.V2;
using Netcd.Store.V2.Watching;

namespace Netcd.Server.Tests.Cluster;

public class FailoverTests
{
    private const int ElectionTicks = 10;

    [Fact]
    public async Task A_leader_whose_process_is_gone_is_replaced_soon_after_an_election_timeout()
    {
        for (var seed = 0UL; seed < 10; seed++)
        {
            var offset = 3 * seed;
            await using var cluster = await RunningCluster.BootstrapAsync(
                options => options with { Seed = options.Seed + offset }, "a", "b", "c");
            var leader = await cluster.LeaderAsync();
            await cluster.PutAsync(leader, "/k", "x");
            cluster.Network.Isolate(leader.Id);

            await cluster.TickAsync(ElectionTicks + 3);

            Assert.Contains(cluster.Members, member => member != leader && member.Progress.Leader == member.Id);
        }
    }

    [Fact]
    public void Learners_count_neither_toward_a_quorum_nor_against_it()
    {
        var cluster = new ClusterView
        {
            Members = Enumerable.Range(1, 5).Select(static id => new MemberRecord { Id = new((ulong)id), IsLearner = id > 3 })
                .ToImmutableSortedDictionary(static member => member.Id, static member => member),
        };

        Assert.True(cluster.IsQuorum(static member => member.Value <= 2));
        Assert.False(cluster.IsQuorum(static member => member.Value >= 3));
    }

    [Fact]
    public async Task An_isolated_leader_fails_its_pending_writes_when_it_steps_down()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var leader = await cluster.LeaderAsync();
        cluster.Network.Isolate(leader.Id);
        var put = Propose(leader, "/k");

        await cluster.TickAsync(2 * ElectionTicks);

        Assert.Equal(ProposalResult.TimedOutByLostConnection, await ResultAsync(put));
    }

    [Theory]
    [InlineData(Dialect.Etcd34)]
    [InlineData(Dialect.Etcd23)]
    public async Task No_write_fails_while_a_stopping_leader_transfers_leadership(Dialect dialect)
    {
        await using var cluster = await RunningCluster.BootstrapAsync(
            options => options with { Dialect = dialect }, "a", "b", "c");
        var leader = await cluster.LeaderAsync();
        await cluster.TickAsync(1); // In the 2.3 dialect, the leader learns from heartbeat responses which members are netcd.
        var puts = new List<Task<ProposalResult>>();
        cluster.Network.ShouldDrop = static message => message.Type == MessageType.Append; // Makes the successor lag for a while.
        puts.Add(Propose(leader, "/k/leader"));
        PutAtFollowers();
        var stopping = leader.StopAsync();
        for (var ticks = 0; !stopping.IsCompleted; ticks++)
        {
            if (ticks == 4)
            {
                cluster.Network.ShouldDrop = static _ => false;
            }

            await cluster.TickAsync(1);
            PutAtFollowers();
        }

        Assert.All(
            await cluster.TickUntilDoneAsync(Task.WhenAll(puts)),
            result => Assert.IsType<ProposalResult.V2Applied>(result));

        void PutAtFollowers() => puts.AddRange(
            cluster.Members.Where(member => member != leader).Select(member => Propose(member, "/k/follower")));
    }

    [Fact]
    public async Task A_follower_that_is_elected_while_its_clients_disconnect_transfers_leadership()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var stopping = cluster.Members.First(member => member != leader);
        await stopping.HandOverAsync();
        Assert.True(await cluster.TickUntilDoneAsync(leader.TransferLeadershipAsync(stopping.Id)));
        await cluster.TickUntilAsync(() => stopping.Progress.Leader == stopping.Id, "the transfer");

        await cluster.TickUntilStoppedAsync(stopping);

        Assert.NotEqual(stopping.Id, stopping.Progress.Leader);
    }

    [Fact]
    public async Task A_leader_that_stops_together_with_the_others_waits_for_none_of_them()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var start = cluster.Clock.GetUtcNow();

        var followers = cluster.Members.Where(member => member != leader).Select(member => member.DisposeAsync().AsTask()).ToArray();
        var stopping = leader.DisposeAsync().AsTask();
        await Task.WhenAll(followers); // They need no tick, and the clock must not run while they wait for a thread.
        await cluster.TickUntilAsync(() => leader.Completion.IsCompleted, "the leader to stop");
        await stopping;

        Assert.InRange((cluster.Clock.GetUtcNow() - start).TotalMilliseconds, 0, 2 * ElectionTicks * 100);
    }

    [Fact]
    public async Task In_the_2_3_dialect_leadership_goes_to_a_netcd_even_if_an_etcd_has_been_connected_as_long()
    {
        await using var cluster = await RunningCluster.BootstrapAsync(
            static options => options with { Dialect = Dialect.Etcd23 }, "a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var others = cluster.Members.Where(member => member != leader).OrderBy(member => member.Id).ToArray();
        cluster.Network.Transform = message => message.From == others[0].Id ? As23(message) : message;
        await cluster.TickAsync(1);
        var term = leader.Progress.Term;

        await cluster.TickUntilStoppedAsync(leader);

        Assert.All(others, member => Assert.Equal((others[1].Id, term + 1), (member.Progress.Leader, member.Progress.Term)));
    }

    [Fact]
    public async Task In_the_2_3_dialect_a_leader_with_only_etcd_followers_stops_without_a_transfer()
    {
        await using var cluster = await RunningCluster.BootstrapAsync(
            static options => options with { Dialect = Dialect.Etcd23 }, "a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var sentTimeoutNow = false;
        cluster.Network.Transform = message =>
        {
            sentTimeoutNow |= message.Type == MessageType.TimeoutNow;
            return message.From == leader.Id ? message : As23(message);
        };
        await cluster.TickAsync(1);

        await cluster.TickUntilStoppedAsync(leader);

        Assert.False(sentTimeoutNow);
        Assert.Equal(RaftRole.Leader, leader.Progress.Role);
    }

    [Fact]
    public async Task A_watch_on_a_follower_survives_the_loss_of_the_leader()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var others = cluster.Members.Where(member => member != leader).ToArray();
        using var poll = Assert.IsType<V2WatchResult.Watching>(
            others[0].V2Store.Watch(KeySpaces.Client, recursive: true, stream: false, sinceIndex: 0)).Watcher;
        cluster.Network.Isolate(leader.Id);
        await cluster.TickUntilAsync(() => others[1].Progress.Leader != leader.Id, "the leader to be missed");

        var put = await cluster.PutAsync(others[1], "/k", "x");
        var seen = await cluster.TickUntilDoneAsync(poll.NextAsync(CancellationToken.None).AsTask());

        Assert.NotNull(seen);
        Assert.Equal(put.Node.ModifiedIndex, seen.Node.ModifiedIndex);
    }

    /// <summary>Awaits a result that is already decided on the cluster's clock, without advancing that clock.</summary>
    private static Task<ProposalResult> ResultAsync(Task<ProposalResult> proposal) =>
        proposal.WaitAsync(TimeSpan.FromMinutes(1));

    /// <summary>Removes the context, which etcd 2.3 never sends.</summary>
    private static Message As23(Message message) => message with { Context = ReadOnlyMemory<byte>.Empty };

    private static Task<ProposalResult> Propose(Member member, string key) =>
        member.Proposals.ProposeAsync(RunningMember.Put(key, "x"), CancellationToken.None).AsTask();
}
