using Netcd.Server.Backup;
using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Tests.Backup.Agent;

/// <summary>The agent spares etcd, and loses no revision while the object store is down.</summary>
public sealed class AgentOutageTests : IDisposable
{
    private readonly AgentWorld _world = new();

    private FakeEtcd Etcd => _world.Etcd;

    public void Dispose() => _world.Dispose();

    [Theory]
    [InlineData(10, 1)]
    [InlineData(1_000_000, 2)]
    public async Task A_watch_catches_up_only_on_few_bytes(int valueBytes, int snapshots)
    {
        Write(5);
        await (await _world.StartAndCatchUpAsync()).StopAsync(kills: true);
        Enumerable.Range(0, 30).ToList().ForEach(_ => Etcd.Put("large", new string('x', valueBytes)));

        await (await _world.StartAndCatchUpAsync()).StopAsync(kills: false);

        Assert.Equal(Etcd.History.Revision, Assert.Single(Assert.Single(_world.ReadTimelines())).Last.Revision);
        Assert.Equal(snapshots, Etcd.Snapshots);
        Assert.InRange(Etcd.LargestCatchUp, 0, CatchUpCost.BytesMax);
    }

    [Fact]
    public async Task An_agent_that_was_paused_does_not_read_its_old_watch_again()
    {
        var agent = await _world.StartAndCatchUpAsync();

        _world.Clock.Jump(TimeSpan.FromSeconds(3));
        Write(3);
        await _world.CatchUpAsync(agent);
        await agent.StopAsync(kills: false);

        Assert.True(_world.Log.Has("the agent was held up"), _world.Log.All);
        Assert.Equal([1], _world.AssertExact());
    }

    [Fact]
    public async Task An_agent_that_starts_while_the_object_store_is_silent_follows_etcd_at_once()
    {
        Write(5);
        await (await _world.StartAndCatchUpAsync()).StopAsync(kills: false);
        var agent = _world.Start(checksFirst: true);
        agent.IsFrozen = true; // Its first blocking call is to the object store.
        Write(10);

        await _world.PassAsync(seconds: 3);
        Write(10);
        await _world.PassAsync(seconds: 1);
        Etcd.Compact(Etcd.History.Revision - 1);
        await _world.PassAsync(seconds: 12);

        Assert.True(_world.Log.Has("has not responded for 15 s"), _world.Log.All);
        agent.IsFrozen = false;
        await _world.CatchUpAsync(agent);
        await agent.StopAsync(kills: false);
        Assert.Equal([1], _world.AssertExact());
    }

    [Fact]
    public async Task A_start_with_a_slow_object_store_reports_no_outage()
    {
        await (await _world.StartAndCatchUpAsync()).StopAsync(kills: false);

        var agent = _world.Start(checksFirst: true);
        agent.IsFrozen = true;
        await _world.PassAsync(seconds: 10);
        agent.IsFrozen = false;
        await _world.CatchUpAsync(agent);
        await agent.StopAsync(kills: false);

        Assert.False(_world.Log.Has("has not responded") || _world.Log.Has("cannot be written"), _world.Log.All);
    }

    [Fact]
    public async Task A_cluster_that_was_rolled_back_to_etcd_3_4_is_backed_up()
    {
        Write(5);
        await (await _world.StartAndCatchUpAsync()).StopAsync(kills: false);
        await File.WriteAllTextAsync(Path.Combine(_world.PathOf("agent"), "agent-cluster-minor"), "5"); // As after a snapshot of 3.5.
        Etcd.Restore(revision: 3);
        Etcd.LacksAuthStatus = true;

        await (await _world.StartAndCatchUpAsync()).StopAsync(kills: false);

        Assert.Equal([1, 1], _world.AssertExact());
    }

