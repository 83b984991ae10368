using System.Buffers;
using System.Collections.Concurrent;
using Netcd.Server.Tests.Cluster;
using Netcd.Server.V3.Leases;
using Netcd.TestKit.Network;
using Netcd.TestKit.Processes;
using Netcd.Wire;

namespace Netcd.Server.Tests.Leases;

/// <summary>Many renewals at a follower, while the leader's peer port responds late or not at all.</summary>
public sealed class LeaseForwardingTests : IAsyncLifetime
{
    private const int Leases = 300;
    private const int TtlSeconds = 600;

    private readonly TaskCompletionSource _resumed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentQueue<long[]> _requests = [];
    private RunningCluster _cluster = null!; // These three are set before each test.
    private Member _leader = null!;
    private Member _follower = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await RunningCluster.BootstrapAsync(static options => options with { ServesV3 = true }, "a", "b", "c");
        _cluster.Network.Status = MemoryNetwork.NetcdStatus;
        _leader = await _cluster.LeaderAsync();
        _follower = _cluster.Members.First(member => member != _leader);
        await _cluster.TickUntilDoneAsync(Task.WhenAll(Enumerable.Range(1, Leases).Select(lease =>
        {
            var request = new ArrayBufferWriter<byte>();
            new ProtoWriter(request).Varint(field: 1, (ulong)(TtlSeconds + lease));
            new ProtoWriter(request).Varint(field: 2, (ulong)lease);
            return _leader.Proposals.ProposeRequestAsync(EntryKind.LeaseGrant, request.WrittenMemory, int.MaxValue, default).AsTask();
        })));
    }

    public async ValueTask DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task Each_follower_connects_once_to_each_new_leader_before_any_renewal()
    {
        await _cluster.TickAsync(20);
        _cluster.Network.RenewalConnections.Clear();

        Assert.True(await _cluster.TickUntilDoneAsync(_leader.TransferLeadershipAsync(_follower.Id)));
        await _cluster.TickAsync(20);

        var url = _follower.Cluster.Members[_follower.Id].PeerUrls.Single();
        Assert.Equal([url, url], _cluster.Network.RenewalConnections);
    }

    [Fact]
    public async Task Renewals_that_wait_for_a_paused_leader_share_a_request()
    {
        Serve(takesBatches: true);

        var renewals = RenewAll(repeats: 10);
        var unknown = _follower.V3.LeaseTimes.RenewAsync(Leases + 1, CancellationToken.None);
        Assert.Equal(4, _requests.Count);
        _resumed.SetResult();

        await AssertRenewedAsync(renewals);
        Assert.Same(LeaseTtl.NotFound, await unknown);
        Assert.Equal([1, 1, 1, 1, Leases + 1], _requests.Select(static leases => leases.Length));
    }

    [Fact]
    public async Task An_etcd_gets_single_renewals_on_a_bounded_number_of_connections()
    {
        Serve(takesBatches: false);
        var renewals = RenewAll(repeats: 1);
        _resumed.SetResult();
        await AssertRenewedAsync(renewals);

        _requests.Clear();
        _cluster.Network.ServeLeaseRequest = (_, request) =>
        {
            _requests.Enqueue(LeaseMessages.ReadRenewRequest(request.Span).Leases);
            return new TaskCompletionSource<byte[]?>().Task;
        };
        _ = RenewAll(repeats: 10);

        await _cluster.TickUntilAsync(() => _requests.Count >= 64, "all workers to send");
        Assert.Equal(Enumerable.Repeat(1, 64), _requests.Select(static leases => leases.Length));
    }

    [Fact]
    public async Task Retries_do_not_grow_with_the_renewals_and_end_at_the_timeout()
    {
        RefuseAll();

        var results = await _cluster.TickUntilDoneAsync(RenewAll(repeats: 10));

        Assert.All(results, Assert.Null);
        Assert.InRange(_requests.Count, 4, 4 * 20 * 8); // Each worker retries after 50 ms, for 7 s.
    }

    [Fact]
    public async Task Renewals_whose_callers_have_left_are_not_sent()
    {
        Serve(takesBatches: true);
        using var left = new CancellationTokenSource();
        var abandoned = RenewAll(repeats: 1, left.Token);
        var awaited = _follower.V3.LeaseTimes.RenewAsync(lease: 7, CancellationToken.None).AsTask();

        await left.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => abandoned);
        _resumed.SetResult();

        Assert.Equal(TtlSeconds + 7, (await awaited)?.SecondsLeft);
        Assert.Equal([1, 2, 3, 4, 7], _requests.SelectMany(static leases => leases));
    }

    [Fact]
    public async Task A_follower_that_is_elected_renews_what_waited_for_the_old_leader()
    {
        Serve(takesBatches: true); // It never resumes.
        var renewals = RenewAll(repeats: 1);

        Assert.True(await _cluster.TickUntilDoneAsync(_leader.TransferLeadershipAsync(_follower.Id)));

        await AssertRenewedAsync(renewals);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public async Task A_follower_confirms_the_leader_for_its_own_renewal_only_in_the_same_term(ulong termsAhead, bool isRenewed)
    {
        var request = new RenewRequest([1]) { Sender = (_follower.Id, _follower.Progress.Term + termsAhead) };
        _cluster.Network.Isolate(_leader.Id);

        var renewal = _leader.V3.LeaseTimes.RenewLocalAsync(request, CancellationToken.None).AsTask();

        Assert.Equal(isRenewed, await (isRenewed ? renewal.WaitAsync(Poll.Deadline) : _cluster.TickUntilDoneAsync(renewal)) is not null);
    }

    [Fact]
    public void Reads_of_TTLs_are_bounded_too()
    {
        var inFlight = 0;
        _cluster.Network.ServeLeaseRequest = (_, _) =>
        {
            inFlight++;
            return new TaskCompletionSource<byte[]?>().Task;
        };

        var reads = Enumerable.Range(1, Leases)
            .Select(lease => _follower.V3.LeaseTimes.ReadAsync(lease, withKeys: false, CancellationToken.None).AsTask()).ToList();

        Assert.Equal((Leases, 64), (reads.Count(static read => !read.IsCompleted), inFlight));
    }

    [Fact]
    public void A_batch_beyond_the_limit_is_malformed() => Assert.Throws<WireFormatException>(
        () => LeaseMessages.ReadRenewRequest(LeaseMessages.WriteRenewRequest(new(new long[LeaseMessages.BatchLeasesMax + 1])).Span));

    private void RefuseAll() => _cluster.Network.ServeLeaseRequest = (_, request) =>
    {
        _requests.Enqueue(LeaseMessages.ReadRenewRequest(request.Span).Leases);
        return Task.FromResult<byte[]?>(null);
    };

    private void Serve(bool takesBatches) => _cluster.Network.ServeLeaseRequest = async (_, request) =>
    {
        var forwarded = LeaseMessages.ReadRenewRequest(request.Span);
        var leases = forwarded.Leases;
        _requests.Enqueue(leases);
        await _resumed.Task;
        return await _leader.V3.LeaseTimes.RenewLocalAsync(takesBatches ? forwarded : new(leases[..1]), default) is { } renewed
            ? LeaseMessages.WriteRenewResponse(leases[0], renewed).ToArray()
            : null;
    };

    /// <summary>etcd's Go client repeats a renewal twice a second until it has a response.</summary>
    private Task<LeaseTtl?[]> RenewAll(int repeats, CancellationToken cancellationToken = default) => Task.WhenAll(
        Enumerable.Range(0, repeats * Leases)
            .Select(i => _follower.V3.LeaseTimes.RenewAsync(1 + (i % Leases), cancellationToken).AsTask()));

    private async Task AssertRenewedAsync(Task<LeaseTtl?[]> renewals)
    {
        await _cluster.TickUntilAsync(() => renewals.IsCompleted, "the renewals");
        Assert.All(await renewals, static (renewed, i) => Assert.Equal(TtlSeconds + 1 + (i % Leases), renewed?.SecondsLeft));
    }
}
