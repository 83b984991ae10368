using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Messages;
using Netcd.Server.Entries;
using Netcd.Server.Memory;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Server.Tests.Cluster;
using Netcd.Simulation.Clients.V3;
using Netcd.Store.V2;
using Netcd.TestKit.Network;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Tests.Calls;

public sealed class QuotaCallTests : IAsyncLifetime
{
    private const string NoSpace = "etcdserver: mvcc: database space exceeded";
    private const long MiB = MemoryBudget.MiB;

    /// <summary>4 MiB of memory for the store.</summary>
    private static readonly MemoryBudget Small = new(37 * MiB);

    private RunningCluster _cluster = null!; // Bootstrapped by each test.
    private Member _leader = null!;

    private InProcessV3Api Calls => new(_leader);

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task Nested_puts_count_and_do_not_pass_the_alarm()
    {
        await FoundAsync(static options => options with { QuotaBytes = 1_000_000 }, "a");

        Assert.Equal(9, await FillAsync(_ => TxnAsync(Nested(Put("k", 100_000)))));
        Assert.Equal(["NOSPACE"], _leader.V3.AlarmNames);
        Assert.Equal(NoSpace, await ResultAsync(TxnAsync(Nested(Put("k", 1)))));
        Assert.Equal("OK", await ResultAsync(TxnAsync(Nested(new RequestOp { RequestDeleteRange = new() { Key = Key("k") } }))));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-1)] // Without a quota, only the sweep after a compaction frees space.
    public async Task A_rewritten_key_never_fills_members_that_compact_near_the_quota(long quotaBytes)
    {
        await FoundAsync(options => options with { Memory = Small, QuotaBytes = quotaBytes, CompactsNearQuota = true }, "a", "b", "c");

        for (var i = 0; i < 60; i++)
        {
            Assert.Equal("OK", await ResultAsync(TxnAsync(Put("k", 200_000))));
        }

        Assert.Empty(_leader.V3.AlarmNames);
    }

    [Fact]
    public async Task A_write_larger_than_the_quota_compacts_nothing()
    {
        await FoundAsync(static options => options with { QuotaBytes = 500_000, CompactsNearQuota = true }, "a");
        await ResultAsync(TxnAsync(Put("k", 1)));

        Assert.Equal(NoSpace, await ResultAsync(TxnAsync(Put("k", 600_000))));
        Assert.Equal(-1, _leader.V3.Store.CompactedRevision);
    }

    [Fact]
    public async Task A_kept_value_counts()
    {
        await FoundAsync(static options => options with { QuotaBytes = 1_000_000 }, "a");
        await ResultAsync(TxnAsync(Put("k", 600_000)));

        Assert.Equal(NoSpace, await ResultAsync(TxnAsync(new RequestOp { RequestPut = new() { Key = Key("k"), IgnoreValue = true } })));
    }

    [Fact]
    public async Task A_write_one_byte_below_the_quota_raises_no_alarm()
    {
        const int Overhead = 256 + 1; // etcd's charge, and the key.
        await FoundAsync(static options => options with { QuotaBytes = 1_000_000 }, "a");
        var free = 1_000_000 - (int)_leader.V3.Store.ReadSize().Bytes;
        Assert.False(_leader.V3.Quota.Fits(free));

        Assert.Equal("OK", await ResultAsync(TxnAsync(Put("k", free - Overhead - 1))));

        Assert.Empty(_leader.V3.AlarmNames);
    }

    [Fact]
    public async Task Leases_count()
    {
        await FoundAsync(static options => options with { QuotaBytes = 20_480 + (64 * 10) + 1 }, "a");

        Assert.Equal(10, await FillAsync(_ => Calls.GrantAsync(new LeaseGrantRequest { TTL = 1000 }, default)));
    }

    [Fact]
    public async Task A_burst_does_not_overshoot()
    {
        await FoundAsync(static options => options with { QuotaBytes = 1_000_000 }, "a", "b", "c");

        Task[] burst = [.. Enumerable.Range(0, 50).Select(i => TxnAsync(Put($"k{i}", 100_000)))];
        await _cluster.TickUntilAsync(() => burst.All(static put => put.IsCompleted), "all responses");

        Assert.Equal(9, burst.Count(static put => put.IsCompletedSuccessfully));
    }

    [Fact]
    public async Task Writes_that_wait_for_space_share_one_timer_and_outlast_those_that_leave()
    {
        await FoundAsync(static options => options with { QuotaBytes = 1_000_000 }, "a");
        Assert.Equal("OK", await ResultAsync(TxnAsync(Put("k", 1))));
        using var inFlight = new Reservation();
        Assert.True(_leader.V3.Quota.TryReserve(inFlight, 975_000)); // The store is all but empty.
        using var cancellation = new CancellationTokenSource();
        var (calls, request) = (Calls, new TxnRequest { Success = { Put("k", 8000) } });

        Task[] writes = [.. Enumerable.Range(0, 100).Select(i => calls.TxnAsync(request, i < 50 ? cancellation.Token : default))];

        Assert.DoesNotContain(writes, static write => write.IsCompleted);
        Assert.InRange(_cluster.Clock.ListDueTimes().Count(static due => due == TimeSpan.FromMilliseconds(5)), 1, 2);
        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(writes[..50]));
        inFlight.Dispose();
        Assert.Equal("OK", await ResultAsync(Task.WhenAll(writes[50..])));
    }

    [Fact]
    public async Task Concurrent_requests_that_write_nothing_raise_no_alarm()
    {
        await FoundAsync(static options => options with { QuotaBytes = 100_000 }, "a", "b", "c");
        var request = new TxnRequest { Failure = { Put("k", 50_000) } };

        var all = Task.WhenAll(Enumerable.Range(0, 10).Select(_ => Calls.TxnAsync(request, default)));

        Assert.Equal("OK", await ResultAsync(all));
        Assert.Empty(_leader.V3.AlarmNames);
    }

    [Theory]
    [InlineData(0, 200, 2048 * MiB)]
    [InlineData(1000 * MiB, 200, 1000 * MiB)]
    [InlineData(-1, 200, -1)]
    public async Task The_quota_does_not_depend_on_the_memory(long configured, long memoryMiB, long expected)
    {
        await FoundAsync(options => options with { QuotaBytes = configured, Memory = new(memoryMiB * MiB) }, "a");

        Assert.Equal(expected, _leader.V3.Quota.Bytes);
    }

    [Fact]
    public async Task Memory_limits_the_keys_but_not_the_values()
    {
        await FoundAsync(static options => options with { QuotaBytes = -1, Memory = Small }, "a");
        for (var i = 0; i < 20; i++)
        {
            Assert.Equal("OK", await ResultAsync(TxnAsync(Put($"k{i}", 1_000_000))));

            // A commit takes real time. The next put would wait for it in virtual time, which may run out first.
            await _cluster.TickUntilAsync(() => _leader.V3.Store.ReadSize().UnsavedBytes == 0, "db has the value");
        }

        Assert.InRange(await FillAsync(i => TxnAsync(Put($"{i}".PadRight(50_000), bytes: 1))), 20, 42);
    }

    [Fact]
    public async Task V2_keys_that_fill_their_share_leave_v3_an_eighth_of_the_heap()
    {
        await FoundAsync(static options => options with { QuotaBytes = -1, Memory = new(56 * MiB) }, "a");
        var (quota, keys) = (_leader.V3.Quota, 0);
        Assert.True(quota.Fits(16 * MiB));

        var put = new V2Command { Method = V2Method.Post, Path = KeySpaces.Client, Value = [.. Enumerable.Repeat((byte)'x', 500_000)] };
        while (await _leader.Proposals.ProposeAsync(put, default) is not ProposalResult.Failed)
        {
            Assert.InRange(++keys, 1, 30);
        }

        Assert.InRange(quota.MemoryBytesMax, 7 * MiB, 9 * MiB);
        Assert.False(quota.Fits(9 * MiB));
        Assert.Equal("OK", await ResultAsync(TxnAsync(Put("k", 1))));
    }

    [Fact]
    public async Task A_follower_with_little_memory_raises_the_alarm()
    {
        await FoundAsync(static options => options, "a", "b", "c");
        var name = _cluster["a"] == _leader ? "b" : "a";
        await _cluster.StopAsync(name);
        var small = await _cluster.StartAsync(name, static options => options with { Memory = Small });

        await FillAsync(async i =>
        {
            await TxnAsync(Put($"{i}".PadRight(100_000), bytes: 1));
            await Task.Delay(TimeSpan.FromMilliseconds(100), _cluster.Clock);
        });

        Assert.Equal(small.Id.Value, Assert.Single(_leader.V3.Store.Alarms.List(Mvcc.Alarms.AlarmKind.NoSpace)).Member);
    }

    [Fact]
    public async Task A_learner_with_little_memory_stops_no_write()
    {
        await FoundAsync(static options => options with { AddsStandbyLearners = true }, "a");
        await _cluster.TickUntilDoneAsync(Calls.CallAsync<MemberAddResponse>(
            new MemberAddRequest { PeerURLs = { RunningCluster.UrlOf("b") }, IsLearner = true }, CancellationToken.None));
        var learner = await _cluster.StartAsync("b", static options => options with
        {
            Memory = Small,
            JoinsExisting = true,
            InitialCluster = [RunningCluster.InitialMemberOf("a"), RunningCluster.InitialMemberOf("b")],
        });

        for (var i = 0; i < 45; i++)
        {
            Assert.Equal("OK", await ResultAsync(TxnAsync(Put($"{i}".PadRight(100_000), bytes: 1))));
        }

        await _cluster.TickUntilAsync(() => learner.V3.Quota.IsMemoryShort, "the learner to be full");
        await _cluster.TickAsync(count: 5);
        Assert.Empty(_leader.V3.AlarmNames);
    }

    private static ByteString Key(string key) => ByteString.CopyFromUtf8(key);

    private static RequestOp Put(string key, int bytes) =>
        new() { RequestPut = new PutRequest { Key = Key(key), Value = ByteString.CopyFrom(new byte[bytes]) } };

    private static RequestOp Nested(RequestOp operation) => new() { RequestTxn = new TxnRequest { Success = { operation } } };

    private async Task FoundAsync(Func<MemberOptions, MemberOptions> adapt, params string[] names)
    {
        _cluster = await RunningCluster.BootstrapAsync(options => adapt(options with { ServesV3 = true }), names);
        _cluster.Network.Status = MemoryNetwork.NetcdStatus;
        _leader = await _cluster.LeaderAsync();
    }

    private async Task TxnAsync(RequestOp operation) => await Calls.TxnAsync(new TxnRequest { Success = { operation } }, default);

    /// <summary>Returns how many writes succeed before NOSPACE.</summary>
    private async Task<int> FillAsync(Func<int, Task> write)
    {
        for (var count = 0; count < 200; count++)
        {
            if (await ResultAsync(write(count)) is not "OK" and var error)
            {
                Assert.Equal(NoSpace, error);
                return count;
            }
        }

        throw new InvalidOperationException("No write was rejected.");
    }

    private async Task<string> ResultAsync(Task call)
    {
        await _cluster.TickUntilAsync(() => call.IsCompleted, "a response");
        try
        {
            await call;
            return "OK";
        }
        catch (RpcException rejected)
        {
            return rejected.Status.Detail;
        }
    }
}
