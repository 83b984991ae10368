using System.Text.Json;
using System.Threading.Channels;
using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Messages;
using Netcd.Mvcc.Alarms;
using Netcd.Server.Admission;
using Netcd.Server.Memory;
using Netcd.Server.Options;
using Netcd.Server.Tests.Cluster;
using Netcd.Simulation.Clients.V3;
using Netcd.TestKit.Files;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Network;
using Netcd.TestKit.Processes;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Tests.Calls;

/// <summary>Tests how NOSPACE ends by itself, and how compactions near the quota prevent it.</summary>
public sealed class FullStoreTests : IAsyncLifetime
{
    private const string Disarmed = "disarmed the NOSPACE alarm";
    private const string LeaseKey = "/registry/leases/kube-system/kube-scheduler";
    private const int Quota = 200_000;
    private const int ValueBytes = 20_000;

    /// <summary>Longer than the members must have had free space, with two polls.</summary>
    private const int LongTicks = 75;

    private readonly RecordingLog _log = new();
    private readonly Dictionary<string, Func<MemberOptions, MemberOptions>> _settings = [];
    private RunningCluster _cluster = null!; // Started by each test.

    private bool HasAlarm => _cluster.Members.Any(static member => member.V3.Quota.IsAlarmActive);

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _log.Dispose();
    }

    [Fact]
    public async Task The_alarm_ends_five_seconds_after_its_cause_under_another_leader()
    {
        await StartAsync("a", "b", "c");
        var leader = await _cluster.LeaderAsync();
        var name = leader.Cluster.Members[leader.Id].Name;
        await FillAsync(name);
        await AssertStaysAsync();

        var fullAt = _cluster.Clock.GetUtcNow();
        await CompactAsync(name);
        await _cluster.StopAsync(name); // Neither the leader nor the member that has raised the alarm is needed.
        await WaitForEndAsync();

        Assert.True(_cluster.Clock.GetUtcNow() - fullAt >= TimeSpan.FromSeconds(5));
        await TickAsync(ticks: 20);
        Assert.Equal(1, _log.Count($"{Disarmed} of member {leader.Id}"));
        Assert.True(await TryPutAsync(name == "a" ? "b" : "a", "k", ValueBytes));
    }

    [Fact]
    public async Task The_alarm_for_memory_ends_when_the_keys_are_deleted_and_compacted()
    {
        _settings["a"] = static options => options with { QuotaBytes = -1, Memory = new(37 * MemoryBudget.MiB) };
        await StartAsync("a");
        await FillAsync("a", static number => $"{number}".PadRight(100_000), bytes: 1);
        await AssertStaysAsync();

        await CallAsync<DeleteRangeResponse>("a", new DeleteRangeRequest { Key = Text("0"), RangeEnd = Text("a") });
        await CompactAsync("a");

        await WaitForEndAsync();
        Assert.True(await TryPutAsync("a", "k", bytes: 1));
    }

    [Theory]
    [InlineData(165_000, 20_000)] // Over nine tenths are in use.
    [InlineData(90_000, 100_000)] // Half is free, but the write would fail again.
    public async Task The_alarm_does_not_flap(int storedBytes, int refusedBytes)
    {
        await StartAsync("a");
        Assert.True(await TryPutAsync("a", "stored", storedBytes));
        Assert.False(await TryPutAsync("a", "k", refusedBytes));

        await RestartAsync("a");

        await AssertStaysAsync();
    }

    [Fact]
    public async Task A_write_that_fits_no_store_stops_the_others_only_once()
    {
        await StartAsync("a");
        Assert.False(await TryPutAsync("a", "k", Quota));
        await WaitForEndAsync();

        Assert.False(await TryPutAsync("a", "k", Quota));

        Assert.False(HasAlarm);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_alarm_of_an_operator_stays_over_a_restart(bool wasRaisedByMember)
    {
        await StartAsync("a");
        if (wasRaisedByMember)
        {
            await FillAsync("a");
            await RestartAsync("a"); // Now db has it.
        }

        await SetAlarmAsync("a", AlarmRequest.Types.AlarmAction.Activate);
        await CompactAsync("a");
        await AssertStaysAsync();

        await RestartAsync("a");
        await AssertStaysAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_alarm_ends_after_a_start_with_a_higher_quota(bool crashes)
    {
        await StartAsync("a");
        await FillAsync("a");

        await (crashes ? _cluster.CrashAsync("a", CrashKind.LoseUnsynced) : _cluster.StopAsync("a"));
        _settings["a"] = static options => options with { QuotaBytes = 2 * Quota };
        await _cluster.RestartAsync("a");
        await _cluster.PublishedAsync();

        await WaitForEndAsync();
    }

    [Fact]
    public async Task With_the_old_way_the_alarm_stays_until_it_is_disarmed_also_beside_other_members()
    {
        _settings["a"] = static options => options with { DisarmsNoSpace = false };
        await StartAsync("a", "b");
        await FillAsync("a");
        await CompactAsync("a");
        await AssertStaysAsync();

        await SetAlarmAsync("a", AlarmRequest.Types.AlarmAction.Deactivate);

        Assert.True(await TryPutAsync("a", "k", ValueBytes));
    }

    [Fact]
    public async Task A_member_with_a_lower_quota_keeps_the_alarm_while_it_is_present()
    {
        _settings["c"] = static options => options with { QuotaBytes = 40_000 };
        await StartAsync("a", "b", "c");
        await FillAsync("a");
        await CompactAsync("a");

        await TickUntilAsync("the reason", () => _log.Has($"the memory limit of {_cluster["c"].Id}"));
        Assert.False(_log.Has(Disarmed));

        await _cluster.StopAsync("c");
        await WaitForEndAsync();
    }

    [Fact]
    public async Task The_alarm_of_an_absent_member_stays_while_it_would_have_no_room_and_ends_with_its_removal()
    {
        _settings["c"] = static options => options with { QuotaBytes = Quota / 2 };
        await StartAsync("a", "b", "c");
        await FillAsync("c");
        var absent = _cluster["c"].Id;
        await _cluster.StopAsync("c");
        await AssertStaysAsync();

        await _cluster.TickUntilDoneAsync(_cluster["a"].Changes.RemoveAsync(absent, isForced: true, CancellationToken.None).AsTask());

        await WaitForEndAsync();
    }

    [Fact]
    public async Task A_snapshot_has_the_cause_of_the_alarm()
    {
        _settings["a"] = static options => options with { SnapshotCount = 5, SnapshotCatchUpEntries = 0, CatchUpBytesMax = 0 };
        _settings["b"] = _settings["a"];
        await StartAsync("a", "b", "c");
        await _cluster.StopAsync("c");
        await FillAsync("a");
        for (var i = 0; i < 10; i++)
        {
            await CallAsync<DeleteRangeResponse>("a", new DeleteRangeRequest { Key = Text("none") });
        }

        await _cluster.SnapshotsSavedAsync(await _cluster.LeaderAsync());
        var late = await _cluster.RestartAsync("c");
        await TickUntilAsync("the alarm", () => late.V3.Quota.IsAlarmActive);

        Assert.NotEqual(0, _cluster.Network.SnapshotCount);
        Assert.Equal(Assert.Single(_cluster["a"].V3.Store.Alarms.ListShortages()), Assert.Single(late.V3.Store.Alarms.ListShortages()));
    }

    [Fact]
    public async Task A_repaired_member_knows_the_cause_of_its_alarm()
    {
        _settings["a"] = static options => options with { Repairs = true };
        await StartAsync("a", "b", "c");
        await FillAsync("a");

        await SetAlarmAsync("a", AlarmRequest.Types.AlarmAction.Activate, AlarmType.Corrupt);
        await TickUntilAsync("the repair", () => _cluster["a"].Repair.Count == 1);
        await SetAlarmAsync("a", AlarmRequest.Types.AlarmAction.Deactivate, AlarmType.Corrupt);

        Assert.Single(_cluster["a"].V3.Store.Alarms.ListShortages());
        await CompactAsync("a");
        await WaitForEndAsync();
    }

    [Fact]
    public async Task History_gives_way_and_a_watch_that_is_up_to_date_gets_every_event()
    {
        _settings["a"] = _settings["b"] = static options => options with { CompactsNearQuota = true, RevisionsKeptNearQuota = 5 };
        await StartAsync("a", "b");
        var requests = Channel.CreateUnbounded<WatchRequest>();
        var responses = Channel.CreateUnbounded<WatchResponse>();
        using var end = new CancellationTokenSource(Poll.Deadline);
        requests.Writer.TryWrite(new WatchRequest { CreateRequest = new() { Key = Text("k"), PrevKv = true } });
        var watching = new InProcessV3Api(_cluster["b"]).Watch(response => responses.Writer.WriteAsync(response).AsTask())
            .RunAsync(requests.Reader, end.Token);
        Assert.True((await responses.Reader.ReadAsync(end.Token)).Created);

        for (var revision = 2; revision < 25; revision++)
        {
            Assert.True(await TryPutAsync("a", "k", ValueBytes));

            await _cluster.SettleAsync();
            var change = Assert.Single((await responses.Reader.ReadAsync(end.Token)).Events);
            Assert.Equal((revision, revision == 2 ? null : ValueBytes), (change.Kv.ModRevision, change.PrevKv?.Value.Length));
            Assert.InRange(_cluster["a"].V3.Store.CompactedRevision, -1, Math.Max(revision - 5, -1));
        }

        await end.CancelAsync();
        await Task.WhenAny(watching);
    }

    [Fact]
    public async Task The_minimum_stays_even_if_writes_fail()
    {
        _settings["a"] = static options => options with { CompactsNearQuota = true, RevisionsKeptNearQuota = 12 };
        await StartAsync("a");
        for (var i = 0; i < 10; i++)
        {
            Assert.True(await TryPutAsync("a", "k", bytes: 1));
        }

        await FillAsync("a");
        await AssertStaysAsync();

        Assert.Equal(_cluster["a"].V3.Store.CurrentRevision - 12, _cluster["a"].V3.Store.CompactedRevision);
    }

    [Fact]
    public async Task A_member_that_compacts_ends_the_alarm_of_one_that_does_not()
    {
        _settings["c"] = static options => options with { CompactsNearQuota = true };
        await StartAsync("a", "b", "c");
        await _cluster.StopAsync("c");
        await FillAsync("a");

        await _cluster.RestartAsync("c");

        await WaitForEndAsync();
        Assert.True(await TryPutAsync("a", "k", ValueBytes));
    }

    [Fact]
    public async Task Kubernetes_keeps_its_leader_and_compacts_under_the_alarm_and_a_replay_has_the_same_keys()
    {
        await StartAsync("a", "b", "c");
        Assert.True(await TryPutAsync("a", LeaseKey, bytes: 500));
        await FillAsync("a");
        var alarms = _cluster["a"].V3.Store.Alarms.ListShortages();

        foreach (var name in "abcabc")
        {
            Assert.True(await TrySwapAsync($"{name}", LeaseKey, bytes: 500));
            Assert.Equal(alarms, _cluster[$"{name}"].V3.Store.Alarms.ListShortages());
        }

        Assert.False(await TrySwapAsync("b", "new", bytes: 1));
        Assert.False(await TryPutAsync("b", "k", bytes: 1));
        Assert.True(await TrySwapAsync("b", "compact_rev_key", bytes: 2));
        await _cluster.CrashAsync("c", CrashKind.LoseUnsynced);
        await _cluster.RestartAsync("c");
        await AssertStaysAsync();
        Assert.Equal(-1, Assert.Single(
            _cluster.Members.Select(static member => (member.V3.Store.CurrentRevision, member.V3.Store.CompactedRevision)).Distinct())
            .CompactedRevision);

        await CompactAsync("b");
        for (var second = 0; !_log.Has(Disarmed); second++) // Renewals do not prolong the alarm.
        {
            Assert.InRange(second, 0, 10);
            Assert.True(await TrySwapAsync("b", LeaseKey, bytes: 500));
            await TickAsync(ticks: 10);
        }
    }

    [Fact]
    public async Task Each_kind_of_write_ends_at_its_margin_and_leaves_that_of_the_next()
    {
        await StartAsync("a");
        Assert.True(await TryPutAsync("a", LeaseKey, bytes: 1) && await TryPutAsync("a", "leader", bytes: 1));
        await FillAsync("a");

        foreach (var (key, bytes, marginKiB) in new[] { ("leader", 1000, 128), (LeaseKey, 4000, 896) })
        {
            for (var count = 0; await TrySwapAsync("a", key, bytes); count++)
            {
                Assert.InRange(count, 0, 300);
            }

            Assert.InRange((_cluster["a"].V3.Store.ReadSize().Bytes - Quota) / 1024, marginKiB - 5, marginKiB);
        }

        Assert.True(await TrySwapAsync("a", "compact_rev_key", bytes: 2));
    }

    [Fact]
    public async Task A_restart_far_beyond_the_quota_opens_no_new_margin_except_for_a_compaction()
    {
        _settings["a"] = static options => options with { QuotaBytes = -1 };
        await StartAsync("a");
        Assert.True(await TryPutAsync("a", LeaseKey, bytes: 1));
        Assert.True(await TryPutAsync("a", "k", bytes: 1_200_000) && await TryPutAsync("a", "k", bytes: 1_200_000));
        _settings["a"] = static options => options with { QuotaBytes = Quota };
        await RestartAsync("a");
        await FillAsync("a");

        Assert.False(await TrySwapAsync("a", LeaseKey, bytes: 1));
        Assert.True(await TrySwapAsync("a", "compact_rev_key", bytes: 2));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_passing_write_raises_the_alarm_again_unless_that_is_being_disarmed(bool isEnding)
    {
        await StartAsync("a");
        await FillAsync("a");
        await CompactAsync("a");
        _cluster["a"].V3.Quota.Margin.IsAlarmEnding = isEnding;

        await new InProcessV3Api(_cluster["a"]).PutAsync(Put("compact_rev_key", bytes: 2), CancellationToken.None);

        Assert.Equal(!isEnding, HasAlarm);
    }

    [Theory]
    [InlineData(0, 4)]
    [InlineData(3, 1)]
    [InlineData(1000, 0)]
    public async Task Only_history_before_the_minimum_is_reported_as_room(int kept, int values)
    {
        _settings["a"] = options => options with { CompactsNearQuota = true, RevisionsKeptNearQuota = kept };
        await StartAsync("a");
        _cluster["a"].Prefixes.Apply(LimitsFile.Parse("prefix /a/ bytes=110000\nprefix /b/ keys=1"));
        await _cluster["a"].Prefixes.ReadUsageAsync(CancellationToken.None);
        for (var count = 0; count < 5; count++)
        {
            Assert.True(await TryPutAsync("a", "/a/k", ValueBytes));
        }

        var room = await _cluster["a"].Prefixes.ReadRoomAsync("/a/k", CancellationToken.None);

        Assert.Equal([("/a/", values), ("", values)], room.Select(static one => (one.Prefix, (int)one.ReclaimableBytes / ValueBytes)));
    }

    [Fact]
    public async Task Nothing_passes_the_alarm_of_an_operator()
    {
        await StartAsync("a", "b");
        await FillAsync("a");
        await SetAlarmAsync("b", AlarmRequest.Types.AlarmAction.Activate);

        Assert.False(await TrySwapAsync("a", "compact_rev_key", bytes: 2));
    }

    [Fact]
    public async Task The_minimum_gives_way_to_a_deletion()
    {
        _settings["a"] = static options => options with { CompactsNearQuota = true, RevisionsKeptNearQuota = 1000 };
        await StartAsync("a");
        await FillAsync("a", static number => $"{number}");
        await AssertStaysAsync();

        await CallAsync<DeleteRangeResponse>("a", new DeleteRangeRequest { Key = Text("0"), RangeEnd = Text("a") });

        await WaitForEndAsync();
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(1000, false)]
    public async Task A_full_prefix_loses_history_down_to_the_minimum_and_beyond_it_after_a_deletion(int kept, bool takesUpdates)
    {
        _settings["a"] = options => options with { CompactsNearQuota = true, RevisionsKeptNearQuota = kept };
        await StartAsync("a");
        _cluster["a"].Prefixes.Apply(LimitsFile.Parse("prefix /a/ bytes=10000"));
        await _cluster["a"].Prefixes.ReadUsageAsync(CancellationToken.None);

        var refusal = await Record.ExceptionAsync(() => PutAsync([.. Enumerable.Repeat("/a/k", 20)]));
        Assert.Equal((takesUpdates, takesUpdates), (refusal is null, _cluster["a"].V3.Store.CompactedRevision > 0));

        await CallAsync<DeleteRangeResponse>("a", new DeleteRangeRequest { Key = Text("/a/k") });
        await TickAsync(ticks: 11);
        await PutAsync("/a/1", "/a/2", "/a/3", "/a/4");

        // A tenant that does so again takes no more of the others' newest history.
        var compacted = _cluster["a"].V3.Store.CompactedRevision;
        await CallAsync<DeleteRangeResponse>("a", new DeleteRangeRequest { Key = Text("/a/"), RangeEnd = Text("/a0") });
        await TickAsync(ticks: 11);
        if (!takesUpdates)
        {
            await Assert.ThrowsAsync<RpcException>(() => PutAsync("/a/5"));
            Assert.InRange(_cluster["a"].V3.Store.CompactedRevision, compacted, compacted + 1);
            _cluster.Clock.Advance(TimeSpan.FromMinutes(5));
            await PutAsync("/a/5");
        }

        // The clock stands still, since counts take real time.
        async Task PutAsync(params string[] keys)
        {
            foreach (var key in keys)
            {
                await new InProcessV3Api(_cluster["a"]).PutAsync(new() { Key = Text(key), Value = Text(new string('x', 2000)) }, default);
            }
        }
    }

    [Fact]
    public async Task Stopping_the_member_that_lacks_memory_ends_its_alarm()
    {
        _settings["a"] = _settings["b"] = static options => options with { QuotaBytes = -1 };
        _settings["c"] = static options => options with { QuotaBytes = -1, Memory = new(37 * MemoryBudget.MiB) };
        await StartAsync("a", "b", "c");
        await FillAsync("c", static number => $"{number}".PadRight(100_000), bytes: 1);
        await AssertStaysAsync();

        await _cluster.StopAsync("c");

        await WaitForEndAsync();
    }

    private static ByteString Text(string text) => ByteString.CopyFromUtf8(text);

    private async Task StartAsync(params string[] names)
    {
        _cluster = RunningCluster.Create(options => _settings.GetValueOrDefault(options.Name, static same => same)(
            options with { ServesV3 = true, QuotaBytes = Quota, InitialCluster = [.. names.Select(RunningCluster.InitialMemberOf)] }));
        _cluster.Loggers = _log;
        _cluster.Network.Status = MemoryNetwork.NetcdStatus;
        foreach (var name in names)
        {
            await _cluster.RestartAsync(name);
        }

        await _cluster.PublishedAsync();
    }

    private async Task RestartAsync(string name)
    {
        await _cluster.StopAsync(name);
        await _cluster.RestartAsync(name);
        await _cluster.PublishedAsync();
    }

    private async Task<TResponse> CallAsync<TResponse>(string name, IMessage request)
        where TResponse : IMessage
    {
        await _cluster.LeaderAsync();
        var call = new InProcessV3Api(_cluster[name]).CallAsync<TResponse>(request, CancellationToken.None);
        return await _cluster.TickUntilDoneAsync(call);
    }

    private Task<bool> TryPutAsync(string name, string key, int bytes) => TryAsync(CallAsync<PutResponse>(name, Put(key, bytes)));

    private Task<bool> TrySwapAsync(string name, string key, int bytes) => TryAsync(CallAsync<TxnResponse>(name, new TxnRequest
    {
        Compare = { new Compare { Key = Text(key), Result = Compare.Types.CompareResult.Less, Version = long.MaxValue } },
        Success = { new RequestOp { RequestPut = Put(key, bytes) } },
        Failure = { new RequestOp { RequestRange = new() { Key = Text(key) } } },
    }));

    private static PutRequest Put(string key, int bytes) => new() { Key = Text(key), Value = ByteString.CopyFrom(new byte[bytes]) };

    private static async Task<bool> TryAsync(Task call)
    {
        try
        {
            await call;
            return true;
        }
        catch (RpcException refused) when (refused.Status.Detail == "etcdserver: mvcc: database space exceeded")
        {
            return false;
        }
    }

    private async Task FillAsync(string name, Func<int, string>? keyOf = null, int bytes = ValueBytes)
    {
        for (var number = 0; await TryPutAsync(name, keyOf?.Invoke(number) ?? "k", bytes); number++)
        {
            Assert.InRange(number, 0, 100);
        }

        Assert.Single(_cluster[name].V3.Store.Alarms.List(AlarmKind.NoSpace));
    }

    private async Task CompactAsync(string name) =>
        await CallAsync<CompactionResponse>(name, new CompactionRequest { Revision = _cluster[name].V3.Store.CurrentRevision });

    private async Task SetAlarmAsync(string name, AlarmRequest.Types.AlarmAction action, AlarmType alarm = AlarmType.Nospace) =>
        await CallAsync<AlarmResponse>(name, new AlarmRequest { Action = action, MemberID = _cluster[name].Id.Value, Alarm = alarm });

    private async Task AssertStaysAsync()
    {
        await TickAsync(LongTicks);
        Assert.All(_cluster.Members, static member => Assert.True(member.V3.Quota.IsAlarmActive));
    }

    private Task WaitForEndAsync() => TickUntilAsync("the alarm to end", () => !HasAlarm && _log.Has(Disarmed));

    private Task TickAsync(int ticks) => TickUntilAsync("time to pass", () => ticks-- == 0);

    /// <summary>The network of a test has no API layer, so this gives it the members' reports.</summary>
    private Task TickUntilAsync(string what, Func<bool> condition) => _cluster.TickUntilAsync(
        () =>
        {
            foreach (var member in _cluster.Members)
            {
                Report(member);
            }

            return condition();
        },
        what);

    private void Report(Member member) =>
        _cluster.Network.StatusAt[member.Cluster.Members[member.Id].PeerUrls[0]] = member.V3.AutoDisarm.HasHadRoom is { } v3Room
            ? JsonSerializer.SerializeToUtf8Bytes(new { v3Revision = 1, historyId = "0-0", v3Room })
            : _cluster.Network.Status;
}
