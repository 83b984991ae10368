using Netcd.Ctl.Tests.Diagnosis;
using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Disk.Repair;
using Netcd.TestKit.Files;
using Netcd.TestKit.Processes;
using static Netcd.Ctl.Tests.Advice.AdvisedCluster;

namespace Netcd.Ctl.Tests.Advice;

/// <summary>Follows the advice to replace one member of three.</summary>
[Trait("Tier", "Integration")]
public abstract class ReplacementAdviceTests(AdviceSetup setup) : IDisposable
{
    private static readonly string[] Three = ["n1", "n2", "n3"];

    private readonly AdvisedCluster _cluster = new(setup);

    private string Data => _cluster.DataOf("n3");

    public void Dispose()
    {
        _cluster.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task A_member_whose_directory_is_lost_or_wrong_rejoins()
    {
        await _cluster.BootstrapAsync(Three);
        await _cluster.StoreAsync();
        _cluster.Kill("n3");
        var former = _cluster.MoveAway(Data);
        await _cluster.UntilAsync("n1", "doctor", "Start the missing ones, or replace them.");

        var flag = (await _cluster.ProvokeAsync("n3", @"already been bootstrapped.*start it once with (\S+),"))[0];
        _cluster.Set("n3", $"{flag}={_cluster.UrlOf("n1")}");
        await _cluster.ProvokeAsync("n3", "give --rejoin-login-file .*, or its --client-cert-file and --client-key-file");
        await RejoinEmptyAsync();

        var own = _cluster.MoveAway(Data);
        Directory.Move(former, Data);
        await _cluster.ProvokeAsync("n3", "has started with another data directory.*start it with that one, or move this one away");
        await RejoinEmptyAsync();

        _cluster.MoveAway(Data);
        var foreign = await _cluster.SucceedAsync("n1", $"restore --data-dir {own} --output-dir {_cluster.NewPath()}");
        Directory.Move(Read(foreign, @"--data-dir (\S+)")[0], Data);
        _cluster.Start("n3");
        await _cluster.AwaitLogAsync("n3", "belongs to cluster .*move the directory away and start again");
        _cluster.Kill("n3");
        await RejoinEmptyAsync();

        _cluster.Set("n3", $"--wal-dir={Directory.CreateDirectory(_cluster.NewPath())}");
        await _cluster.ProvokeAsync("n3", "--rejoin: .* holds no log.*move the data directory away and start again");
        await RejoinEmptyAsync();
    }

    [Fact]
    public async Task A_damaged_member_that_does_not_repair_itself_is_replaced()
    {
        await _cluster.BootstrapAsync(Three, "--auto-repair=false");
        await _cluster.StoreAsync();
        _cluster.Kill("n3");
        FileText.Flip(_cluster.SegmentOf("n3"), "<first>");

        await _cluster.ProvokeAsync("n3", "if it has peers, remove this member from its cluster and add it again with an empty directory");
        Read((await _cluster.RunAsync("n3", $"verify --data-dir {Data}")).Output, "remove this one from the cluster and add it again");
        using var slow = new MockMember { IsHealthy = false, Metrics = "netcd_server_slow_disk 1\n" }; // It stands in for a slow disk.
        Read((await Netcdctl.RunAtAsync(slow.Url, "doctor")).Output, "then repair the disk or replace the member");
        _cluster.Set("n3", "--snapshot-count=2");
        await _cluster.ReplaceAsync("n3", through: "n1");
        await _cluster.AssertStoredAsync("n3");

        await Poll.UntilAsync(
            "it has a snapshot", () => Directory.GetFiles(Path.Combine(Data, "member", "snap"), "0*.snap").Length > 0);
        _cluster.Kill("n3");
        File.Delete(_cluster.DbOf("n3"));
        await _cluster.ProvokeAsync("n3", "would then differ from the others: move its data directory away, and start it with --rejoin");
        await RejoinEmptyAsync();

        new RepairFiles(new PhysicalFileSystem(), new DataDirectoryOptions { Path = Data })
            .Write(new RepairNote(RepairStage.DropLog, Identity: null, PeerUrls: []));
        _cluster.Set("n3", "--rejoin", $"--wal-dir={Directory.CreateDirectory(_cluster.NewPath())}");
        await _cluster.ProvokeAsync("n3", "holds no log.*If the log is lost, move the data directory away, and start with --rejoin");
        await RejoinEmptyAsync();
    }

    [Fact]
    public async Task A_member_whose_keys_differ_is_replaced_and_the_alarm_is_disarmed()
    {
        await StartWithDifferentKeysAsync();

        var report = await _cluster.UntilAsync("n1", "doctor", "The alarm CORRUPT stands");
        var disarm = Read(report, @"whose keys differ with an empty one\. Then run netcdctl (.*)\.")[0];
        await _cluster.UntilAsync("n1", "doctor", "Save a snapshot of each. Then replace the minority");
        await _cluster.AwaitAnyLogAsync($"Replace the blamed members, .* Then run etcdctl {disarm}");
        foreach (var name in Three)
        {
            await _cluster.SucceedAsync(name, $"snapshot save {_cluster.NewPath()}");
            _cluster.Set(name, "--experimental-initial-corrupt-check=true");
        }

        _cluster.Start("n2");
        await _cluster.AwaitLogAsync("n2", "Remove the members that differ, and add them again with empty data directories");
        await _cluster.UntilAsync("n2", "member list", "n2");
        await _cluster.ProvokeAsync("n3", "Remove the damaged member and add it again with an empty data directory");
        await _cluster.ReplaceAsync("n3", through: "n1");
        await _cluster.UntilAsync("n1", disarm, "CORRUPT", api: "");

        await _cluster.UntilAsync("n3", "get different", "right");
        await _cluster.AssertKeysAndUsersAsync("n3");
        await _cluster.UntilAsync("n1", "doctor", "All members have the same v3 hash");
    }

    /// <summary>Leaves n3 killed.</summary>
    private async Task RejoinEmptyAsync()
    {
        _cluster.MoveAway(Data);
        _cluster.Rejoin("n3", _cluster.UrlOf("n1"));
        await _cluster.AssertStoredAsync("n3");
        _cluster.Kill("n3");
    }

    /// <summary>n3 is restored from another snapshot than the others, of the same revision.</summary>
    private async Task StartWithDifferentKeysAsync()
    {
        await _cluster.PrepareAsync(Three, "--auto-repair=false", "--experimental-corrupt-check-time=1s");
        _cluster.Set("n1", $"--initial-cluster={_cluster.ListOf("n1")}");
        _cluster.Start("n1");
        await _cluster.FillAsync();
        _cluster.Kill("n1");
        var origin = _cluster.MoveAway(_cluster.DataOf("n1"));
        foreach (var value in (string[])["right", "wrong"])
        {
            _cluster.StartOn(await _cluster.CopyAsync(origin));
            await _cluster.UntilAsync("n1", "get key", "precious");
            await _cluster.SucceedAsync("n1", $"put different {value}");
            await _cluster.SucceedAsync("n1", $"snapshot save {_cluster.PathOf(value)}");
        }

        _cluster.Kill("n1");
        _cluster.MoveAway(_cluster.DataOf("n1"));
        foreach (var name in Three)
        {
            await _cluster.SucceedAsync(
                name,
                $"snapshot restore {_cluster.PathOf(name == "n3" ? "wrong" : "right")} --name {name} --data-dir {_cluster.DataOf(name)} "
                    + $"--initial-cluster {_cluster.ListOf(Three)} --initial-advertise-peer-urls {_cluster.PeerUrlOf(name)}");
            _cluster.Start(name);
        }
    }
}

[Trait("Tier", "Release")]
public sealed class CertificateRootReplacementAdviceTests() : ReplacementAdviceTests(AdviceSetup.CertificateRoot);

[Trait("Tier", "Release")]
public sealed class FlagsReplacementAdviceTests() : ReplacementAdviceTests(AdviceSetup.Flags);

[Trait("Tier", "Release")]
public sealed class SettingsFileReplacementAdviceTests() : ReplacementAdviceTests(AdviceSetup.SettingsFile);
