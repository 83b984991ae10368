using Google.Protobuf;
using Netcd.Api.V3.Concurrency;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Responses;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Tests.Concurrency;

public sealed class LockCallTests : ContenderTestBase
{
    private const string Expired = "Unknown mutex: session is expired";
    private const string Denied = "Unknown etcdserver: permission denied";

    [Fact]
    [Trait("Tier", "Integration")]
    public async Task A_thousand_waiters_are_served_in_order()
    {
        var leases = Enumerable.Range(1, 1001).ToArray();
        await Task.WhenAll(leases.Skip(4).Select(GrantAsync));

        // The last waiter waits for all others, so the timeout is for each turn.
        var calls = leases.ToDictionary(
            static lease => $"n/{lease:x}",
            lease => ApiOf(Follower).CallAsync<LockResponse>(new LockRequest { Name = Text("n"), Lease = lease }, CancellationToken.None));
        var order = await KeysAsync(Follower);
        Assert.Equal(calls.Count, order.Length);

        var released = 0L;
        foreach (var key in order)
        {
            var held = await calls[key].WaitAsync(TestTimeout);
            calls.Remove(key);
            Assert.Equal(key, held.Key.ToStringUtf8());
            Assert.True(held.Header.Revision >= released);
            Assert.DoesNotContain(calls.Values, static call => call.IsCompleted);
            released = (await CallAsync<UnlockResponse>(Leader, new UnlockRequest { Key = held.Key })).Header.Revision;
        }
    }

    [Fact]
    public async Task A_release_wakes_one_waiter_and_a_deletion_only_its_own()
    {
        var queues = new ContenderQueues(Leader.V3.Store, new ResponseHeaders(Leader), new V3Options(), Leader.Threads);
        var waiters = new List<QueueWaiter>();
        for (var i = 0; i < 10; i++)
        {
            var put = await CallAsync<PutResponse>(Leader, new PutRequest { Key = Text($"n/{9 - i}") });
            waiters.Add(new QueueWaiter(new Contender(Text($"n/{9 - i}"), put.Header.Revision), Leader.Threads));
        }

        var located = Task.WhenAll(waiters.Select(static waiter => waiter.Changed));
        var subscriptions = waiters.ConvertAll(waiter => queues.Subscribe(Text("n"), waiter));
        await located.WaitAsync(TestTimeout);
        var woken = waiters.ConvertAll(static waiter => waiter.Changed);

        await UnlockAsync("n/4");
        await UnlockAsync("n/9");
        await woken[1].WaitAsync(TestTimeout);

        Assert.Equal([0, 1, 5], Enumerable.Range(0, 10).Where(i => woken[i].IsCompleted));
        Assert.Equal([QueuePosition.Gone, QueuePosition.First, QueuePosition.Behind], waiters[..3].Select(static w => w.Position));
        subscriptions.ForEach(static subscription => subscription.Dispose());
    }

    [Fact]
    public async Task A_waiter_learns_at_once_that_its_lease_has_ended()
    {
        var waiting = await QueueBehindHolderAsync();

        await AtLeaderAsync(new LeaseRevokeRequest { ID = 2 });

        Assert.Equal(Expired, await ErrorOfAsync(waiting));
        Assert.Equal(["n/1"], await KeysAsync(Leader));
    }

    [Fact]
    public async Task A_lagging_member_does_not_grant_the_lock_to_a_waiter_whose_lease_has_ended()
    {
        var waiting = await QueueBehindHolderAsync();
        Cluster.Network.ShouldDrop = message => message.From == Follower.Id && message.Type == Raft.Messages.MessageType.ReadIndex;
        await UnlockAsync("n/1");
        await Cluster.SettleAsync();
        Cluster.Network.Isolate(Follower.Id);
        await AtLeaderAsync(new LeaseRevokeRequest { ID = 2 });

        await Cluster.TickAsync(count: 200); // Its read times out.
        Cluster.Network.ShouldDrop = static _ => false;
        Cluster.Network.Reconnect(Follower.Id);

        Assert.Equal(Expired, await Cluster.TickUntilDoneAsync(ErrorOfAsync(waiting)));
    }

