using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Reading;
using Netcd.Wire;

namespace Netcd.Server.Tests.Backup.Agent;

/// <summary>The backup passes no state off as another, and shows when it cannot be relied on.</summary>
public sealed class AgentTrustTests : IDisposable
{
    private readonly AgentWorld _world = new();

    private FakeEtcd Etcd => _world.Etcd;

    public void Dispose() => _world.Dispose();

    [Fact]
    public async Task An_idle_backup_vouches_for_all_but_the_last_minute_and_a_dead_one_for_nothing_later()
    {
        Etcd.Put("key", "old");
        var agent = await _world.StartAndCatchUpAsync();
        for (var round = 0; round < 12; round++)
        {
            await _world.PassAsync(seconds: 17);
            Find(_world.Clock.GetUtcNow().AddMinutes(-1) is var time && time > First() ? time : First());
        }

        await agent.StopAsync(kills: true);
        Etcd.Put("key", "missed");
        await _world.PassAsync(seconds: 5);

        var refusal = Assert.Throws<ArchiveException>(() => Find(_world.Clock.GetUtcNow())).Message;
        Assert.Equal(2, Find(DateTimeOffset.Parse(refusal.Split("--at ")[1].Split(". ")[0], provider: null)).Last.Revision);
        Assert.Single(_world.Objects.Keys, static name => name.StartsWith("heartbeats/", StringComparison.Ordinal));

        DateTimeOffset First() => _world.ReadTimelines()[0][0].First.Time;

        ArchiveSpan Find(DateTimeOffset time) => _world.Read(archive =>
            new PastReader(new(archive), new TimelineChoice.TheOnlyOne(Own: null), scratch: "")
                .FindSpan(new() { Time = time }, cluster: null));
    }

    [Fact]
    public async Task A_list_of_changes_is_not_empty_for_a_change_just_after_the_end_of_the_backup()
    {
        await _world.StartAndCatchUpAsync();
        var since = _world.Clock.GetUtcNow().AddSeconds(5);
        await _world.UntilAsync("a heartbeat", () => _world.Read(archive => ReaderOf(archive).Coverage.End.Time) > since);
        Etcd.Put("key", "new");

        var refusal = Assert.Throws<ArchiveException>(() => _world.Read(archive =>
            ReaderOf(archive).ListChanges(new(new byte[1], End: new byte[1]), v2Key: null, (since, null), static _ => true)));

        Assert.Contains("lacks the changes after", refusal.Message, StringComparison.Ordinal);

        PastReader ReaderOf(ArchiveStore archive) => new(new(archive), new TimelineChoice.TheOnlyOne(Own: null), _world.PathOf("scratch"));
    }

    [Fact]
    public async Task The_agent_stays_with_its_cluster_and_returns_to_it_after_a_long_absence()
    {
        var stranger = new FakeEtcd(_world.Clock) { Cluster = 0xc2, Endpoint = "http://stranger:2379", IsDown = true };
        _world.OtherMembers.Add(stranger);
        var agent = await _world.StartAndCatchUpAsync();
        var own = _world.ReadTimelines()[0][0].Chain.TimelineId;
        (stranger.IsDown, Etcd.IsDown) = (false, true);
        await _world.PassAsync(seconds: 50);
        Assert.Single(_world.ReadTimelines());

        await _world.CatchUpAsync(agent);
        await _world.PassAsync(seconds: 5);
        Assert.Equal([own], agent.Status.Archive.LeftBehind);

        Etcd.IsDown = false;
        Etcd.Put("key", "later");
        await _world.PassAsync(seconds: 45);
        await agent.StopAsync(kills: false);

        Assert.Equal([2, 1], _world.ReadTimelines().Select(static timeline => timeline[^1].Last.Revision));
        Assert.Empty(agent.Status.Archive.LeftBehind);
    }

    [Fact]
    public async Task A_first_start_with_the_endpoints_of_two_clusters_backs_up_neither()
    {
        _world.OtherMembers.Add(new FakeEtcd(_world.Clock) { Cluster = 0xc2 });
        var agent = _world.Start();
        await _world.PassAsync(seconds: 5);
        await agent.StopAsync(kills: false);

        Assert.Contains("several clusters: c1 and c2", agent.Status.Problem, StringComparison.Ordinal);
        Assert.Empty(_world.Objects);
    }

