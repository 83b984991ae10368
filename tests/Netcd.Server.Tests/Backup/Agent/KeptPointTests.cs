using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Keeping;
using Netcd.Server.Options;

namespace Netcd.Server.Tests.Backup.Agent;

/// <summary>The points of <c>--backup-keep</c>. A member keeps them with the same code.</summary>
public sealed class KeptPointTests : IDisposable
{
    private readonly AgentWorld _world = new();

    public KeptPointTests()
    {
        File.WriteAllText(_world.PathOf("key"), new string('a', 64));
        Configure(options => options with
        {
            KeyFile = _world.PathOf("key"),
            Retention = TimeSpan.FromHours(1),
            Keep = new KeepRule(Daily: 2, Weekly: 0, Monthly: 1),
        });
    }

    public void Dispose() => _world.Dispose();

    [Fact]
    public async Task Points_outlive_the_retention_need_no_other_object_and_stay_whole_in_an_immutable_bucket()
    {
        await RunDaysAsync(count: 4);
        Assert.Equal([2, 4, 5], RestoreAll());
        Assert.True(_world.ReadTimelines()[0][0].First.Revision > 2);

        _world.RefusesDeletions = true;
        await RunDaysAsync(count: 1);
        Assert.Equal([2, 4, 5, 6], RestoreAll());

        _world.RefusesDeletions = false;
        await RunDaysAsync(count: 1);
        _world.Objects.Keys.Where(static name => !name.StartsWith("kept/", StringComparison.Ordinal)).ToList()
            .ForEach(name => _world.Objects.Remove(name));
        Assert.Equal([2, 6, 7], RestoreAll());
        Assert.Equal(3, _world.Objects.Keys.Select(BaseName.Parse).Distinct().Count());
        Assert.DoesNotContain(_world.Objects.Values, ObjectSeal.IsClear);
    }

    [Fact]
    public async Task Of_two_commands_that_have_both_found_a_name_free_only_one_keeps_a_point()
    {
        await (await _world.StartAndCatchUpAsync()).StopAsync(kills: false);
        var span = _world.ReadTimelines()[0][0];
        _world.Read(Keep);
        var objects = _world.Objects.Keys.ToList();
        _world.Clock.Jump(TimeSpan.FromSeconds(1));

        Assert.Contains("Another command", Assert.Throws<ArchiveException>(() => _world.Read(Keep)).Message, StringComparison.Ordinal);

        Assert.Equal(objects, _world.Objects.Keys);

        BaseName Keep(ArchiveStore archive)
        {
            using var replay = ArchiveReplay.Open(archive, span, new PointInTime(), _world.PathOf("scratch"), static _ => { });
            return new KeptPoints(archive).Add("name", span, replay);
        }
    }

    [Fact]
    public async Task Without_the_flag_no_point_is_added_or_deleted()
    {
        await RunDaysAsync(count: 2);
        Configure(static options => options with { Keep = default });

        await RunDaysAsync(count: 3);

        Assert.Equal([2, 3], RestoreAll());
    }

    [Fact]
    public async Task A_new_day_has_the_writes_of_the_day_before_even_if_the_cluster_is_idle()
    {
        Configure(static options => options with { Retention = TimeSpan.FromDays(7) });
        _world.Clock.Jump(TimeSpan.FromHours(12) - TimeSpan.FromMinutes(1));
        var agent = await _world.StartAndCatchUpAsync();
        _world.Etcd.Put("key", "late");

        await _world.PassAsync(seconds: 70);
        await agent.StopAsync(kills: false);

        Assert.Equal([1, 2], RestoreAll());
    }

    [Fact]
    public async Task A_point_that_cannot_be_copied_is_reported_and_displaces_none()
    {
        Configure(static options => options with { Keep = new KeepRule(Daily: 1, Weekly: 0, Monthly: 0) });
        await RunDaysAsync(count: 1);
        _world.RefusedFolder = "kept/bases/";
        var agent = await _world.StartAndCatchUpAsync();

        await _world.UntilAsync(
            "the heartbeat has the failure", () => ReadFailure()?.Contains("--backup-keep", StringComparison.Ordinal) == true);
        Assert.Equal([2], RestoreAll());

        _world.RefusedFolder = null;
        await _world.UntilAsync("the failure has ended", () => ReadFailure() == "", seconds: 400);
        await agent.StopAsync(kills: false);
        Assert.Equal([3], RestoreAll());

        string? ReadFailure() => _world.Read(archive => Heartbeat.Read(archive, _world.ReadTimelines()[0][^1]))?.Failure;
    }

    private void Configure(Func<ArchiveOptions, ArchiveOptions> change) =>
        _world.Options = _world.Options with { Archive = change(_world.Options.Archive) };

    /// <summary>Each day has one revision, which the agent has saved before the day begins.</summary>
    private async Task RunDaysAsync(int count)
    {
        for (var day = 0; day < count; day++)
        {
            if (_world.Objects.Count == 0)
            {
                _world.Etcd.Put("key", "first");
            }

            var agent = await _world.StartAndCatchUpAsync();
            await _world.PassAsync(seconds: _world.RefusesDeletions ? 130 : 5); // Each failed retention delays the next job.
            _world.Etcd.Put("key", $"{_world.Clock.GetUtcNow():O}");
            await _world.CatchUpAsync(agent);
            await agent.StopAsync(kills: false);
            _world.Clock.Jump(TimeSpan.FromDays(1));
        }
    }

    /// <summary>Compares each point with etcd, and returns their revisions.</summary>
    private List<long> RestoreAll() => _world.Read(archive => archive.ListKept().Select(name =>
    {
        var span = ArchiveSpan.ReadKept(archive, name);
        ArchiveReplay.Verify(archive, span, _world.PathOf(""), static _ => { });
        using var replay = ArchiveReplay.Open(archive, span, new PointInTime(), _world.PathOf(""), static _ => { });
        Assert.Equal(_world.Etcd.History.Describe(span.Last.Revision), AgentWorld.Describe(replay.V3Store));
        return replay.Point.Revision;
    }).ToList());
}
