using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Server.Admission;
using Netcd.Server.Cluster;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.Time;
using Netcd.TestKit.Files;

namespace Netcd.Server.Tests.Cluster;

/// <summary>Tests which writes are proposed again after an election, which fail early, and which wait for their timeout.</summary>
public sealed class LostProposalTests
{
    private const int ElectionTicks = 10;
    private const int TimeoutTicks = 70;

    [Theory]
    [InlineData(Dialect.Etcd34)]
    [InlineData(Dialect.Etcd23)]
    public async Task A_write_that_the_leader_never_got_is_applied_once_under_the_next(Dialect dialect)
    {
        await using var run = await Run.StartAsync(options => options with { Dialect = dialect });
        var put = await run.LoseWithLeaderAsync(CancellationToken.None);

        Assert.IsType<ProposalResult.V2Applied>(await run.Cluster.TickUntilDoneAsync(put));
        Assert.Equal(1UL, await run.CountWritesAsync());
    }

    [Fact]
    public async Task A_repeated_write_stays_before_one_that_has_waited_for_the_election()
    {
        await using var run = await Run.StartAsync();
        var first = await run.LoseWithLeaderAsync(CancellationToken.None);
        run.Cluster.Network.ShouldDrop = static message => message.Type == MessageType.Vote;
        await run.Cluster.TickUntilAsync(() => run.Follower.Progress.Leader == MemberId.None, "the election");
        var second = Put(run.Follower, "later", CancellationToken.None);
        run.Cluster.Network.ShouldDrop = static _ => false;

        Assert.All(
            await run.Cluster.TickUntilDoneAsync(Task.WhenAll(first, second)), result => Assert.IsType<ProposalResult.V2Applied>(result));
        Assert.Equal((2UL, "later"), (await run.CountWritesAsync(), RunningCluster.Read(run.Follower, "/k")));
    }

    [Fact]
    public async Task A_lost_write_that_a_later_one_of_its_term_has_overtaken_fails()
    {
        await using var run = await Run.StartAsync();
        var first = await run.DropProposalAsync(CancellationToken.None);
        await run.Cluster.TickUntilDoneAsync(Put(run.Follower, "later", CancellationToken.None));
        run.IsolateLeader();

        Assert.Equal(ProposalResult.TimedOutByLeaderFailure, await run.Cluster.TickUntilDoneAsync(first));
        Assert.Equal((1UL, "later"), (await run.CountWritesAsync(), RunningCluster.Read(run.Follower, "/k")));
    }

    [Fact]
    public async Task A_lost_write_holds_up_no_later_one_at_a_member_whose_ticks_are_always_late()
    {
        await using var run = await Run.StartAsync(static options => options with { DetectsPauses = true });
        var first = await run.DropProposalAsync(CancellationToken.None);
        run.Cluster.Clock.Jump(TimeSpan.FromMilliseconds(500));
        var transfer = run.Leader.TransferLeadershipAsync(run.Follower.Id);
        await run.Cluster.SettleAsync();
        var second = Put(run.Follower, "later", CancellationToken.None);

        for (var tick = 0; tick < 3; tick++)
        {
            run.Cluster.Clock.Jump(TimeSpan.FromMilliseconds(500));
            await run.Cluster.SettleAsync();
        }

        Assert.True(second.IsCompleted && first.IsCompleted && await transfer);
        Assert.Equal((ProposalResult.TimedOutByLeaderFailure, "later"), (await first, RunningCluster.Read(run.Follower, "/k")));
    }

    /// <summary>The v2 API cannot cancel the wait, and only reports that its client has left.</summary>
    [Theory]
    [InlineData(true, 0UL)]
    [InlineData(false, 1UL)] // As in etcd, a client need not wait for the response.
    public async Task A_write_whose_client_has_left_is_dropped_only_if_it_waits_for_a_leader(bool waitsForLeader, ulong writes)
    {
        await using var run = await Run.StartAsync();
        if (waitsForLeader)
        {
            run.IsolateLeader();
            run.Cluster.Network.ShouldDrop = static message => message.Type == MessageType.Vote;
            await run.Cluster.TickUntilAsync(() => run.Follower.Progress.Leader == MemberId.None, "the election");
        }

        var put = Put(run.Follower, "new", CancellationToken.None, new Requester { Left = new CancellationToken(canceled: true) });
        await run.Cluster.TickAsync(1);
        run.Cluster.Network.ShouldDrop = static _ => false;

        Assert.True(put.IsCompleted);
        Assert.Equal(writes, await run.CountWritesAsync());
    }

