using System.Text;
using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Server.Options;
using Netcd.Server.Repair;
using Netcd.TestKit.Files;
using static Netcd.Server.Tests.Repair.SingleMember;

namespace Netcd.Server.Tests.Repair;

/// <summary>A running member finds damage that no client has met.</summary>
public sealed class ScrubTests
{
    private const string Wal = "/data/member/wal";

    private readonly MemoryFileSystem _files = new();

    [Fact]
    public async Task Passes_beside_writes_compactions_and_snapshots_find_nothing()
    {
        await using var running = await RunningMember.StartAsync(_files, SingleMember.Options with { WalsMax = 1, SnapshotsMax = 1 });
        for (var pass = 0; pass < 3; pass++)
        {
            running.Member.Scrubber.Request();
            await running.TickUntilAsync(async () =>
            {
                for (var key = 0; key < 12; key++)
                {
                    await PutAsync(running, $"k{key}", new string('v', 200_000));
                }

                await CompactAsync(running);
                return !running.Member.Scrubber.Status.IsRunning;
            });

            Assert.True(running.Member.Scrubber.Status is { Damage: [], Failure: null, ReadBytes: > 0 }, running.Log.All);
        }
    }

    [Fact]
    public async Task A_flipped_value_is_reported_with_its_key_and_the_remedy()
    {
        await using var running = await StartFilledAsync();
        Flip(_files, Db, "<value 7>");

        var damage = Assert.Single((await ScrubAsync(running)).Damage);

        Assert.Equal((DamagedPart.Backend, Db), (damage.Part, damage.File));
        Assert.Equal(["k7"], damage.Keys.Select(Encoding.ASCII.GetString));
        Assert.True(running.Log.Has("This affects revision 9, with the key \"k7\"."), running.Log.All);
        Assert.Contains(
            "netcdctl restore --backup-url 's3://b/my prefix' --backup-key-file /key --initial-cluster default=http://a:1 --output-dir "
                + "/data/restored ; then start it with --data-dir /data/restored/default.",
            DamageAdvice.AtStart(
                damage,
                SingleMember.Options with
                {
                    AdvertisePeerUrls = ["http://a:1"],
                    Archive = new ArchiveOptions("s3://b/my prefix") { KeyFile = "/key" },
                },
                _files),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_lost_write_of_the_meta_page_is_found()
    {
        await using var running = await StartFilledAsync();
        var before = _files.ReadAll(Db)[..(2 * PageBytes)];
        await PutAsync(running, "last", "1");
        await PassAsync(running, seconds: 1);
        Write(_files, Db, offset: 0, before);

        Assert.InRange(Assert.Single((await ScrubAsync(running)).Damage).Offset ?? -1, 0, PageBytes);
    }

    /// <summary>At a start, the zeros would pass for a torn write.</summary>
    [Fact]
    public async Task A_lost_write_at_the_end_of_the_log_is_found()
    {
        await using var running = await StartFilledAsync();
        var segment = FileWith(_files, Wal, "<v2 new>");
        Zero(_files, segment, "<v2 new>");

        var damage = Assert.Single((await ScrubAsync(running)).Damage);

        Assert.Equal((DamagedPart.Wal, segment), (damage.Part, damage.File));
    }

    [Fact]
    public async Task A_flipped_record_type_is_found_although_no_checksum_covers_it()
    {
        await using var running = await StartFilledAsync();
        var segment = FileWith(_files, Wal, "<v2 new>");
        var second = sizeof(long) + _files.ReadAll(segment)[0];
        Write(_files, segment, second + sizeof(long) + 1, [33]); // The metadata has type 1.

        var damage = Assert.Single((await ScrubAsync(running)).Damage);

        Assert.Equal((segment, second), (damage.File, damage.Offset));
    }

    [Fact]
    public async Task Damage_in_an_older_segment_and_in_the_snapshot_is_found_in_one_pass()
    {
        await using var running = await StartFilledAsync();
        var segment = FileWith(_files, Wal, "<value 24>");
        Assert.NotEqual(FileWith(_files, Wal, "<v2 new>"), segment);
        Flip(_files, segment, "<value 24>");
        var snapshot = FileWith(_files, "/data/member/snap", "CurrentIndex");
        Flip(_files, snapshot, "CurrentIndex");

        Assert.Equal([snapshot, segment], (await ScrubAsync(running)).Damage.Select(static damage => damage.File));
    }

    [Fact]
    public async Task A_pass_runs_at_the_interval_and_its_end_survives_a_restart()
    {
        await using var running = await RunningMember.StartAsync(
            _files, SingleMember.Options with { ScrubInterval = TimeSpan.FromSeconds(24) });
        Assert.Null(running.Member.Scrubber.Status.LastEnd);

        await running.TickUntilAsync(() => Task.FromResult(running.Member.Scrubber.Status.LastEnd is not null));
        var first = running.Member.Scrubber.Status.LastEnd!.Value;
        await running.RestartAsync();
        var stored = running.Member.Scrubber.Status.LastEnd;
        await running.TickUntilAsync(() => Task.FromResult(running.Member.Scrubber.Status.LastEnd != stored));

        Assert.Equal(first.ToUnixTimeSeconds(), stored?.ToUnixTimeSeconds());
        Assert.True(running.Member.Scrubber.Status.LastEnd - stored >= TimeSpan.FromSeconds(24));
    }

    [Fact]
    public async Task A_scrub_that_fails_is_overdue_until_a_pass_ends()
    {
        await using var running = await StartFilledAsync();
        _files.FailReadAt(read: 1, DiskError.Other, keepFailing: false);

        Assert.NotNull((await ScrubAsync(running)).Failure);
        Assert.True(running.Member.Scrubber.IsOverdue);
        Assert.Null((await ScrubAsync(running)).Failure);
        Assert.False(running.Member.Scrubber.IsOverdue);
    }

    private static async Task<ScrubStatus> ScrubAsync(RunningMember running)
    {
        running.Member.Scrubber.Request();
        await running.TickUntilAsync(() => Task.FromResult(!running.Member.Scrubber.Status.IsRunning));
        return running.Member.Scrubber.Status;
    }

    private async Task<RunningMember> StartFilledAsync()
    {
        var running = await RunningMember.StartAsync(_files, SingleMember.Options);
        await FillAsync(running);
        Assert.Empty((await ScrubAsync(running)).Damage);
        return running;
    }
}
