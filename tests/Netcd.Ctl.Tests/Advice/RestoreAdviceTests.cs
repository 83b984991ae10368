using System.Buffers;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Ctl.Tests.Diagnosis;
using Netcd.Disk;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Raft.Log;
using Netcd.Store.V2;
using Netcd.TestKit.Files;
using Netcd.TestKit.Fixtures;
using Netcd.TestKit.Processes;
using static Netcd.Ctl.Tests.Advice.AdvisedCluster;

namespace Netcd.Ctl.Tests.Advice;

/// <summary>Follows the advice for the files of a member without peers.</summary>
[Trait("Tier", "Integration")]
public abstract class RestoreAdviceTests(AdviceSetup setup) : IDisposable
{
    private readonly AdvisedCluster _cluster = new(setup);

    private string Data => _cluster.DataOf("n1");

    private string Db => _cluster.DbOf("n1");

    public void Dispose()
    {
        _cluster.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task Each_damage_that_asks_for_a_backup_is_cured_by_one()
    {
        await _cluster.BootstrapAsync(["n1"]);
        await _cluster.StoreAsync();
        await _cluster.AwaitBackupAsync();
        _cluster.Kill("n1");
        var intact = await _cluster.CopyAsync(Data);
        var backup = await _cluster.CopyAsync(_cluster.Backup);
        (Action Damage, string Advice)[] rows =
        [
            (() => FileText.Flip(Db, "<last>"), "Without a sound peer, run \"netcdctl recover\""),
            (() => File.WriteAllBytes(Db, new byte[8192]), "not a whole etcd 3 backend.*Run \"netcdctl recover\" or"),
            (() => PutDbOfEtcdWithout("consistent_index"), "no consistent index.*Run \"netcdctl recover\""),
            (() => PutDbOfEtcdWithout("key"), "lost the bucket.*Run \"netcdctl recover\" or"),
            (() => FileText.Flip(_cluster.SegmentOf("n1"), "<first>"), "The file was not changed. Run \"netcdctl recover\""),
            (() => _cluster.MoveAway(_cluster.WalOf("n1")), "holds no log.*or run \"netcdctl recover\""),
            (() => SaveSnapshot("{\"Root\":7}"), "is not a v2 store.*Run \"netcdctl recover\""),
            (() => SaveSnapshot(StoreWithMember("x")), "not a member ID. Run \"netcdctl recover\""),
            (CommitBeyondLog, "but index 1000 was committed.*Run \"netcdctl recover\""),
        ];
        foreach (var (damage, advice) in rows)
        {
            await ResetAsync(intact);
            damage();
            await _cluster.ProvokeAsync("n1", advice);
            var recover = $"recover --backup-url {backup} {Data}";
            var plan = (await _cluster.RunAsync("n1", recover)).Output;
            if (plan.Contains("run this command again with --from backup", StringComparison.Ordinal))
            {
                plan = await _cluster.SucceedAsync("n1", $"{recover} --from backup");
            }

            Read(plan, "The chosen copy is");
            await RecoverySteps.FollowAsync(_cluster, plan, ["n1"]);
            await _cluster.AssertStoredAsync("n1");
        }

        await ResetAsync(intact);
        FileText.Flip(Db, "<last>");
        var printed = await _cluster.ProvokeAsync("n1", @"run: netcdctl (restore .*) ; then start it with (\S+) (\S+)\. ");
        await _cluster.SucceedAsync("n1", printed[0]);
        _cluster.Set("n1", $"{printed[1]}={printed[2]}");
        _cluster.Start("n1");
        await _cluster.AssertStoredAsync("n1");
    }

    [Fact]
    public async Task Without_a_backup_a_salvage_saves_what_is_intact()
    {
        await _cluster.BootstrapAsync(["n1"], "--backup-url=");
        await _cluster.StoreAsync();
        _cluster.Kill("n1");
        var intact = await _cluster.CopyAsync(Data);
        var repair = $"repair --data-dir {Data}";

        FileText.Flip(Db, "<last>");
        var command = (await _cluster.ProvokeAsync("n1", "no --backup-url. To save what is sound, stop it and run: netcdctl (.*)"))[0];
        Read((await _cluster.RunAsync("n1", $"verify --data-dir {Data}")).Output, $"or save what is intact: netcdctl {command}");
        await SalvageAsync(command);

        await ResetAsync(intact);
        FileText.Flip(Db, "<last>");
        await SalvageAsync($"{repair} {Read(await _cluster.SucceedAsync("n1", repair), @"For other damage, add (\S+)\.")[0]}");

        await ResetAsync(intact);
        FileText.Flip(_cluster.SegmentOf("n1"), "<first>");
        Read((await _cluster.RunAsync("n1", $"verify --data-dir {Data}")).Output, "\"netcdctl repair --salvage\" saves what is intact");
        await SalvageAsync($"{repair} {Read((await _cluster.RunAsync("n1", repair)).Errors, @"To save what is intact, add (\S+)\.")[0]}");
    }

    [Fact]
    public async Task A_member_whose_peer_is_lost_is_salvaged_or_restored_from_its_db()
    {
        await _cluster.BootstrapAsync(["n1", "n2"]);
        await _cluster.StoreAsync();
        _cluster.KillAll();
        var intact = await _cluster.CopyAsync(Data);
        var salvage = $"repair --salvage --data-dir {Data}";

        FileText.Flip(_cluster.SegmentOf("n1"), "<first>");
        var flag = Read((await _cluster.RunAsync("n1", salvage)).Errors, @"lost for good, add (\S+)\.")[0];
        var start = Read(await _cluster.SucceedAsync("n1", $"{salvage} {flag}"), @"ready to start with (\S+)\.")[0];
        await _cluster.StartWithAsync("n1", start);
        await _cluster.AssertStoredAsync("n1");
        _cluster.Set("n1", start);

        await ResetAsync(intact);
        await File.WriteAllBytesAsync(_cluster.SegmentOf("n1"), Encoding.ASCII.GetBytes(new string('x', 4096)));
        var restore = Read((await _cluster.RunAsync("n1", salvage)).Errors, @"ETCDCTL_API=(\d) netcdctl (.*) NEW");
        await _cluster.SucceedAsync("n1", $"{restore[1]} {_cluster.PathOf("new")}", api: restore[0]);
        _cluster.StartOn(_cluster.PathOf("new"));
        await _cluster.AssertStoredAsync("n1");
    }

    [Fact]
    public async Task A_copy_of_db_is_restored_and_not_put_beside_another_log()
    {
        await _cluster.BootstrapAsync(["n1"]);
        await _cluster.AssertKeysAndUsersAsync("n1");
        _cluster.Kill("n1");
        var older = await _cluster.CopyAsync(Data);
        _cluster.Start("n1");
        await _cluster.StoreAsync();
        _cluster.Kill("n1");
        var newer = await _cluster.CopyAsync(Data);
        var copy = await _cluster.CopyAsync(Db);

        await ResetAsync(older);
        var own = _cluster.MoveAway(Db);
        File.Copy(copy, Db);
        var restore = (await _cluster.ProvokeAsync("n1", "put the member's own file back.* with \"etcdctl (.*?)\""))[0];
        File.Move(own, Db, overwrite: true);
        _cluster.Start("n1");
        await _cluster.AssertKeysAndUsersAsync("n1");
        await _cluster.SucceedAsync("n1", $"{restore} {copy} --data-dir {_cluster.PathOf("new")}");
        _cluster.StartOn(_cluster.PathOf("new"));
        await _cluster.AssertStoredAsync("n1");

        // As the db of a running 0.1.0 is.
        var bytes = await File.ReadAllBytesAsync(copy);
        for (var at = 0; bytes.AsSpan(at).IndexOf("netcd_current"u8) is >= 0 and var found; at += found + 1)
        {
            bytes.AsSpan(at + found + "netcd_current".Length, 16).Clear();
        }

        await File.WriteAllBytesAsync(copy, bytes);
        var warned = await _cluster.RunAsync("n1", $"{restore} {copy} --data-dir {_cluster.NewPath()}");
        Read(warned.Errors, "To keep them, run \"netcdctl restore --data-dir\"");
        await ResetAsync(older);
        _cluster.MoveAway(Data);
        await EtcdctlV3.TryRunAsync(_cluster.UrlOf("n1"), [.. restore.Split(' '), copy, "--data-dir", Data]);
        await _cluster.ProvokeAsync("n1", "stop this member and run \"netcdctl restore --data-dir OLD --output-dir NEW\"");
        var printed = await _cluster.SucceedAsync("n1", $"restore --data-dir {newer} --output-dir {_cluster.NewPath()}");
        _cluster.StartOn(Read(printed, @"--data-dir (\S+)")[0]);
        await _cluster.AssertStoredAsync("n1");
    }

    [Fact]
    public async Task A_snapshot_is_restored_with_higher_revisions_and_a_lower_version()
    {
        await _cluster.BootstrapAsync(["n1"], "--dialect=3.5");
        await _cluster.AwaitBackupAsync();
        var file = _cluster.NewPath();
        var toFile = $"restore --backup-url {_cluster.Backup} --output-file {file}";
        await File.WriteAllTextAsync(file, "other");
        _cluster.MoveAway(Read((await _cluster.RunAsync("n1", toFile)).Errors, @"(\S+) exists.*Move it away")[0]);
        await _cluster.SucceedAsync("n1", toFile);

        Read((await _cluster.RunAsync("n1", "downgrade enable 3.4")).Errors, "restore a snapshot into a new cluster, which is at 3.4");
        _cluster.Set("n1", "--dialect");
        Read((await _cluster.RestoreAsync($"--snapshot {file} --bump-revision 0")).Errors, "restore again without --bump-revision 0");
        await _cluster.RestoreAsync($"--snapshot {file}");

        await _cluster.AssertKeysAndUsersAsync("n1");
        await _cluster.UntilAsync("n1", "get key -w json", "\"revision\":2000000"); // The file was raised once already.
        await _cluster.AwaitLogAsync("n1", @"cluster version (to )?3\.4");

        // The keys of a restored directory are only in its db.
        _cluster.Kill("n1");
        var older = await _cluster.CopyAsync(Data);
        File.Delete(Db);
        var refusal = await _cluster.RunAsync("n1", $"restore --data-dir {Data} --output-dir {_cluster.NewPath()}");
        var withoutV3 = Read(refusal.Errors, @"Use another member or an older backup.*restore (\S+)\.")[0];
        await _cluster.SucceedAsync("n1", $"restore --data-dir {Data} --output-dir {_cluster.NewPath()} {withoutV3}");
        await _cluster.RestoreAsync($"--data-dir {older}");
        await _cluster.AssertKeysAndUsersAsync("n1");
    }

    [Fact]
    public async Task The_log_moves_to_another_disk_and_what_is_in_the_way_is_moved_away()
    {
        await _cluster.BootstrapAsync(["n1"], "--snapshot-count=3");
        await _cluster.StoreAsync();
        await Poll.UntilAsync("it has a snapshot", () => ListSnapshots().Length > 0);
        _cluster.Kill("n1");
        using var slow = new MockMember
        {
            Metrics = "etcd_disk_wal_fsync_duration_seconds_sum 10\netcd_disk_wal_fsync_duration_seconds_count 10\n",
        };
        var move = Read((await Netcdctl.RunAtAsync(slow.Url, "doctor")).Output, @"move its (\S+) to a faster .* start it with (\S+) ");
        var (disk, wal) = (_cluster.PathOf("fast"), _cluster.PathOf("fast/wal"));
        _cluster.Set("n1", $"{move[1]}={wal}");

        await File.WriteAllTextAsync(disk, "");
        _cluster.MoveAway((await _cluster.ProvokeAsync("n1", @"path, (\S+), is not a directory. Move that file away"))[0]);
        Directory.CreateDirectory(disk);
        await File.WriteAllTextAsync(wal, "");
        _cluster.MoveAway((await _cluster.ProvokeAsync("n1", @"(\S+) is a file, not a directory. Move it away"))[0]);
        Directory.Move(Path.Combine(Data, move[0]), wal);

        var proxy = Directory.CreateDirectory(Path.Combine(Data, "proxy")).FullName;
        await _cluster.ProvokeAsync("n1", "a member and a proxy directory. Move away the one that is not in use");
        _cluster.MoveAway(proxy);

        await File.WriteAllTextAsync(ListSnapshots().Max()!, "damaged");
        var verify = $"verify --data-dir {Data} --wal-dir {wal}";
        _cluster.MoveAway(Read((await _cluster.RunAsync("n1", verify)).Output, @"(\S+\.snap)\b.*\n.*move the file away")[0]);
        await _cluster.SucceedAsync("n1", verify);

        _cluster.Set("n1", move[1]);
        _cluster.Set("n1", $"{(await _cluster.ProvokeAsync("n1", @"Give the (\S+) with which the member was started before"))[0]}={wal}");
        _cluster.Start("n1");
        await _cluster.AssertStoredAsync("n1");

        string[] ListSnapshots() => Directory.GetFiles(Path.Combine(Data, "member", "snap"), "0*.snap");
    }

    private static string StoreWithMember(string id)
    {
        var store = new V2Store();
        store.Set(KeyPath.Parse($"/0/members/{id}/attributes"), directory: false, "{}"u8.ToArray(), Expiration.At(0), nowNs: 0);
        var json = new ArrayBufferWriter<byte>();
        store.Freeze().WriteTo(json);
        return Encoding.UTF8.GetString(json.WrittenSpan);
    }

    private async Task ResetAsync(string directory)
    {
        _cluster.Kill("n1");
        _cluster.MoveAway(Data);
        Directory.Move(await _cluster.CopyAsync(directory), Data);
    }

    private async Task SalvageAsync(string command)
    {
        await _cluster.SucceedAsync("n1", command);
        _cluster.Start("n1");
        await _cluster.AssertStoredAsync("n1");
    }

    /// <summary>In netcd's own file, the checksums would report the damage first.</summary>
    private void PutDbOfEtcdWithout(string name)
    {
        using var fixture = EtcdFixture.Unpack("etcd-3.4.23-v3");
        File.Copy(Path.Combine(fixture.DataDirectories[0], "member", "snap", "db"), Db, overwrite: true);
        FileText.Flip(Db, name);
    }

    private void SaveSnapshot(string json) => Edit((directory, log) =>
    {
        var id = log.Entries[2].Id; // One that db has, or that would be reported first.
        directory.MarkSnapshot(id);
        directory.SaveSnapshot(
            new SnapshotMetadata { Id = id, Voters = [], Learners = [] }, BackendMembership.Empty,
            output => output.Write(Encoding.UTF8.GetBytes(json)));
    });

    private void CommitBeyondLog() => Edit(static (directory, log) => directory.Wal.Save(log.State with { Commit = 1000 }, []));

    private void Edit(Action<DataDirectory, RecoveredState> edit)
    {
        using var directory = DataDirectory.Open(new PhysicalFileSystem(), new DataDirectoryOptions { Path = Data }, NullLogger.Instance);
        edit(directory, directory.Recover(requiresEtcd3: static _ => false));
        directory.CloseCleanly();
    }
}

[Trait("Tier", "Release")]
public sealed class CertificateRootRestoreAdviceTests() : RestoreAdviceTests(AdviceSetup.CertificateRoot);

[Trait("Tier", "Release")]
public sealed class FlagsRestoreAdviceTests() : RestoreAdviceTests(AdviceSetup.Flags);

[Trait("Tier", "Release")]
public sealed class SettingsFileRestoreAdviceTests() : RestoreAdviceTests(AdviceSetup.SettingsFile);