    [Fact]
    public async Task A_write_that_the_next_leader_has_is_not_proposed_again()
    {
        await using var run = await Run.StartAsync();
        run.Cluster.Network.ShouldDrop = static message => message.Type == MessageType.AppendResponse;
        var put = Put(run.Follower, "new", CancellationToken.None);
        await run.Cluster.SettleAsync();
        run.IsolateLeader();

        Assert.IsType<ProposalResult.V2Applied>(await run.Cluster.TickUntilDoneAsync(put));
        Assert.Equal(1UL, await run.CountWritesAsync());
    }

    [Fact]
    public async Task A_deposed_leader_proposes_its_own_overwritten_write_again()
    {
        await using var run = await Run.StartAsync();
        run.Cluster.Network.ShouldDrop = static message => message.Type == MessageType.Append;
        var put = Put(run.Leader, "new", CancellationToken.None);
        await run.Cluster.SettleAsync();
        run.Cluster.Network.ShouldDrop = static _ => false;
        run.Cluster.Network.Deliver(new Message
        {
            Type = MessageType.TimeoutNow,
            From = run.Leader.Id,
            To = run.Follower.Id,
            Term = run.Leader.Progress.Term,
        });

        Assert.IsType<ProposalResult.V2Applied>(await run.Cluster.TickUntilDoneAsync(put));
        Assert.Equal((run.Follower.Id, 1UL), (run.Leader.Progress.Leader, await run.CountWritesAsync()));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)] // The former leader, as a follower, must not forward it.
    public async Task A_proposal_that_arrives_after_its_term_is_dropped(bool atNewLeader)
    {
        await using var run = await Run.StartAsync();
        await run.Cluster.TickUntilDoneAsync(await run.LoseWithLeaderAsync(CancellationToken.None));
        run.Cluster.Network.Reconnect(run.Leader.Id);
        var successor = await run.Cluster.LeaderAsync();

        run.Cluster.Network.Deliver(run.Lost with { From = run.Other(successor).Id, To = atNewLeader ? successor.Id : run.Leader.Id });

        Assert.Equal(1UL, await run.CountWritesAsync());
    }

    [Fact]
    public async Task A_proposal_without_a_term_is_forwarded_by_a_follower()
    {
        await using var run = await Run.StartAsync();
        await run.DropProposalAsync(CancellationToken.None);

        run.Cluster.Network.Deliver(run.Lost with { Term = 0, To = run.Other(run.Follower).Id });

        Assert.Equal(1UL, await run.CountWritesAsync());
    }

    [Fact]
    public async Task A_write_whose_caller_has_left_is_not_proposed_again()
    {
        await using var run = await Run.StartAsync();
        using var caller = new CancellationTokenSource();
        var put = await run.LoseWithLeaderAsync(caller.Token);

        caller.Cancel();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => put);
        Assert.Equal(0UL, await run.CountWritesAsync());
    }

    [Fact]
    public async Task A_write_that_has_timed_out_is_not_proposed_again()
    {
        await using var run = await Run.StartAsync();
        var put = await run.LoseWithLeaderAsync(CancellationToken.None);
        run.Cluster.Network.ShouldDrop = static message => message.Type == MessageType.Vote;

        await run.Cluster.TickAsync(TimeoutTicks - 1);
        Assert.False(put.IsCompleted);
        Assert.IsType<ProposalResult.Failed>(await run.Cluster.TickUntilDoneAsync(put));

        run.Cluster.Network.ShouldDrop = static _ => false;
        Assert.Equal(0UL, await run.CountWritesAsync());
    }

    [Fact]
    public async Task A_member_that_was_paused_first_gives_its_callers_a_tick_to_leave()
    {
        await using var run = await Run.StartAsync(static options => options with { DetectsPauses = true });
        using var caller = new CancellationTokenSource();
        var put = await run.DropProposalAsync(caller.Token);
        run.Cluster.Clock.Jump(TimeSpan.FromMilliseconds(500));

        var transfer = run.Leader.TransferLeadershipAsync(run.Follower.Id);
        await run.Cluster.SettleAsync();
        Assert.Equal(run.Follower.Id, run.Follower.Progress.Leader);
        caller.Cancel();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => put);
        Assert.Equal(0UL, await run.CountWritesAsync());
        Assert.True(await transfer);
    }

    [Theory]
    [InlineData(500, 1UL)]
    [InlineData(1500, 0UL)] // It may have missed that its caller has left.
    public async Task A_member_proposes_a_write_again_only_after_a_short_pause(int pauseMs, ulong writes)
    {
        await using var run = await Run.StartAsync(static options => options with { DetectsPauses = true });
        var put = await run.DropProposalAsync(CancellationToken.None);
        run.Cluster.Clock.Jump(TimeSpan.FromMilliseconds(pauseMs));

        Assert.True(await run.Cluster.TickUntilDoneAsync(run.Leader.TransferLeadershipAsync(run.Follower.Id)));
        await run.Cluster.TickAsync(3);

        Assert.True(put.IsCompleted);
        Assert.Equal((writes, writes == 0), (await run.CountWritesAsync(), await put is ProposalResult.Failed));
    }

    [Theory]
    [InlineData(true, 0UL)]
    [InlineData(false, 1UL)] // Such as the cleanup of a lock.
    public async Task A_write_past_its_deadline_is_proposed_again_only_if_it_outlives_its_caller(bool endsWithCaller, ulong writes)
    {
        await using var run = await Run.StartAsync();
        using var caller = new CancellationTokenSource();
        var put = await run.DropProposalAsync(endsWithCaller ? caller.Token : default, new Requester { Request = new LateRequest() });
        run.IsolateLeader();

        Assert.Equal((writes, writes == 0), (await run.CountWritesAsync(), await put is ProposalResult.Failed));
    }

    [Fact]
    public async Task A_write_that_a_snapshot_may_contain_fails_and_is_not_proposed_again()
    {
        await using var run = await Run.StartAsync(static options => options with { SnapshotCount = 5, SnapshotCatchUpEntries = 2 });
        run.Cluster.Network.ShouldDrop = message => message.To == run.Follower.Id && message.Type == MessageType.Append;
        var put = Put(run.Follower, "old", CancellationToken.None);
        await run.Cluster.SettleAsync();
        for (var i = 0; i < 20; i++)
        {
            await run.Cluster.PutAsync(run.Leader, "/k", "new");
        }

        await run.Cluster.SnapshotsSavedAsync(run.Leader);
        run.Cluster.Network.ShouldDrop = static _ => false;
        await run.Cluster.TickUntilAsync(() => RunningCluster.Read(run.Follower, "/k") == "new", "the snapshot");
        Assert.Equal((1, false), (run.Cluster.Network.SnapshotCount, put.IsCompleted));
        run.IsolateLeader();

        Assert.Equal(ProposalResult.TimedOutByLeaderFailure, await run.Cluster.TickUntilDoneAsync(put));
        Assert.Equal((21UL, "new"), (await run.CountWritesAsync(), RunningCluster.Read(run.Follower, "/k")));
    }

    [Fact]
    public async Task A_lost_membership_change_fails_after_the_election_and_is_not_proposed_again()
    {
        await using var run = await Run.StartAsync();
        var moved = run.Other(run.Follower);
        var changes = 0;
        run.Cluster.Network.ShouldDrop = message => message is { Type: MessageType.Propose, Entries: [{ Type: EntryType.ConfChange }] }
            && ++changes > 0;
        await run.Cluster.TickAsync(TimeoutTicks); // A change is refused while the connections are new.
        var removal = run.Follower.Changes.RemoveAsync(moved.Id, isForced: false, CancellationToken.None).AsTask();
        await run.Cluster.TickUntilAsync(() => changes == 1, "the proposal");

        await run.Cluster.TickUntilDoneAsync(run.Leader.TransferLeadershipAsync(moved.Id));

        Assert.Equal(new MembershipResult.Failed(MembershipFailure.TimedOut), await removal);
        await run.Cluster.TickAsync(ElectionTicks);
        Assert.Equal((1, 3), (changes, moved.Cluster.Members.Count));
    }

    [Fact]
    public async Task Behind_a_stalled_older_leader_a_write_waits_for_its_timeout_since_that_may_still_forward_it()
    {
        await using var run = await Run.StartAsync(static options => options, isLeaderOlder: true);
        var put = await run.LoseWithLeaderAsync(CancellationToken.None);
        Assert.Equal(0UL, run.Lost.Term);

        await run.Cluster.TickAsync(TimeoutTicks - 2 * ElectionTicks);
        Assert.False(put.IsCompleted);
        run.Cluster.Network.Reconnect(run.Leader.Id);
        await run.Cluster.LeaderAsync();
        run.Cluster.Network.Deliver(run.Lost);

        Assert.IsType<ProposalResult.V2Applied>(await run.Cluster.TickUntilDoneAsync(put));
        Assert.Equal(1UL, await run.CountWritesAsync());
    }

    [Fact]
    public async Task Behind_an_older_leader_that_has_exited_a_write_fails_after_the_election()
    {
        await using var run = await Run.StartAsync(static options => options, isLeaderOlder: true);
        var put = await run.LoseWithLeaderAsync(CancellationToken.None);

        run.Cluster.Network.Refuse(run.Follower.Id, run.Leader.Id);
        await run.Cluster.TickAsync(2 * ElectionTicks);

        Assert.True(put.IsCompleted);
        Assert.Equal((ProposalResult.TimedOutByLeaderFailure, 0UL), (await put, await run.CountWritesAsync()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)] // The write may wait in the successor's socket, and be forwarded once more.
    public async Task Behind_an_older_leader_that_exits_after_its_term_a_write_fails_early_only_if_the_successor_runs(bool stalls)
    {
        await using var run = await Run.StartAsync(static options => options, isLeaderOlder: true);
        var put = await run.DropProposalAsync(CancellationToken.None);
        var successor = run.Other(run.Follower);
        Assert.True(await run.Cluster.TickUntilDoneAsync(run.Leader.TransferLeadershipAsync(successor.Id)));
        run.IsolateLeader();
        run.Cluster.Network.ShouldDrop = message => stalls && message.From == successor.Id;

        run.Cluster.Network.Refuse(run.Follower.Id, run.Leader.Id);
        await run.Cluster.TickAsync(ElectionTicks);

        Assert.Equal(!stalls, put.IsCompleted);
    }

    [Fact]
    public async Task An_older_leader_that_is_back_after_its_exit_may_forward_a_write_again()
    {
        await using var run = await Run.StartAsync(static options => options, isLeaderOlder: true);
        var name = run.Leader.Cluster.Members[run.Leader.Id].Name;
        await run.Cluster.CrashAsync(name, CrashKind.KillProcess);
        run.Cluster.Network.Refuse(run.Follower.Id, run.Leader.Id);
        await run.Cluster.RestartAsync(name);
        var put = await run.DropProposalAsync(CancellationToken.None);

        await run.Cluster.TickAsync(TimeoutTicks - ElectionTicks);

        Assert.False(put.IsCompleted);
    }

    [Fact]
    public async Task Removing_the_leader_starts_the_election_at_once_and_fails_no_write()
    {
        await using var run = await Run.StartAsync();
        await run.Cluster.TickAsync(TimeoutTicks); // A change is refused while the connections are new.
        var term = run.Leader.Progress.Term;
        await run.RemoveLeaderAsync();
        var put = Put(run.Follower, "new", CancellationToken.None);

        await run.Cluster.TickAsync(3);

        Assert.True(put.IsCompleted);
        Assert.IsType<ProposalResult.V2Applied>(await put);
        Assert.Equal(term + 1, run.Follower.Progress.Term);
    }

    /// <summary>An etcd renews leases on its own authority, and relies on having no successor for an election timeout.</summary>
    [Fact]
    public async Task Removing_an_older_leader_starts_no_early_election_and_a_lost_write_fails_after_the_ordinary_one()
    {
        await using var run = await Run.StartAsync(static options => options, isLeaderOlder: true);
        await run.Cluster.TickAsync(TimeoutTicks);
        var term = run.Leader.Progress.Term;
        await run.RemoveLeaderAsync();
        var put = Put(run.Follower, "new", CancellationToken.None);

        await run.Cluster.TickAsync(ElectionTicks - 1);
        Assert.Equal((term, false), (run.Follower.Progress.Term, put.IsCompleted));

        await run.Cluster.TickAsync(ElectionTicks);
        Assert.True(put.IsCompleted);
        Assert.Equal(ProposalResult.TimedOutByLeaderFailure, await put);
    }

    private static Task<ProposalResult> Put(Member member, string value, CancellationToken cancellationToken, Requester from = default) =>
        member.Proposals.ProposeAsync(RunningMember.Put("/k", value), from, completeInline: false, cancellationToken).AsTask();

    private sealed class LateRequest : TimedRequest
    {
        public override bool IsKeyRequest => true;

        public override bool IsPastDeadline => true;

        public override RequestSummary Summarize() => new("PUT", "/k", "size:3");
    }

    private sealed class Run(RunningCluster cluster, Member leader) : IAsyncDisposable
    {
        private readonly ulong _indexAtStart = leader.V2Store.CurrentIndex;

        public RunningCluster Cluster => cluster;

        /// <summary>The leader at the start.</summary>
        public Member Leader => leader;

        public Member Follower { get; } = cluster.Members.First(member => member != leader);

        /// <summary>The proposal that was dropped.</summary>
        public Message Lost { get; private set; } = new() { Type = MessageType.Propose };

        public static Task<Run> StartAsync() => StartAsync(static options => options);

        /// <param name="adapt">Changes the options of all members.</param>
        /// <param name="isLeaderOlder">Whether the leader is like an etcd or a netcd 0.8.0, which take no proposals with a term.</param>
        public static async Task<Run> StartAsync(Func<MemberOptions, MemberOptions> adapt, bool isLeaderOlder = false)
        {
            var cluster = await RunningCluster.BootstrapAsync(adapt, "a", "b", "c");
            var leader = await cluster.LeaderAsync();
            if (isLeaderOlder)
            {
                var older = cluster.Members.First(member => member != leader);
                cluster.Network.Transform = message => message.From == older.Id ? message with { ChecksProposalTerms = false } : message;
                Assert.True(await cluster.TickUntilDoneAsync(leader.TransferLeadershipAsync(older.Id)));
                leader = await cluster.LeaderAsync();
            }

            return new Run(cluster, leader);
        }

        /// <summary>Returns the member that is neither this one nor the first leader.</summary>
        public Member Other(Member member) => cluster.Members.First(other => other != leader && other != member);

        /// <summary>Writes at the follower, and drops the proposal on its way to the leader.</summary>
        public async Task<Task<ProposalResult>> DropProposalAsync(CancellationToken cancellationToken, Requester from = default)
        {
            cluster.Network.ShouldDrop = message =>
            {
                Lost = message.Type == MessageType.Propose ? message : Lost;
                return message.Type == MessageType.Propose;
            };
            var put = Put(Follower, "new", cancellationToken, from);
            await cluster.SettleAsync();
            cluster.Network.ShouldDrop = static _ => false;
            Assert.NotEmpty(Lost.Entries);
            return put;
        }

        public async Task<Task<ProposalResult>> LoseWithLeaderAsync(CancellationToken cancellationToken)
        {
            var put = await DropProposalAsync(cancellationToken);
            IsolateLeader();
            return put;
        }

        public async Task RemoveLeaderAsync() => Assert.IsType<MembershipResult.Done>(
            await cluster.TickUntilDoneAsync(Follower.Changes.RemoveAsync(leader.Id, isForced: false, CancellationToken.None).AsTask()));

        public void IsolateLeader()
        {
            cluster.Network.Isolate(leader.Id);
            cluster.Network.ShouldDrop = static _ => false;
        }

        /// <summary>Lets any election end, and returns how many writes the follower has applied since the start.</summary>
        public async Task<ulong> CountWritesAsync()
        {
            await cluster.TickAsync(5 * ElectionTicks);
            Assert.NotEqual(MemberId.None, Follower.Progress.Leader);
            return Follower.V2Store.CurrentIndex - _indexAtStart;
        }

        public ValueTask DisposeAsync() => cluster.DisposeAsync();
    }
}
