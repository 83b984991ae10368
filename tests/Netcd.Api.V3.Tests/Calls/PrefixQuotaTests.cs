using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Messages;
using Netcd.Server.Admission;
using Netcd.Server.Quotas;
using Netcd.Server.Scheduling;
using Netcd.Server.Tests.Cluster;
using Netcd.Server.Tests.Running;
using Netcd.Simulation.Clients.V3;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Processes;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Tests.Calls;

public sealed class PrefixQuotaTests : IAsyncLifetime
{
    private const int Quota = 20_000;
    private const string Limits = "prefix /a/ bytes=20000";

    private readonly RecordingLog _log = new();
    private readonly HeldThreads _threads = new();
    private RunningCluster _cluster = null!; // Set before each test.
    private Member _member = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = RunningCluster.Create(options => options with
        {
            Threads = _threads,
            ServesV3 = true,
            QuotaBytes = 500_000,
            SnapshotCount = 20,
            SnapshotCatchUpEntries = 2,
            InitialCluster = [.. "abc".Select(static name => RunningCluster.InitialMemberOf($"{name}"))],
        });
        _cluster.Loggers = _log;
        foreach (var name in "abc")
        {
            await _cluster.RestartAsync($"{name}");
        }

        await _cluster.PublishedAsync();
        _member = await _cluster.LeaderAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _log.Dispose();
    }

    [Fact]
    public async Task A_full_prefix_is_refused_alone_and_takes_writes_after_a_deletion_and_a_compaction()
    {
        await LimitAsync(Limits);
        Assert.Equal(19, await FillAsync());
        var index = _member.Progress.AppliedIndex;

        var status = (await Assert.ThrowsAsync<RpcException>(() => PutAsync("/a/huge", 600_000))).Status;

        Assert.Equal(StatusCode.ResourceExhausted, status.StatusCode);
        Assert.StartsWith("etcdserver: quota exceeded: limit bytes=20000 of prefix /a/; ", status.Detail, StringComparison.Ordinal);
        Assert.Equal((index, false), (_member.Progress.AppliedIndex, _member.V3.Quota.IsAlarmActive));
        Assert.Equal(1, _log.Count("a write is refused: limit bytes=20000 of prefix /a/, which has 19 keys"));
        await PutAsync("/ab", 50_000);

        await CallAsync<DeleteRangeResponse>(new DeleteRangeRequest { Key = Bytes("/a/"), RangeEnd = Bytes("/a0") });
        Assert.False(await TryAsync(PutAsync("/a/new", 1000)));
        await CompactAsync();
        Assert.Equal(19, await FillAsync());
    }

    [Fact]
    public async Task Updates_end_at_the_quota_but_Kubernetes_can_delete_each_object()
    {
        await LimitAsync(Limits);
        await PutAsync("/a/encrypted", 1000);
        await PutAsync("/a/json", 1000);
        var updates = await FillAsync(static _ => "/a/json");
        Assert.Equal(16 + 3, updates);

        Assert.False(await TryAsync(PutAsync("/a/encrypted", 2000)));
        await PutAsync("/a/encrypted", 1020);
        await PutAsync("/a/encrypted", 990);
        await PutAsync("/a/json", Bytes("""{"metadata":{"deletionTimestamp":"2026-01-01T00:00:00Z"}}"""));
        Assert.False(await TryAsync(PutAsync("/a/json", ObjectWith(metadataField: 8))));
        Assert.False(await TryAsync(PutAsync("/a/json", ByteString.CopyFrom("k8s\0\x12\x7f"u8))));
        await PutAsync("/a/json", ObjectWith(metadataField: 9));
        var delete = new RequestOp { RequestDeleteRange = new() { Key = Bytes("/a/json") } };
        await CallAsync<TxnResponse>(new TxnRequest { Success = { delete } });

        static ByteString ObjectWith(int metadataField) =>
            ByteString.CopyFrom([.. "k8s\0"u8, 0x0a, 0, 0x12, 6, 0x0a, 4, (byte)((metadataField << 3) | 2), 2, 8, 1]);
    }

    [Fact]
    public async Task Small_updates_of_many_keys_end_at_twice_the_quota()
    {
        await LimitAsync(Limits);
        var keys = await FillAsync();

        await FillAsync(number => $"/a/{number % keys}");

        Assert.InRange((await UsageAsync(_member)).Bytes, 2 * Quota, (2 * Quota) + 1100);
    }

    [Fact]
    public async Task Kubernetes_renews_its_leases_and_compacts_after_a_client_has_used_up_the_small_updates()
    {
        const string Lease = "/a/leases/kube-system/kube-scheduler";
        await LimitAsync("prefix * bytes=20000 keys=19");
        await PutAsync(Lease, 1000);
        var keys = await FillAsync();
        await FillAsync(number => $"/a/{number % keys}");

        Assert.InRange(await FillAsync(static _ => Lease), 40, 50);
        await PutAsync("compact_rev_key", 3);
        Assert.Equal(-1, _member.V3.Store.CompactedRevision);
    }

    [Fact]
    public async Task A_prefix_that_is_far_beyond_a_new_quota_still_takes_small_updates()
    {
        await PutAsync("/a/large", 100_000);
        await PutAsync("/a/small", 100);
        _member.Prefixes.Apply(LimitsFile.Parse(Limits));

        Assert.False(await TryAsync(PutAsync("/a/new", 1))); // It waits for the first count.
        await PutAsync("/a/small", 120);
    }

    [Fact]
    public async Task Nested_transactions_locks_and_each_enclosing_prefix_count()
    {
        await LimitAsync("prefix /a/ keys=2\nprefix /a/b/ keys=100");
        var nested = new RequestOp { RequestTxn = new() { Success = { Put("/a/2"), Put("/a/b/3") } } };
        Assert.False(await TryAsync(CallAsync<TxnResponse>(new TxnRequest { Failure = { Put("/a/1"), nested } })));

        await CallAsync<TxnResponse>(new TxnRequest { Success = { Put("/a/1"), Put("/a/b/2") }, Failure = { Put("/a/1"), Put("/a/3") } });
        await PutAsync("/a/1", 50_000);

        var refusal = await Assert.ThrowsAsync<RpcException>(() => CallAsync<LockResponse>(new LockRequest { Name = Bytes("/a/b/lock") }));
        Assert.Contains("limit keys=2 of prefix /a/;", refusal.Status.Detail, StringComparison.Ordinal);

        static RequestOp Put(string key) => new() { RequestPut = new() { Key = Bytes(key) } };
    }

    [Fact]
    public async Task A_burst_fills_the_quota_exactly_at_one_member_and_at_most_three_times_at_three()
    {
        await LimitAsync("prefix /a/ keys=10\nprefix /b/ keys=10");

        var atOne = await _cluster.TickUntilDoneAsync(Task.WhenAll(Burst(_member, "/a/")));
        var atThree = await _cluster.TickUntilDoneAsync(Task.WhenAll(_cluster.Members.SelectMany(member => Burst(member, "/b/"))));

        Assert.Equal(10, atOne.Count(static isApplied => isApplied));
        Assert.InRange(atThree.Count(static isApplied => isApplied), 10, 30);

        static IEnumerable<Task<bool>> Burst(Member member, string prefix) => Enumerable.Range(0, 40).Select(number => TryAsync(
            new InProcessV3Api(member).PutAsync(new() { Key = Bytes($"{prefix}{member.Id}-{number}") }, CancellationToken.None)));
    }

    [Fact]
    public async Task Mode_log_serves_the_write_and_a_reload_enforces_or_lifts_the_quota()
    {
        await LimitAsync($"mode log\n{Limits}");
        await PutAsync("/a/1", 30_000);
        Assert.Equal(1, _log.Count("a write is served only because of 'mode log': limit bytes=20000 of prefix /a/"));

        await LimitAsync(Limits);
        Assert.False(await TryAsync(PutAsync("/a/2", 1)));
        await LimitAsync("user root");
        await PutAsync("/a/2", 30_000);
        await LimitAsync(Limits);
        Assert.Equal(2, (await UsageAsync(_member)).Keys);
    }

    [Fact]
    public async Task A_member_counts_what_others_admit_and_what_a_snapshot_or_a_restart_brings()
    {
        var name = "abc".Select(static letter => $"{letter}").First(other => _cluster[other] != _member);
        var follower = _cluster[name];
        follower.Prefixes.Apply(LimitsFile.Parse(Limits)); // The leader has no limits, like an etcd.
        await PutAsync("/a/0", 1000);
        await _cluster.SettleAsync();
        Assert.Equal(1, (await UsageAsync(follower)).Keys);

        _cluster.Network.Isolate(follower.Id);
        for (var number = 0; number < 60; number++)
        {
            await PutAsync($"/a/{number % 5}", 1000);
        }

        await _cluster.SnapshotsSavedAsync(_member);
        _cluster.Network.Reconnect(follower.Id);
        await _cluster.TickUntilAsync(() => follower.V3.Store.CurrentRevision == _member.V3.Store.CurrentRevision, "the follower");
        Assert.True(_log.Has("recovered from incoming snapshot"), _log.All);
        var usage = await UsageAsync(follower);
        Assert.Equal((5, _member.V3.Store.ReadSize().Bytes - Mvcc.MvccSize.EmptyBytes), (usage.Keys, usage.Bytes));

        await _cluster.StopAsync(name);
        follower = await _cluster.RestartAsync(name);
        follower.Prefixes.Apply(LimitsFile.Parse(Limits));
        await _cluster.PublishedAsync();
        await _cluster.LeaderAsync();
        Assert.True(await _cluster.TickUntilDoneAsync(_member.TransferLeadershipAsync(follower.Id)));
        _member = await _cluster.LeaderAsync();
        Assert.Equal(usage, await UsageAsync(follower));
        Assert.False(await TryAsync(PutAsync("/a/new", 1)));
    }

    [Fact]
    public async Task The_log_line_of_NOSPACE_names_the_largest_prefixes_and_their_history()
    {
        await PutAsync("/registry/pods/a/1", 30_000);
        await PutAsync("/registry/pods/b/1", 30_000);
        await PutAsync("flat\n", 20_000);
        await PutAsync("tiny/1", 10);
        for (var version = 0; version < 4; version++)
        {
            await PutAsync("/registry/events/default/1", 90_000);
        }

        var walk = new TaskCompletionSource();
        _threads.Gate = walk.Task; // The refusal does not wait for the walk of all keys.
        await Assert.ThrowsAsync<RpcException>(() => PutAsync("/more", 90_000).WaitAsync(Poll.Deadline));
        walk.SetResult();

        await _cluster.TickUntilAsync(() => _log.Has("raising the NOSPACE alarm"), "the log line");
        Assert.Matches(
            @"NOSPACE alarm: .* The largest prefixes: /registry/ \(420\d{3} bytes, 64 % history, 3 keys\), "
                + @"/registry/events/default/ \(360\d{3} bytes, 7[45] % history, 1 keys\), /registry/pods/ \(60\d{3} bytes, 0 % history",
            _log.All);
        Assert.Equal("flat\uFFFD", (await _member.LargestPrefixes.FindAsync()).V3[^1].Prefix);
    }

    private static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);

    private static async Task<MeasuredPrefix> UsageAsync(Member member) =>
        (await member.Prefixes.ReadUsageAsync(CancellationToken.None))[0];

    /// <summary>Returns false if a quota refuses the call.</summary>
    private static async Task<bool> TryAsync(Task call)
    {
        try
        {
            await call;
            return true;
        }
        catch (RpcException refusal) when (refusal.Status.Detail.StartsWith("etcdserver: quota exceeded", StringComparison.Ordinal))
        {
            return false;
        }
    }

    private async Task LimitAsync(string text)
    {
        foreach (var member in _cluster.Members)
        {
            member.Prefixes.Apply(LimitsFile.Parse(text));
            await member.Prefixes.ReadUsageAsync(CancellationToken.None);
        }
    }

    /// <summary>Puts 1000 bytes until that is refused, and returns how often.</summary>
    private async Task<int> FillAsync(Func<int, string>? keyOf = null)
    {
        var count = 0;
        while (await TryAsync(PutAsync(keyOf?.Invoke(count) ?? $"/a/{count}", 1000)))
        {
            count++;
        }

        return count;
    }

    private Task<PutResponse> PutAsync(string key, int bytes) => PutAsync(key, ByteString.CopyFrom(new byte[bytes]));

    private Task<PutResponse> PutAsync(string key, ByteString value) =>
        CallAsync<PutResponse>(new PutRequest { Key = Bytes(key), Value = value });

    private Task<CompactionResponse> CompactAsync() =>
        CallAsync<CompactionResponse>(new CompactionRequest { Revision = _member.V3.Store.CurrentRevision });

    private Task<TResponse> CallAsync<TResponse>(IMessage request)
        where TResponse : IMessage => new InProcessV3Api(_member).CallAsync<TResponse>(request, CancellationToken.None);

    /// <summary>Delays the members' background work.</summary>
    private sealed class HeldThreads : IMemberThreads
    {
        public Task Gate { get; set; } = Task.CompletedTask;

        public TaskCreationOptions WaiterOptions => MemberLoop.Threads.WaiterOptions;

        public WorkerPool[] Pools => MemberLoop.Threads.Pools;

        public bool MayWaitForPeer => MemberLoop.Threads.MayWaitForPeer;

        public void Post(Action<object?> work, object? state) => MemberLoop.Threads.Post(work, state);

        public void Start(IDriverLoop driver) => MemberLoop.OfTest.Start(driver);

        public async Task Run(Action work)
        {
            await Gate;
            await MemberLoop.OfTest.Run(work);
        }
    }
}