    [Theory]
    [InlineData(true, false, 1, 1)] // One member is damaged.
    [InlineData(true, true, 0, 2)] // The cluster was restored from a copy of its directories.
    [InlineData(false, false, 1, 2)] // Nobody can tell.
    public async Task A_changed_value_just_after_a_compaction_is_reported_unless_a_second_member_has_it_too(
        bool hasSecond, bool differsToo, int differences, int timelines)
    {
        var second = new FakeEtcd(_world.Clock) { Endpoint = "http://second:2379" };
        _world.OtherMembers.AddRange(hasSecond ? [second] : []);
        Array.ForEach([Etcd, second], static member => member.Put("key", "right"));
        var agent = await _world.StartAndCatchUpAsync();

        foreach (var member in differsToo ? new[] { Etcd, second } : [Etcd])
        {
            member.Restore(revision: 1);
            member.RaftIndex += 1000;
            member.Put("key", "wrong");
        }

        await agent.StopAsync(kills: true);
        Array.ForEach([Etcd, second], static member => member.Compact(revision: 2));
        agent = await _world.StartAndCatchUpAsync();
        await agent.StopAsync(kills: false);

        Assert.Equal((differences, timelines), (agent.Status.Differences, _world.ReadTimelines().Count));
    }

    [Fact]
    public async Task A_change_of_users_is_saved_soon_and_many_changes_get_few_snapshots()
    {
        var agent = await _world.StartAndCatchUpAsync();
        Etcd.ChangeUsers(
            new(EntryKind.UserAdd) { User = "root", HashedPassword = "b2xk" },
            new(EntryKind.UserGrantRole) { User = "root", Role = "root" });
        await _world.PassAsync(seconds: 25);
        Etcd.ChangeUsers(new Mvcc.Auth.V3AuthChange(EntryKind.AuthEnable));
        await _world.PassAsync(seconds: 25);
        Assert.True(_world.Restore(new PointInTime(), static store => store.Auth.IsEnabled));

        for (var number = 0; number < 60; number++)
        {
            Etcd.ChangeUsers(new Mvcc.Auth.V3AuthChange(EntryKind.RoleAdd) { Role = $"role{number}" });
            await _world.PassAsync(seconds: 5);
        }

        await _world.PassAsync(seconds: 320);
        await agent.StopAsync(kills: false);

        Assert.Equal(60, _world.Restore(new PointInTime(), static store => store.Auth.Roles.Count));
        Assert.InRange(Etcd.Snapshots, 4, 9);
    }

    [Fact]
    public async Task A_snapshot_that_fails_shows_in_the_status_and_the_heartbeat_until_one_succeeds()
    {
        _world.Options = _world.Options with { SnapshotInterval = TimeSpan.FromSeconds(20) };
        var agent = await _world.StartAndCatchUpAsync();
        Etcd.BreaksSnapshots = true;
        await _world.PassAsync(seconds: 70);

        Assert.Equal((null, "the stream was reset"), (agent.Status.Problem, agent.Status.Archive.SnapshotFailure));
        Assert.Equal("the stream was reset", _world.Read(archive => Heartbeat.Read(archive, _world.ReadTimelines()[0][0]))?.Failure);

        Etcd.BreaksSnapshots = false;
        await _world.UntilAsync("a snapshot succeeds", () => agent.Status.Archive.SnapshotFailure is null);
        await agent.StopAsync(kills: false);
    }

    [Fact]
    public async Task The_pause_before_the_next_snapshot_does_not_hide_why_the_last_has_failed()
    {
        Etcd.BreaksSnapshots = true;
        var agent = _world.Start();
        await _world.UntilAsync("it waits", () => agent.Status.Problem?.Contains("to spare etcd", StringComparison.Ordinal) == true);

        Assert.StartsWith("the stream was reset. Now ", agent.Status.Problem, StringComparison.Ordinal);
        await agent.StopAsync(kills: true);
    }

    [Fact]
    public async Task The_agent_verifies_a_restore_at_once_and_replaces_a_base_that_fails_a_later_verification()
    {
        _world.Options = _world.Options with { VerificationInterval = TimeSpan.FromMinutes(2) };
        Etcd.Put("key", "value");
        var agent = await _world.StartAndCatchUpAsync();
        Assert.Equal((true, false), Read() is var first ? (first.IsByAgent, first.HasFailed) : default);

        _world.Objects[_world.Read(static archive => archive.ListBases()[^1]).PartName(1)][50] ^= 1;
        Etcd.Put("key", "later");
        await _world.PassAsync(seconds: 135);

        Assert.Contains("parts/", Read().Fault, StringComparison.Ordinal);
        Assert.True(Assert.Single(agent.Status.Archive.Verifications ?? [Read()]).HasFailed);
        Assert.Equal(Etcd.History.Describe(Etcd.History.Revision), _world.Restore(new PointInTime(), AgentWorld.Describe));
        Assert.Equal(3, Etcd.Snapshots);
        await agent.StopAsync(kills: false);

        Verification Read() =>
            Assert.Single(_world.Read(archive => Verification.Read(archive, _world.ReadTimelines()[0][0].Chain.TimelineId)));
    }
}
