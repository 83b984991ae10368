using System.Runtime.CompilerServices;
using System.Text;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Disks;

namespace Netcd.EndToEnd.Tests.Alerts;

[Trait("Tier", "Release")]
public sealed class BackupAlertTests(ITestOutputHelper output) : AlertDrill(output)
{
    private readonly MountedDisk _store = new(megabytes: 64);

    private string SharedBackup => $"--backup-url={Cluster.Folder}/backup";

    [Fact]
    public async Task NetcdBackupBehind()
    {
        await StartAndFillStoreAsync();
        Repeat(1, () => Member.TryPutAsync());
        await ConfirmWithDoctorAsync(@"lag_seconds \d\d", "(?i)no space left");
        await FixAsync(_store.Free, RunFixesAsync);
    }

    [Fact]
    public async Task NetcdBackupGap()
    {
        Create(SmallHeaps);
        await StartAndFillStoreAsync();
        for (var puts = 0; puts < 150; puts++)
        {
            await Member.TryPutAsync(LargeValue);
        }

        _store.Free();
        await ConfirmAsync("lacks the moments between");
        await FixAsync(RunFixesAsync);
    }

    /// <summary>A value changes in the file of a stopped etcd, which has no checksums.</summary>
    [Fact]
    public async Task NetcdBackupDiffers()
    {
        await using var etcd = await ProcessCluster.StartAsync(Backup.AgentSite.Etcds(TestServers.Etcd, members: 1));
        using var site = new Backup.AgentSite(etcd);
        await site.EtcdctlAsync("put", "old", "first value");
        await site.EtcdctlAsync("put", "new", "value");
        await site.EtcdctlAsync("compaction", "3");
        site.Start("--snapshot-interval=5s");
        await site.CatchUpAsync();
        (AgentPort, Variables["AGENT"]) = (site.Port, $"http://127.0.0.1:{site.Port}");
        await StartAsync();

        await etcd.Members[0].StopAsync();
        var db = $"{etcd.Members[0].Options.DataDir}/member/snap/db";
        var content = await File.ReadAllTextAsync(db, Encoding.Latin1);
        await File.WriteAllTextAsync(db, content.Replace("first value", "other value", StringComparison.Ordinal), Encoding.Latin1);
        etcd.Members[0].Launch();
        await ConfirmAsync("differences_total 1", Members[2].Options.ClientUrl);
        await FixAsync(site.CatchUpAsync);
        await site.NetcdctlAsync("archive", "dismiss", "--history", (await site.NetcdctlAsync("archive", "list")).Split(' ')[1]);
        await site.AssertRestoresAsync(await site.MarkAsync());
    }

    /// <summary>The agent's disk has room for the writes, and none for a snapshot.</summary>
    [Fact]
    public async Task NetcdBackupSnapshotFailed()
    {
        await using var etcd = await ProcessCluster.StartAsync(Backup.AgentSite.Etcds(TestServers.Etcd, members: 1));
        using var disk = new MountedDisk(megabytes: 400);
        using var site = new Backup.AgentSite(etcd) { DataDir = disk.Child("agent") };
        site.Start("--snapshot-interval=5s");
        await site.CatchUpAsync();
        (AgentPort, Variables["BACKUP"]) = (site.Port, site.Backup);
        await StartAsync();

        var sparePath = disk.Child("spare");
        await File.WriteAllBytesAsync(sparePath, new byte[new DriveInfo(site.DataDir).AvailableFreeSpace - (290L << 20)]);
        for (var puts = 0; puts < 20; puts++)
        {
            await etcd.Members[0].PutV3Async("large", new string('x', 1_000_000));
        }

        await site.UntilAsync("the status shows it", async () =>
            await Record.ExceptionAsync(() => site.NetcdctlAsync("archive", "status")) is { } red && red.Message.Contains("MiB free"));
        await ConfirmAsync("snapshot or base has failed: .* MiB free");
        await FixAsync(() => File.Delete(sparePath));
    }

