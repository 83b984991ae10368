using System.Text.RegularExpressions;
using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Disk.Repair;
using static Netcd.Ctl.Tests.Advice.AdvisedCluster;

namespace Netcd.Ctl.Tests.Advice;

/// <summary>Follows the advice of repair and of <c>recover</c>.</summary>
[Trait("Takes", "Long")]
public abstract class RepairAdviceTests(AdviceSetup setup) : IDisposable
{
    private static readonly string[] Three = ["n1", "n2", "n3"];

    private readonly AdvisedCluster _cluster = new(setup);

    public void Dispose()
    {
        _cluster.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task Recover_brings_back_a_cluster_whose_members_are_all_damaged_from_their_reports()
    {
        await FillAndKillAsync(Three);
        CutLog("n1", "<first>");
        CutLog("n2", "<last>");
        CutLog("n3", "<first>");
        var repairs = new RepairFiles(new PhysicalFileSystem(), new DataDirectoryOptions { Path = _cluster.DataOf("n2") });
        repairs.Write(new RepairNote(RepairStage.DropLog, Identity: null, PeerUrls: []));
        repairs.SetStateAside();
        repairs.SetLogAside();
        Read($"{await _cluster.RunAsync("n2", $"verify --data-dir {_cluster.DataOf("n2")}")}", "for good, run \"netcdctl recover\"");
        _cluster.Start("n1");
        _cluster.Start("n3");
        await _cluster.AwaitLogAsync("n1", "\"netcdctl recover\" finds the newest copy");
        _cluster.KillAll();
        foreach (var name in Three)
        {
            var report = await _cluster.SucceedAsync(name, $"recover --report --data-dir {_cluster.DataOf(name)}");
            await File.WriteAllTextAsync(_cluster.PathOf(name), report);
        }

        var advice = await _cluster.SucceedAsync("n1", $"recover {string.Join(' ', Three.Select(_cluster.PathOf))}");

        Read(advice, "(?s)copy is n2.*Restart the clients.*--rejoin-login-file, or root's --client-cert-file.*put them into that file");
        await FollowAsync(advice);
        await _cluster.AssertStoredAsync(Three);

        Directory.Delete((await _cluster.AwaitLogAsync("n1", @"is kept in (\S+); delete it"))[0], recursive: true);
        _cluster.Start("n1");
        await _cluster.AssertStoredAsync("n1");
    }

    [Fact]
    public async Task Recover_prefers_the_backup_to_members_that_have_lost_what_it_has()
    {
        await _cluster.BootstrapAsync(["n1"]);
        _cluster.Kill("n1");
        var older = await _cluster.CopyAsync(_cluster.DataOf("n1"));
        _cluster.Start("n1");
        await _cluster.StoreAsync();
        await _cluster.AwaitBackupAsync();
        _cluster.Kill("n1");
        CutLog("n1", "<first>");
        var recover = $"recover --backup-url {_cluster.Backup}";

        var from = Read(await _cluster.SucceedAsync("n1", $"{recover} --from n1 {older}"), @"that copy instead, add (--from \S+)\.")[0];
        var advice = await _cluster.SucceedAsync("n1", $"{recover} {from} {older}");

        const string Restore = "do what it says: netcdctl (restore .* --output-dir) recovered";
        var command = Read(advice, Restore)[0];
        Assert.Equal(command, Read(await _cluster.SucceedAsync("n1", $"{recover} {_cluster.DataOf("n1")}"), Restore)[0]);
        _cluster.StartOn(Read(await _cluster.SucceedAsync("n1", $"{command} {_cluster.NewPath()}"), @"--data-dir (\S+)")[0]);
        await _cluster.AssertStoredAsync("n1");
    }

    [Fact]
    public async Task One_of_two_that_has_lost_its_log_comes_back_by_force_and_rejoin()
    {
        await FillAndKillAsync(["n1", "n2"]);
        CutLog("n1", "<first>");
        _cluster.Start("n2");

        var flag = (await _cluster.ProvokeAsync("n1", @"Restart that one with (\S+)\. Then move this member's data directory and its"))[0];

        await _cluster.StartWithAsync("n2", flag);
        await _cluster.AssertStoredAsync("n2");
        _cluster.MoveAway(_cluster.DataOf("n1"));
        _cluster.Rejoin("n1", _cluster.UrlOf("n2"));
        await _cluster.AssertStoredAsync("n1");
    }

    [Fact]
    public async Task Recover_says_if_a_start_is_enough_and_a_damaged_member_that_was_removed_rejoins()
    {
        await FillAndKillAsync(Three);
        CutLog("n1", "<first>");

        var advice = await _cluster.SucceedAsync("n1", $"recover {string.Join(' ', Three.Select(_cluster.DataOf))}");

        Read(advice, "1. Start all members with their usual flags.");
        Array.ForEach(Three, name => _cluster.Start(name));
        await _cluster.AssertStoredAsync("n1");

        _cluster.Kill("n3");
        CutLog("n3", "<first>");
        await _cluster.RemoveAsync("n3", through: "n2");
        await _cluster.ProvokeAsync("n3", "To add it again, move this member's data directory and its log away, and start it with --rej");
        _cluster.MoveAway(_cluster.DataOf("n3"));
        _cluster.Rejoin("n3", _cluster.UrlOf("n2"));
        await _cluster.AssertStoredAsync("n3");
    }

    private async Task FillAndKillAsync(string[] names)
    {
        await _cluster.BootstrapAsync(names);
        await _cluster.StoreAsync();
        _cluster.KillAll();
    }

    private async Task FollowAsync(string advice)
    {
        foreach (var step in Regex.Matches(advice, @"(?m)^  \d+\. (.*)$").Select(static match => match.Groups[1].Value))
        {
            switch (step.Split(' '))
            {
                case ["Stop", "all", ..]:
                    _cluster.KillAll();
                    break;
                case ["For", var name, "run:", "netcdctl", .. var command]:
                    var salvaged = await _cluster.RunAsync(name.TrimEnd(','), string.Join(' ', command));
                    Read(salvaged.Errors + salvaged.Output, "(?s)only with --force-new-cluster.*is ready to start.*Restart the clients");
                    break;
                case ["Start", var name, .., "--force-new-cluster"]:
                    _cluster.Set(name, "--force-new-cluster=true");
                    _cluster.Start(name);
                    break;
                case ["Once", var name, ..]:
                    await _cluster.UntilAsync(name, "get key", "precious");
                    _cluster.Set(name, "--force-new-cluster");
                    _cluster.Start(name);
                    break;
                case ["Start", var name, .., "--rejoin", var url]:
                    _cluster.Rejoin(name, url);
                    break;
                default:
                    Assert.Fail($"cannot follow: {step}");
                    break;
            }
        }
    }

    /// <summary>The disk drops the log from a value on. <c>db</c> shows that.</summary>
    private void CutLog(string name, string value)
    {
        using var segment = File.Open(_cluster.SegmentOf(name), FileMode.Open);
        var start = new byte[1 << 16];
        segment.SetLength(start.AsSpan(0, segment.Read(start)).IndexOf(System.Text.Encoding.ASCII.GetBytes(value)));
    }
}

public sealed class CertificateRootRepairAdviceTests() : RepairAdviceTests(AdviceSetup.CertificateRoot);

[Trait("Runs", "Release")]
public sealed class FlagsRepairAdviceTests() : RepairAdviceTests(AdviceSetup.Flags);

[Trait("Runs", "Release")]
public sealed class SettingsFileRepairAdviceTests() : RepairAdviceTests(AdviceSetup.SettingsFile);