    [Fact]
    public async Task A_canceled_waiter_leaves_no_key_even_if_its_put_was_in_flight()
    {
        await LockAsync(Leader, lease: 1);
        using var cancellation = new CancellationTokenSource();
        var waiting = LockAsync(Follower, lease: 2, cancellationToken: cancellation.Token);
        Assert.Equal(["n/1", "n/2"], await KeysAsync(Follower));
        var proposing = LockAsync(Follower, lease: 3, cancellationToken: cancellation.Token);

        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => proposing);
        Assert.Equal(["n/1"], await KeysAsync(Leader));
    }

    [Fact]
    public async Task Waiters_that_leave_together_compare_no_range()
    {
        await LockAsync(Leader, lease: 1);
        using var cancellation = new CancellationTokenSource();
        Task[] waiting = [.. Enumerable.Range(2, 3).Select(lease => LockAsync(Follower, lease, cancellationToken: cancellation.Token))];
        await KeysAsync(Follower);
        var hasRange = false;
        Cluster.Network.ShouldDrop = message =>
        {
            hasRange |= message.Entries.Any(static entry => entry.Data.Span.IndexOf("\u0004\u0002n0"u8) >= 0); // The field range_end.
            return false;
        };

        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(waiting));
        Assert.Equal(["n/1"], await KeysAsync(Leader));
        Assert.False(hasRange);
    }

    [Fact]
    public async Task A_canceled_waiter_leaves_although_the_holder_has_changed_unseen()
    {
        await QueueBehindHolderAsync();
        using var cancellation = new CancellationTokenSource();
        var abandoned = LockAsync(Follower, lease: 3, cancellationToken: cancellation.Token);
        await KeysAsync(Follower);
        Cluster.Network.ShouldDrop = message => message.To == Follower.Id;
        await UnlockAsync("n/1");

        await cancellation.CancelAsync();
        await Cluster.TickAsync(count: 1);
        Cluster.Network.ShouldDrop = static _ => false;

        await Cluster.TickUntilDoneAsync(Assert.ThrowsAnyAsync<OperationCanceledException>(() => abandoned));
        Assert.Equal(["n/2"], await KeysAsync(Leader));
    }

    [Fact]
    public async Task The_holder_may_lock_again_and_keeps_the_lock_if_it_cancels_that()
    {
        var first = await LockAsync(Leader, lease: 1);
        Assert.Equal(first, await LockAsync(Leader, lease: 1));

        using var cancellation = new CancellationTokenSource();
        var again = LockAsync(Follower, lease: 1, cancellationToken: cancellation.Token);
        await cancellation.CancelAsync();
        await Record.ExceptionAsync(() => again);

        Assert.Equal(["n/1"], await KeysAsync(Leader));
    }

    [Fact]
    public async Task A_late_cancellation_does_not_take_the_lock_from_a_retry_at_another_member()
    {
        await LockAsync(Leader, lease: 1);
        using var cancellation = new CancellationTokenSource();
        var abandoned = LockAsync(Follower, lease: 2, cancellationToken: cancellation.Token);
        await KeysAsync(Follower);
        Cluster.Network.ShouldDrop = message => message.To == Follower.Id;
        await UnlockAsync("n/1");
        await LockAsync(Leader, lease: 2);

        await cancellation.CancelAsync();
        Cluster.Network.ShouldDrop = static _ => false;

        await Cluster.TickUntilDoneAsync(Assert.ThrowsAnyAsync<OperationCanceledException>(() => abandoned));
        Assert.Equal(["n/2"], await KeysAsync(Leader));
    }

    [Fact]
    public async Task A_waiter_whose_lease_has_run_out_does_not_get_the_lock_before_the_revocation()
    {
        await LockAsync(Leader, lease: 1);
        await AtLeaderAsync(new LeaseGrantRequest { ID = 9, TTL = 2 });
        var waiting = LockAsync(Leader, lease: 9);
        await KeysAsync(Leader);
        await Cluster.TickUntilAsync(() => Leader.V3.LeaseClocks.SecondsLeft(9) == 0, "the lease's last second");

        await UnlockAsync("n/1");

        Assert.Equal(Expired, await Cluster.TickUntilDoneAsync(ErrorOfAsync(waiting)));
    }

    [Fact]
    public async Task A_waiter_survives_a_leader_change_and_a_compaction()
    {
        var waiting = await QueueBehindHolderAsync();
        var old = Leader;
        Cluster.Network.Isolate(old.Id);
        await Cluster.TickUntilAsync(() => Cluster.FindLeader() is { } found && found != old, "another leader");
        Cluster.Network.Reconnect(old.Id);
        Leader = await Cluster.LeaderAsync();
        await AtLeaderAsync(new CompactionRequest { Revision = Leader.V3.Store.CurrentRevision });
        Assert.False(waiting.IsCompleted);

        await UnlockAsync("n/1");

        Assert.Equal(Text("n/2"), (await waiting).Key);
    }

    [Fact]
    public async Task Waiters_learn_their_fate_from_a_snapshot()
    {
        var expiring = await QueueBehindHolderAsync();
        var (next, last) = (LockAsync(Follower, lease: 3), LockAsync(Follower, lease: 4));
        await KeysAsync(Follower);

        await HideInSnapshotAsync(async () =>
        {
            await AtLeaderAsync(new LeaseRevokeRequest { ID = 2 });
            await AtLeaderAsync(new PutRequest { Key = Text("n/2") }); // The same name, but not the waiter's key.
            await UnlockAsync("n/1");
        });

        Assert.Equal(Expired, await ErrorOfAsync(expiring));
        await Cluster.TickUntilDoneAsync(next);
        Assert.False(last.IsCompleted);
        await UnlockAsync("n/3");
        await last;
    }

    [Theory]
    [InlineData(Permission.Types.Type.Read)]
    [InlineData(Permission.Types.Type.Write)]
    public async Task Locking_needs_both_permissions(Permission.Types.Type type)
    {
        await EnableAuthAsync(type);

        Assert.Equal(Denied, await ErrorOfAsync(LockAsync(Leader, lease: 1, "u")));
        Assert.Empty(await KeysAsync(Leader));
    }

    [Fact]
    public async Task A_waiter_ends_when_its_user_loses_the_permission()
    {
        await EnableAuthAsync(Permission.Types.Type.Readwrite);
        await LockAsync(Leader, lease: 1, "u");
        var waiting = LockAsync(Leader, lease: 2, "u");
        Assert.Equal(["n/1", "n/2"], await KeysAsync(Leader));

        await AtLeaderAsync(new AuthUserRevokeRoleRequest { Name = "u", Role = "u" });

        Assert.Equal(Denied, await ErrorOfAsync(waiting));
        Assert.Equal(Denied, await ErrorOfAsync(CallAsync<IMessage>(Leader, new UnlockRequest { Key = Text("n/1") }, "u")));
    }

    [Fact]
    public async Task A_lock_can_be_released_but_not_taken_without_space()
    {
        await LockAsync(Leader, lease: 1);
        await AtLeaderAsync(new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Activate, MemberID = 1, Alarm = AlarmType.Nospace });

        Assert.Equal("Unknown etcdserver: mvcc: database space exceeded", await ErrorOfAsync(LockAsync(Leader, lease: 2)));
        await UnlockAsync("n/1");
        Assert.Empty(await KeysAsync(Leader));
    }

    private Task<LockResponse> LockAsync(Member member, long lease, string user = "root", CancellationToken cancellationToken = default) =>
        CallAsync<LockResponse>(member, new LockRequest { Name = Text("n"), Lease = lease }, user, cancellationToken);

    private Task UnlockAsync(string key) => AtLeaderAsync(new UnlockRequest { Key = Text(key) });

    /// <summary>Takes the lock with lease 1, and returns the call of lease 2, which waits at the follower.</summary>
    private async Task<Task<LockResponse>> QueueBehindHolderAsync()
    {
        await LockAsync(Leader, lease: 1);
        var waiting = LockAsync(Follower, lease: 2);
        Assert.Equal(["n/1", "n/2"], await KeysAsync(Follower));
        return waiting;
    }
}
