using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Archiving;
using Netcd.Server.Tests.Backup.Agent;

namespace Netcd.Server.Tests.Backup;

public sealed class DailyReadingTests : IDisposable
{
    private const int Parts = 40;

    private readonly AgentWorld _world = new();
    private readonly ArchiveStore _archive;
    private readonly BaseName _newest;

    public DailyReadingTests()
    {
        _archive = ArchiveStore.Open(_world.Options.Archive, _world.Clock);
        _newest = Store(keptAs: null);
    }

    public void Dispose()
    {
        _archive.Dispose();
        _world.Dispose();
    }

    [Fact]
    public void A_member_that_restarts_often_finishes_one_paced_reading_a_day()
    {
        Assert.Equal(0, RunOnce(seconds: 100)); // The timeline is new.
        _world.Clock.Jump(TimeSpan.FromDays(1));

        // Each start lasts for 20 parts, and the next continues at the last record.
        Assert.Equal([0, 0, 1, 0, 0], Enumerable.Range(0, 5).Select(_ => RunOnce(seconds: 40)));

        _world.Clock.Jump(TimeSpan.FromHours(23));
        Assert.Equal(0, RunOnce(seconds: 100));
        _world.Clock.Jump(TimeSpan.FromHours(1));
        Assert.Equal(1, RunOnce(seconds: 100));
        Assert.Single(new BaseReadings(_archive).All);
    }

    [Fact]
    public void The_newest_base_and_the_kept_points_take_turns_and_damage_is_recorded()
    {
        var (one, two) = (Store("one"), Store("two"));
        _world.Objects[two.PartName(Parts - 1)][^1] ^= 1;

        Assert.Equal([_newest, one, _newest, two, _newest, one], Enumerable.Range(0, 6).Select(_ => ReadNextDay()));

        var readings = new BaseReadings(_archive);
        Assert.Equal((null, null), (readings.FindFault(_newest), readings.FindFault(one)));
        Assert.Contains("checksum does not match", readings.FindFault(two), StringComparison.Ordinal);
    }

    [Fact]
    public void Good_checksums_do_not_lift_a_failed_restore_but_a_good_restore_lifts_bad_checksums()
    {
        new BaseReadings(_archive).AddRestore(_newest, "The state differs.");
        ReadNextDay();
        Assert.Equal("The state differs.", new BaseReadings(_archive).FindFault(_newest));

        _world.Objects[_newest.PartName(0)][^1] ^= 1;
        ReadNextDay();
        new BaseReadings(_archive).AddRestore(_newest, fault: null);
        Assert.Null(new BaseReadings(_archive).FindFault(_newest));
    }

    [Fact]
    public void A_base_that_expires_during_its_reading_is_not_damaged()
    {
        _world.Clock.Jump(TimeSpan.FromDays(1));
        var reading = NewReading();
        reading.Step(_newest, _newest.TakenMs);
        _world.Objects.Clear();

        Assert.True(reading.Step(_newest, _newest.TakenMs));
        Assert.Empty(_world.Objects);
    }

    private BaseName Store(string? keptAs)
    {
        var name = new BaseName(new ChainName(Cluster: 1, History: 2, StartMs: 3), Index: 4, _archive.NowMs) { KeptAs = keptAs };
        var manifest = new BaseManifest(
            Point: default, new ChainHead(Last: default, Segments: 0, LogBytes: 0), V2Parts: 1, Parts, Bytes: 0, LeaseTtlSecondsMin: 0,
            StateHash: 0, HistoryStartMs: 0);
        Enumerable.Range(0, Parts).Select(name.PartName).ToList().ForEach(_archive.CreateNote);
        _archive.Objects.TryCreate(name.ManifestName, _archive.Seal(name.ManifestName, bytesHint: 0, manifest.Write));
        return name;
    }

    private DailyReading NewReading() => new(_archive, _world.Options.Archive, _world.Clock, _world.Log);

    private BaseName ReadNextDay()
    {
        _world.Clock.Jump(TimeSpan.FromDays(1));
        Assert.Equal(1, RunOnce(seconds: 100));
        return new BaseReadings(_archive).All[0].Base;
    }

    /// <summary>Runs a member for a time, and returns how many readings it has ended.</summary>
    private int RunOnce(int seconds)
    {
        var reading = NewReading();
        var ended = 0;
        for (var second = 0; second < seconds; second++)
        {
            ended += reading.IsDue && reading.Step(_newest, _newest.TakenMs) ? 1 : 0;
            _world.Clock.Advance(TimeSpan.FromSeconds(1));
        }

        return ended;
    }
}