    [Theory]
    [InlineData("member", 3)]
    [InlineData("agent", 3)]
    [InlineData("agent", 100)] // Too many for a watch.
    public async Task A_restart_during_an_outage_leaves_no_gap(string restarted, int missed)
    {
        Write(5);
        var agent = await _world.StartAndCatchUpAsync();
        _world.IsBucketDown = true;
        for (var round = 0; round < 3; round++)
        {
            Write(10);
            await _world.PassAsync(seconds: 15);
            Etcd.BreakConnections();
            await (restarted == "agent" ? agent.StopAsync(kills: true) : Task.CompletedTask);
            Write(missed);
            agent = restarted == "agent" ? _world.Start() : agent;
            await _world.PassAsync(seconds: 30);
            Write(10);
            await _world.PassAsync(seconds: 3);
            Etcd.Compact(Etcd.History.Revision - 1);
        }

        _world.IsBucketDown = false;
        await _world.CatchUpAsync(agent);
        await agent.StopAsync(kills: false);

        Assert.Equal([1], _world.AssertExact());
    }

    [Theory]
    [InlineData(0UL)]
    [InlineData(1000UL)] // Only the repeated revisions show it.
    public async Task A_restore_during_an_outage_does_not_continue_the_timeline(ulong laterEntries)
    {
        Write(10);
        var agent = await _world.StartAndCatchUpAsync();
        _world.IsBucketDown = true;
        Write(10);
        await _world.PassAsync(seconds: 15);

        Etcd.Restore(Etcd.History.Revision - 5);
        Etcd.RaftIndex += laterEntries;
        Enumerable.Range(0, 12).ToList().ForEach(number => Etcd.Put($"new{number}", "v"));
        await _world.PassAsync(seconds: 30);
        _world.IsBucketDown = false;
        await _world.CatchUpAsync(agent);
        await agent.StopAsync(kills: false);

        Assert.Equal([1, 1], _world.AssertExact());
    }

    [Fact]
    public async Task A_torn_queue_is_read_again_from_etcd()
    {
        var agent = await _world.StartAndCatchUpAsync();
        _world.IsBucketDown = true;
        Write(10);
        await _world.PassAsync(seconds: 15);
        await agent.StopAsync(kills: true);
        var file = Assert.Single(Directory.GetFiles(_world.PathOf("agent"), "agent-queue-0*"));
        await File.WriteAllBytesAsync(file, [.. (await File.ReadAllBytesAsync(file)).Select(static (one, at) => at < 300 ? one : (byte)0)]);
        _world.IsBucketDown = false;

        await (await _world.StartAndCatchUpAsync()).StopAsync(kills: false);

        Assert.Equal([1], _world.AssertExact());
    }

    [Fact]
    public async Task Waiting_agents_leave_no_pile_in_a_bucket_that_refuses_deletions()
    {
        _world.RefusesDeletions = true;
        var first = await _world.StartAndCatchUpAsync("first");
        var second = _world.Start("second");
        await _world.PassAsync(seconds: 300);
        Assert.Equal(3, _world.Objects.Keys.Count(static name => name.StartsWith("agents/", StringComparison.Ordinal)));

        await first.StopAsync(kills: true);
        Write(3);
        await _world.UntilAsync("the second takes over", () => second.Status.Problem is null, seconds: 110);
        await second.StopAsync(kills: false);

        Assert.Equal([1], _world.AssertExact());
    }

    [Fact]
    public async Task A_segment_that_a_deposed_agent_uploads_late_does_not_become_the_end_of_an_idle_backup()
    {
        var first = await _world.StartAndCatchUpAsync("first");
        Write(1);
        await _world.CatchUpAsync(first);
        await first.StopAsync(kills: true);
        var late = _world.Objects.Last(static stored => stored.Key.StartsWith("log/", StringComparison.Ordinal));
        _world.Objects.Remove(late.Key);
        Etcd.Restore(Etcd.History.Revision - 1);
        Etcd.RaftIndex += 1000;
        var second = await _world.StartAndCatchUpAsync("second");

        _world.Objects.Add(late.Key, late.Value);

        Assert.Equal(Etcd.History.Revision, _world.Restore(new PointInTime(), static store => store.CurrentRevision));
        await second.StopAsync(kills: true);
    }

    private void Write(int count)
    {
        for (var i = 0; i < count; i++)
        {
            Etcd.Put($"key{i % 7}", $"value {Etcd.History.Revision}");
        }
    }
}