    [Fact]
    public async Task NetcdBackupUnverified()
    {
        var backup = Variables["BACKUP"] = $"{Cluster.Folder}/backup";
        await StartAsync([SharedBackup]);
        await Cluster.MoveLeaderAsync(Member);
        await Member.WaitForMetricAsync("netcd_backup_last_write_age_seconds");
        var part = Directory.GetFiles($"{backup}/parts", "*", SearchOption.AllDirectories)[0];
        var intact = await File.ReadAllBytesAsync(part);
        await File.WriteAllBytesAsync(part, intact[1..]);
        await RunAsync("netcdctl archive verify --backup-url \"$BACKUP\"", mustSucceed: false);

        await ConfirmAsync("last verification has failed");
        await FixAsync(() => File.WriteAllBytesAsync(part, intact), () => RunAsync("netcdctl archive verify --backup-url \"$BACKUP\""));
    }

    /// <summary>The only member that has the key is down.</summary>
    [Fact]
    public async Task NetcdBackupWithoutWriter()
    {
        await File.WriteAllTextAsync($"{Cluster.Folder}/key", new string('a', 64));
        var key = $"--backup-key-file={Cluster.Folder}/key";
        var writer = Members[2].AddFlags(key);
        await StartAsync([SharedBackup]);
        await Cluster.MoveLeaderAsync(Member);
        await writer.WaitForMetricAsync("netcd_backup_is_writer");
        await writer.StopAsync();
        await ConfirmWithDoctorAsync("netcd_backup_is_writer 0", "has_leader 1");
        await FixAsync(() => Members.Reverse().RestartWithAsync(SharedBackup, key));
    }

    /// <summary>Its endpoint is a member, and no S3 server.</summary>
    [Fact]
    public async Task NetcdBackupUnreachable()
    {
        Member.Options = Member.Options with { Environment = Backup.SeaweedFs.VariablesFor(Members[1].Options.ClientUrl) };
        await StartWithOwnBackupAsync("s3://backup");
        await ConfirmWithDoctorAsync("cannot use its --backup-url");
        await FixAsync(() => Member.RestartWithAsync(SharedBackup, "--avoid-leadership"));
    }

    [Fact]
    public async Task NetcdBackupApart()
    {
        await StartWithOwnBackupAsync($"{Cluster.Folder}/own");
        await ConfirmWithDoctorAsync("is_apart 1");
        await FixAsync(() => Member.RestartWithAsync(SharedBackup, "--avoid-leadership"));
    }

    /// <summary>All members boot with empty disks, and with the new token that they need for that.</summary>
    [Fact]
    public async Task NetcdHistoryLeftBehind()
    {
        Variables["BACKUP"] = $"{Cluster.Folder}/backup";
        await StartAsync([SharedBackup]);
        await Cluster.MoveLeaderAsync(Member);
        await Member.WaitForMetricAsync("netcd_backup_last_write_age_seconds");
        Variables["HISTORY"] = Directory.GetDirectories($"{Cluster.Folder}/backup/writers")[0][^8..];
        await Task.WhenAll(Members.Select(static member => member.KillAsync()));
        foreach (var member in Members)
        {
            member.Wipe();
            member.AddFlags("--initial-cluster-token=afresh").Launch();
        }

        await Cluster.WaitUntilHealthyAsync();
        await Cluster.MoveLeaderAsync(Member);
        await Member.WaitForMetricAsync("netcd_backup_histories_left_behind");
        await ConfirmWithDoctorAsync(Variables["HISTORY"]);
        await FixAsync(RunFixesAsync);
    }

    public override async ValueTask DisposeAsync()
    {
        using (_store)
        {
            await base.DisposeAsync();
        }
    }

    private async Task StartAndFillStoreAsync([CallerMemberName] string alert = "")
    {
        Variables["BACKUP"] = _store.Child("backup");
        await StartAsync([$"--backup-url={_store.Child("backup")}"], alert);
        await Cluster.MoveLeaderAsync(Member);
        await Member.WaitForMetricAsync("netcd_backup_last_write_age_seconds");
        _store.Fill();
    }

    /// <summary>The first member follows, and has another URL than the others.</summary>
    private Task StartWithOwnBackupAsync(string url, [CallerMemberName] string alert = "")
    {
        Member.AddFlags($"--backup-url={url}", "--avoid-leadership");
        Members[1].AddFlags(SharedBackup);
        Members[2].AddFlags(SharedBackup);
        return StartAsync(alert: alert);
    }
}
