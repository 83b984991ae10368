using System.Runtime.InteropServices;
using Netcd.Client.V3.Concurrency;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Leases;
using Netcd.Client.V3.Transactions;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Processes;

namespace Netcd.Client.V3.Tests;

/// <summary>Sessions, locks and elections, against any server. The client's time is virtual; no lease expires at the server.</summary>
public abstract class V3LockContract(SharedV3Server server) : V3ClientOnServer(server)
{
    private static readonly V3LockOptions Long = new() { Ttl = TimeSpan.FromSeconds(300) };

    private string Name => Prefix + "lock";

    [Fact]
    public async Task A_session_is_lost_before_its_lease_can_have_expired()
    {
        using var relay = new TcpRelay(Server.Port);
        using var log = new RecordingLog();
        var session = await Open(OptionsOf(relay.Url) with { Time = Clock, LoggerFactory = log }).OpenSessionAsync(Long.Ttl);
        await relay.CutAsync();

        Clock.Advance(TimeSpan.FromSeconds(269));
        Assert.False(session.Lost.IsCancellationRequested);
        Clock.Advance(TimeSpan.FromSeconds(1));

        Assert.True(session.Lost.IsCancellationRequested);
        Assert.False(session.IsAlive);
        await session.DisposeAsync();
        Assert.Equal(1, log.Count($"lease {session.Id:x} is lost: no member renewed it in time"));
    }

    [Fact]
    public async Task Each_contender_names_a_key_without_a_lease_once_and_keeps_waiting_for_it()
    {
        using var log = new RecordingLog();
        var client = Open(OptionsOf(Server.Url) with { LoggerFactory = log });
        var holder = await client.LockAsync(Name, Long, Deadline);
        await Client.PutAsync($"{Name}/schedule", "03:00");
        var warning = $"Warning 6309 The lock or election {Name} waits for the key {Name}/schedule,";

        var behindHolder = client.LockAsync(Name, Long, Deadline);
        await Poll.UntilAsync("the key ahead is named", () => log.Count(warning) == 1);
        await holder.DisposeAsync();
        var behindContender = client.CampaignAsync(Name, "second", Long, Deadline);
        await Poll.UntilAsync("the oldest key is named", () => log.Count(warning) == 2);

        Assert.False(behindHolder.IsCompleted);
        await Client.DeleteAsync($"{Name}/schedule");
        await (await behindHolder).DisposeAsync();
        await (await behindContender).DisposeAsync();
        Assert.Equal(2, log.Count("6309"));
    }

