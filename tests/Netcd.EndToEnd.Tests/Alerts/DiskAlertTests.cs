using Netcd.TestKit.Clusters;
using Netcd.TestKit.Disks;

namespace Netcd.EndToEnd.Tests.Alerts;

[Trait("Tier", "Release")]
public sealed class DiskAlertTests(ITestOutputHelper output) : AlertDrill(output)
{
    private const string Db = "member/snap/db";
    private const string Wal = "member/wal/0000000000000000-0000000000000000.wal";

    private static readonly ProcessClusterOptions SlowSyncs = Three with { FaultyCalls = DiskCalls.Syncs };

    private DiskFaults Faults => Member.DiskFaults!;

    [Fact]
    public async Task NetcdRefusesWrites()
    {
        Create(Three with { MountDisk = static _ => new MountedDisk(megabytes: 256), FaultyCalls = DiskCalls.Writes });
        await StartAsync();
        await FillWithOldDataAsync(freeBytes: 1 << 20);
        var stopWriter = Repeat(0.2, () => Member.TryPutAsync(LargeValue));
        await ConfirmWithDoctorAsync(@"\[-\]disk_space", "(?i)no space left", "100%");
        await stopWriter();
        await FixAsync(RunFixesAsync);

        Faults.Fail(DiskCalls.Writes, Db);
        Repeat(1, () => Members[1].TryPutAsync());
        await ConfirmWithDoctorAsync("db cannot be written", "could not update .*(?i:input/output error)");
        await FixAsync(Faults.Heal);
    }

    [Fact]
    public async Task NetcdDiskAlmostFull()
    {
        Create(Three with { MountDisk = static _ => new MountedDisk(megabytes: 256) });
        await StartAsync();
        await FillWithOldDataAsync(freeBytes: 20 << 20);
        await ConfirmWithDoctorAsync(@"9\d%", "member.before-rejoin-1");
        await FixAsync(RunFixesAsync);
    }

    [Fact]
    public async Task NetcdSlowDisk()
    {
        Create(SlowSyncs);
        await StartAsync();
        Faults.Delay(TimeSpan.FromSeconds(0.7), file: Wal);
        Repeat(0.5, () => Members[1].TryPutAsync());
        await ConfirmWithDoctorAsync("fsync_duration_seconds_sum");
        await FixAsync(MoveWalAsync);
    }

    [Fact]
    public async Task NetcdSlowDiskHandover()
    {
        Create(SlowSyncs);
        await StartAsync();
        await Cluster.MoveLeaderAsync(Member);
        Faults.Delay(TimeSpan.FromSeconds(2.5), file: Wal);
        Repeat(0.3, () => Members[1].TryPutAsync());
        await ConfirmWithDoctorAsync("disk is slow");
        await FixAsync(MoveWalAsync);
    }

    [Fact]
    public async Task NetcdDiskStalled()
    {
        Create(SlowSyncs);
        await StartAsync();
        await Cluster.MoveLeaderAsync(Members[1]);
        Faults.Delay(TimeSpan.FromMinutes(10));
        Repeat(1, () => Members[1].TryPutAsync());
        await ConfirmWithDoctorAsync("disk hangs", @"wal_wait_seconds \d\d");
        await FixAsync(Faults.Heal);
    }

    [Fact]
    public async Task NetcdSlowCommits()
    {
        Create(SlowSyncs);
        await StartAsync();
        Faults.Delay(TimeSpan.FromSeconds(1.2), file: Db);
        Repeat(1, () => Member.TryPutAsync());
        await ConfirmAsync("commit_duration_seconds_sum");
        await FixAsync(Faults.Heal);
    }

    private Task<string> FillWithOldDataAsync(int freeBytes) => RunAsync($"""
        cd "$DATA"; mkdir member.before-rejoin-1
        fallocate --length $(($(df --block-size=1 --output=avail . | tail -n 1) - {freeBytes})) member.before-rejoin-1/db
        """);

    private async Task MoveWalAsync()
    {
        await Member.StopAsync();
        Variables["WAL"] = $"{Cluster.Folder}/wal";
        await RunFixesOfAsync(nameof(NetcdSlowDisk));
        await Member.RestartWithAsync($"--wal-dir={Variables["WAL"]}");
    }
}
