using System.Buffers;
using Netcd.Mvcc;
using Netcd.Mvcc.Requests;
using Netcd.Raft.Messages;
using Netcd.Raft.Roles;
using Netcd.Server.Proposals;
using Netcd.Server.V3.Leases;
using Netcd.TestKit.Network;
using Netcd.TestKit.Time;
using Netcd.Wire;

namespace Netcd.Server.Tests.Cluster;

/// <summary>A deletion or revocation that takes several election timeouts. The test holds a member at each slice of it.</summary>
public sealed class LargeDeletionTests : IAsyncLifetime
{
    private const int Slices = 50;
    private const int LargeLease = 1;
    private const int OtherLease = 2;

    private readonly List<SlowStore> _slow = [];
    private RunningCluster _cluster = null!; // Both are set before each test.
    private Member _leader = null!;

    private IEnumerable<Member> Followers => _cluster.Members.Where(member => member != _leader);

    public async ValueTask InitializeAsync()
    {
        _cluster = await RunningCluster.BootstrapAsync(static options => options with { ServesV3 = true }, "a", "b", "c");
        _cluster.Network.Status = MemoryNetwork.NetcdStatus;
        _leader = await _cluster.LeaderAsync();
        await _cluster.TickUntilDoneAsync(Task.WhenAll(GrantAsync(LargeLease), GrantAsync(OtherLease)));
        await _cluster.SettleAsync();
        foreach (var member in _cluster.Members)
        {
            for (var key = 0; key < (Slices + 1) * 1024; key++)
            {
                var put = new PutRequest { Key = BitConverter.GetBytes(key), Lease = LargeLease };
                ((MvccStore)member.V3.Store).Apply(put); // Past the log, which is faster.
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        _slow.ForEach(static store => store.Dispose());
        await _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData(EntryKind.DeleteRange, true)]
    [InlineData(EntryKind.LeaseRevoke, true)]
    [InlineData(EntryKind.DeleteRange, false)]
    public async Task Heartbeats_and_renewals_go_on_while_reads_wait(EntryKind kind, bool isLeaderSlow)
    {
        var term = _leader.Progress.Term;
        var revision = _leader.V3.Store.CurrentRevision;
        Member[] slow = isLeaderSlow ? [_leader] : [.. Followers];
        await BeginAsync(kind, slow);
        Assert.Contains(_cluster.Members, member => member.V3.Store.CurrentRevision > revision);
        var read = slow[0].Proposals.ConfirmLeadershipAsync(CancellationToken.None).AsTask();
        var renewal = _leader.V3.LeaseTimes.RenewLocalAsync(new([LargeLease, OtherLease]), CancellationToken.None).AsTask();

        await PassSlicesAsync(Slices - 5);

        Assert.True(renewal.IsCompleted);
        Assert.Equal([kind == EntryKind.LeaseRevoke ? LeaseTtl.NotFound : LeaseTtl.Renewed(600), LeaseTtl.Renewed(600)], (await renewal)!);
        Assert.False(read.IsCompleted);
        Assert.All(_cluster.Members, member => Assert.Equal((term, _leader.Id), (member.Progress.Term, member.Progress.Leader)));
        _slow.ForEach(static store => store.Dispose());
        Assert.Null(await _cluster.TickUntilDoneAsync(read));
        Assert.Equal(revision + 1, slow[0].V3.Store.CurrentRevision);
    }

    [Fact]
    public async Task Reads_go_on_until_a_member_shows_the_deletion()
    {
        var revision = _leader.V3.Store.CurrentRevision;
        await BeginAsync(EntryKind.DeleteRange, [.. Followers, _leader]);
        var early = ReadAtSlowMembers();

        await PassSlicesAsync(10);

        Assert.True(early.TrueForAll(static read => read.IsCompleted));
        Assert.All(await Task.WhenAll(early), Assert.Null);
        Assert.All(_cluster.Members, member => Assert.Equal(revision, member.V3.Store.CurrentRevision));
        _slow[0].Dispose();
        await _slow[0].Member.DrainInboxAsync();
        _slow.RemoveAt(0);
        var late = ReadAtSlowMembers();

        await PassSlicesAsync(25);

        Assert.DoesNotContain(late, static read => read.IsCompleted);
    }

    [Theory]
    [InlineData(EntryKind.LeaseRevoke, false)] // Renewals show it.
    [InlineData(EntryKind.DeleteRange, true)]
    public async Task Reads_wait_if_a_client_may_have_seen_the_entry(EntryKind kind, bool isOneCutOff)
    {
        await BeginAsync(kind, [.. Followers, _leader]);
        if (isOneCutOff)
        {
            _cluster.Network.Isolate(_slow[0].Member.Id);
        }

        var reads = ReadAtSlowMembers();

        await PassSlicesAsync(25);

        Assert.DoesNotContain(reads, static read => read.IsCompleted);
    }

    [Fact]
    public async Task A_write_waits_for_a_deletion_that_outlasts_the_request_timeout()
    {
        await BeginAsync(EntryKind.DeleteRange, [_leader]);
        var write = GrantAsync(lease: 3);

        await PassSlicesAsync(Slices - 5, sliceMs: 200);

        Assert.False(write.IsCompleted);
        _slow.ForEach(static store => store.Dispose());
        Assert.IsType<ProposalResult.V3Applied>(await _cluster.TickUntilDoneAsync(write));
    }

    [Fact]
    public async Task A_renewal_waits_for_a_revocation_that_is_committed_behind_the_deletion()
    {
        await BeginAsync(EntryKind.DeleteRange, [_leader], follow: () => _ = RevokeAsync(OtherLease));
        var renewal = _leader.V3.LeaseTimes.RenewLocalAsync(new([OtherLease]), CancellationToken.None).AsTask();

        await PassSlicesAsync(10);

        Assert.Contains(Followers, static follower => !follower.V3.Store.Leases.TryFind(OtherLease, out _));
        _slow.ForEach(static store => store.Dispose());
        Assert.Equal([LeaseTtl.NotFound], (await _cluster.TickUntilDoneAsync(renewal))!);
    }

    [Fact]
    public async Task A_renewal_does_not_wait_for_the_entries_of_other_leases()
    {
        await BeginAsync(EntryKind.DeleteRange, [_leader], follow: () => _ = Task.WhenAll(GrantAsync(lease: 3), RevokeAsync(LargeLease)));
        var ofNew = _leader.V3.LeaseTimes.RenewLocalAsync(new([3]), CancellationToken.None).AsTask();
        var ofOld = _leader.V3.LeaseTimes.RenewLocalAsync(new([OtherLease]), CancellationToken.None).AsTask();

        await PassSlicesAsync(10);

        Assert.True(ofOld.IsCompleted);
        Assert.Equal([LeaseTtl.Renewed(600)], (await ofOld)!);
        _slow.ForEach(static store => store.Dispose());
        Assert.Equal([LeaseTtl.Renewed(600)], (await _cluster.TickUntilDoneAsync(ofNew))!);
    }

    [Fact]
    public async Task A_leader_that_is_cut_off_meanwhile_steps_down_and_renews_nothing()
    {
        await BeginAsync(EntryKind.DeleteRange, [_leader]);
        _cluster.Network.Isolate(_leader.Id);
        var renewal = _leader.V3.LeaseTimes.RenewLocalAsync(new([OtherLease]), CancellationToken.None).AsTask();

        await PassSlicesAsync(Slices - 5);

        Assert.NotEqual(RaftRole.Leader, _leader.Progress.Role);
        Assert.False(_leader.V3.LeaseClocks.IsRunning);
        _cluster.Network.Reconnect(_leader.Id);
        _slow.ForEach(static store => store.Dispose());
        Assert.Null(await _cluster.TickUntilDoneAsync(renewal));
    }

    private List<Task<ProposalResult.Failed?>> ReadAtSlowMembers() =>
        _slow.ConvertAll(static store => store.Member.Proposals.ConfirmLeadershipAsync(CancellationToken.None).AsTask());

    /// <summary>Proposes the large entry, and waits until the slow members have begun to apply it.</summary>
    /// <param name="kind">A deletion or a revocation.</param>
    /// <param name="slow">The members to hold.</param>
    /// <param name="follow">Proposes an entry that is committed together with the large one.</param>
    private async Task BeginAsync(EntryKind kind, Member[] slow, Action? follow = null)
    {
        _slow.AddRange(slow.Select(static member => new SlowStore(member)));
        _cluster.Network.ShouldDrop = static message => message.Type == MessageType.Append; // Until both entries are in the leader's log.
        _ = kind == EntryKind.LeaseRevoke ? RevokeAsync(LargeLease) : ProposeAsync(kind, static writer =>
        {
            writer.Bytes(field: 1, [0]);
            writer.Bytes(field: 2, [0]);
        });
        follow?.Invoke();
        await _cluster.SettleAsync();
        _cluster.Network.ShouldDrop = static _ => false;
        _ = ProposeAsync(EntryKind.DeleteRange, static writer => writer.Bytes(field: 1, "none"u8)); // Its append reveals the loss.
        await _cluster.SettleAsync();
        Assert.All(_slow, static store => Assert.True(store.HasBegun));
    }

    /// <summary>Lets each slice take a tick, in which the other members handle all that they get.</summary>
    private async Task PassSlicesAsync(int count, int sliceMs = 100)
    {
        for (var slice = 0; slice < count; slice++)
        {
            _cluster.Clock.Advance(TimeSpan.FromMilliseconds(sliceMs));
            _slow.ForEach(static store => store.Continue());
            await _cluster.SettleAsync();
        }
    }

    private Task<ProposalResult> GrantAsync(ulong lease) => ProposeAsync(EntryKind.LeaseGrant, writer =>
    {
        writer.Varint(field: 1, 600);
        writer.Varint(field: 2, lease);
    });

    private Task<ProposalResult> RevokeAsync(ulong lease) => ProposeAsync(EntryKind.LeaseRevoke, writer => writer.Varint(field: 1, lease));

    private Task<ProposalResult> ProposeAsync(EntryKind kind, Action<ProtoWriter> write)
    {
        var request = new ArrayBufferWriter<byte>();
        write(new ProtoWriter(request));
        return _leader.Proposals.ProposeRequestAsync(kind, request.WrittenMemory, int.MaxValue, CancellationToken.None).AsTask();
    }

    /// <summary>Holds a member's driver at the end of each slice, until it is disposed of.</summary>
    private sealed class SlowStore : IDisposable
    {
        private TaskCompletionSource _turn = new();

        public SlowStore(Member member)
        {
            Member = member;
            var store = (MvccStore)member.V3.Store;
            var serveHeartbeats = store.OnLongWork;
            store.OnLongWork = () =>
            {
                HasBegun = true;
                TestLoop.Block(_turn.Task);
                serveHeartbeats?.Invoke();
            };
        }

        public Member Member { get; }

        public bool HasBegun { get; private set; }

        /// <summary>Lets it run to the end of the next slice.</summary>
        public void Continue() => Interlocked.Exchange(ref _turn, new()).SetResult();

        public void Dispose() => _turn.TrySetResult();
    }
}