    [Fact]
    public async Task A_session_is_lost_when_the_machine_has_slept()
    {
        var client = Open(OptionsOf(Server.Url) with { Time = Clock });
        var (asked, observed) = (await client.OpenSessionAsync(Long.Ttl), await client.OpenSessionAsync(Long.Ttl));

        Clock.StepWallClock(Long.Ttl);

        Assert.False(asked.IsAlive);
        Clock.Advance(TimeSpan.FromSeconds(1));
        Assert.True(observed.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task A_session_outlives_its_TTL_and_its_endpoint_until_it_is_revoked_or_disposed()
    {
        var interval = Long.Ttl / 3;
        var pauses = new TimerCounter(Clock, interval);
        using var relay = new TcpRelay(Server.Port);
        var session = await Open(OptionsOf(relay.Url, Server.Url) with { Time = pauses }).OpenSessionAsync(Long.Ttl);
        await relay.CutAsync();
        await using (var disposed = await Client.OpenSessionAsync(Long.Ttl))
        {
            await Client.PutAsync(Name, "x", disposed.Id);
        }

        for (var renewals = 1; renewals <= 5; renewals++)
        {
            Clock.Advance(interval);
            await Poll.UntilAsync("the session waits for its next renewal", () => pauses.Count > renewals);
        }

        Assert.True(session.IsAlive);
        await Client.Leases.RevokeAsync(new() { ID = session.Id });
        Clock.Advance(interval);
        await UntilCanceledAsync(session.Lost);
        Assert.Null(await Client.GetAsync(Name));
    }

    [Fact]
    public async Task A_lock_passes_on_in_the_order_of_arrival_with_growing_tokens()
    {
        var first = await Client.LockAsync(Name, Long);
        using var impatient = new CancellationTokenSource();
        var canceled = Client.LockAsync(Name, Long, impatient.Token);
        await UntilContendersAsync(2);
        var second = Client.LockAsync(Name, Long, Deadline);
        await UntilContendersAsync(3);
        var third = Client.LockAsync(Name, Long, Deadline);
        await UntilContendersAsync(4);

        await impatient.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => canceled);
        await UntilContendersAsync(3);
        Assert.Null(await Client.TryLockAsync(Name, Long));
        Assert.Equal((3, false), (await CountContendersAsync(), second.IsCompleted));
        await first.DisposeAsync();
        Assert.Equal((false, true, false), (first.IsHeld, (await second).IsHeld, third.IsCompleted));
        await (await second).DisposeAsync();
        await (await third).DisposeAsync();

        Assert.True(first.FencingToken < (await second).FencingToken && (await second).FencingToken < (await third).FencingToken);
        await using var free = await Client.TryLockAsync(Name, Long);
        Assert.Equal($"{Name}/{free!.LeaseId:x}", free.Key.ToString());
    }

    [Fact]
    public async Task A_holder_that_is_cut_off_learns_it_first_and_is_fenced()
    {
        using var relay = new TcpRelay(Server.Port);
        var stale = await Open(OptionsOf(relay.Url) with { Time = Clock }).LockAsync(Name, Long);
        var next = Client.LockAsync(Name, Long, Deadline);
        await UntilContendersAsync(2);

        await relay.CutAsync();
        Clock.Advance(Long.Ttl * 0.9);
        Assert.Equal((true, false, false), (stale.Lost.IsCancellationRequested, stale.IsHeld, next.IsCompleted));
        await Client.Leases.RevokeAsync(new() { ID = stale.LeaseId }); // As its expiry would.
        await using var holder = await next;

        Assert.False((await Client.CommitAsync(new V3Transaction().If(stale.IsOwner))).Succeeded);
        Assert.True((await Client.CommitAsync(new V3Transaction().If(holder.IsOwner))).Succeeded);
        await stale.DisposeAsync();
    }

    [Fact]
    public async Task A_waiter_that_loses_its_session_throws_and_never_holds_the_lock()
    {
        using var relay = new TcpRelay(Server.Port);
        await using var holder = await Client.LockAsync(Name, Long);
        var revoked = Client.LockAsync(Name, Long, Deadline);
        await UntilContendersAsync(2);
        var lease = (await Client.ListAsync(V3KeyRange.Prefix(Name))).Entries.MaxBy(entry => entry.CreateRevision)!.LeaseId;
        var cutOff = Open(OptionsOf(relay.Url) with { Time = Clock }).CampaignAsync(Name, "x", Long, Deadline);
        await UntilContendersAsync(3);

        await Client.Leases.RevokeAsync(new() { ID = lease });
        await relay.CutAsync();
        Clock.Advance(Long.Ttl);

        Assert.True((await Assert.ThrowsAsync<SessionLostException>(() => revoked)).IsTransient);
        await Assert.ThrowsAsync<SessionLostException>(() => cutOff);
        Assert.True(holder.IsHeld);
    }

    [Fact]
    public async Task A_lost_response_does_not_queue_a_contender_twice()
    {
        var losses = 2;
        var client = Open(OptionsOf(Server.Url) with { Wrap = next => new InterceptingHandler(next, "Txn", () => losses-- > 0) });

        await using var held = await client.LockAsync(Name, Long, Deadline);

        var entry = Assert.Single((await Client.ListAsync(V3KeyRange.Prefix(Name))).Entries);
        Assert.Equal((1, held.FencingToken, -1), (entry.Version, entry.CreateRevision, losses));
    }

    [Fact]
    public async Task A_lock_survives_a_compaction_during_an_outage()
    {
        using var relay = new TcpRelay(Server.Port);
        var client = Open(OptionsOf(relay.Url));
        await using var first = await client.LockAsync(Name, Long);
        var second = client.LockAsync(Name, Long, Deadline);
        await UntilContendersAsync(2);

        await relay.CutAsync();
        await Client.DeleteAsync(first.Key);
        await Client.PutAsync(Prefix, "1");
        await Client.Keys.CompactAsync(new() { Revision = await Client.PutAsync(Prefix, "2") });
        relay.Restore();

        await using var holder = await second;
        await UntilCanceledAsync(first.Lost);
        Assert.True(holder.IsHeld);
    }

    [Fact]
    public async Task Observers_follow_an_election_whose_leader_loses_its_key()
    {
        await using var leaders = Client.ObserveLeaderAsync(Name, Deadline).GetAsyncEnumerator();
        Assert.Null(await NextAsync(leaders));
        await using var first = await Client.CampaignAsync(Name, "a", Long);
        var campaign = Client.CampaignAsync(Name, "b", Long, Deadline);
        await UntilContendersAsync(2);
        await first.ProclaimAsync("a2");
        Assert.Equal(new V3Leader(first.Key, "a", first.FencingToken), await NextAsync(leaders));
        Assert.Equal(new V3Leader(first.Key, "a2", first.FencingToken), await NextAsync(leaders));

        await Client.DeleteAsync(first.Key);

        await Assert.ThrowsAsync<SessionLostException>(() => first.ProclaimAsync("a3"));
        Assert.True(first.Lost.IsCancellationRequested);
        var second = await campaign;
        Assert.Equal(new V3Leader(second.Key, "b", second.FencingToken), await NextAsync(leaders));
        Assert.Equal(leaders.Current, await Client.GetLeaderAsync(Name));
        await second.DisposeAsync();
        Assert.Null(await NextAsync(leaders));
    }

    [Theory]
    [InlineData("lock", "")]
    [InlineData("elect", "go")]
    public async Task Go_contenders_share_the_queue(string command, string value)
    {
        using var listener = StartEtcdctl("elect", "--listen", Name);
        var first = await Client.CampaignAsync(Name, "first", Long);
        await Poll.UntilAsync("etcdctl sees our leader", () => listener.Output == $"{first.Key}\nfirst\n");
        using var go = StartEtcdctl(command == "lock" ? [command, "--ttl", "300", Name] : [command, Name, value]);
        await UntilContendersAsync(2);
        var last = Client.LockAsync(Name, Long, Deadline);
        await UntilContendersAsync(3);

        Assert.Empty(go.Output);
        await first.DisposeAsync();
        var leader = (await Client.GetLeaderAsync(Name))!;
        await Poll.UntilAsync("etcdctl wins", () => go.Output.StartsWith($"{leader.Key}\n", StringComparison.Ordinal));
        Assert.Equal((value, false), (leader.Value.ToString(), last.IsCompleted));
        go.Signal(PosixSignal.SIGTERM);

        await using var held = await last;
        Assert.True(first.FencingToken < leader.FencingToken && leader.FencingToken < held.FencingToken);
    }

    private ChildProcess StartEtcdctl(params string[] arguments) =>
        EtcdctlV3.Start(Server.Url, arguments, ServerProgram.Etcd35Tool("etcdctl"));

    private async Task<int> CountContendersAsync() => (await Client.ListAsync(V3KeyRange.Prefix(Name))).Entries.Count;

    private async Task UntilContendersAsync(int count) =>
        await Poll.UntilAsync($"{count} contend", async () => await CountContendersAsync() == count ? "" : null, () => "");

    /// <summary>Counts the timers of one duration that are started on a clock.</summary>
    private sealed class TimerCounter(TimeProvider clock, TimeSpan duration) : TimeProvider
    {
        private int _count;

        public int Count => Volatile.Read(ref _count);

        public override long TimestampFrequency => clock.TimestampFrequency;

        public override long GetTimestamp() => clock.GetTimestamp();

        public override DateTimeOffset GetUtcNow() => clock.GetUtcNow();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = clock.CreateTimer(callback, state, dueTime, period);
            Interlocked.Add(ref _count, dueTime == duration ? 1 : 0);
            return timer;
        }
    }
}
