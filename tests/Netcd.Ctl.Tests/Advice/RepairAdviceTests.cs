using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Disk.Repair;
using Netcd.TestKit.Files;
using static Netcd.Ctl.Tests.Advice.AdvisedCluster;

namespace Netcd.Ctl.Tests.Advice;

/// <summary>Follows the advice of repair and of <c>recover</c>.</summary>
[Trait("Tier", "Integration")]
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

        Read(advice, "(?s)copy is n2.*Restart the clients");
        Read(await FollowAsync(advice), "(?s)must not meet its former peers.*netcdctl recover.*Restart the clients");
        await _cluster.AssertStoredAsync(Three);

        _cluster.KillAll();
        _cluster.MoveAway(_cluster.DataOf("n3"));
        advice = await _cluster.SucceedAsync("n1", $"recover {_cluster.DataOf("n1")} {_cluster.DataOf("n2")}");
        Read(advice, "(?s)n3: no copy.*--rejoin-login-file, or root's --client-cert-file.*put them into that file");
        await FollowAsync(advice);
        await _cluster.AssertStoredAsync("n3");
    }

    [Fact]
    [Trait("Tier", "Release")]
    public async Task A_member_whose_peers_have_founded_the_cluster_again_keeps_its_data_or_joins_empty()
    {
        await _cluster.BootstrapAsync(Three, "--backup-url=");
        await _cluster.StoreAsync();
        _cluster.KillAll();
        Array.ForEach(Three[..2], name => _cluster.MoveAway(_cluster.DataOf(name)));
        Array.ForEach(Three[..2], name => _cluster.Start(name));
        await Task.WhenAll(Three[..2].Select(name => _cluster.UntilAsync(name, "put other x", "OK")));

        _cluster.Start("n3");
        await _cluster.AwaitLogAsync("n3", "has another history.*netcdctl recover");
        await _cluster.AwaitLogAsync("n3", "founded cluster .* again.*netcdctl recover.*move the directory away and start again");
        _cluster.Kill("n3");
        Read((await _cluster.RunAsync("n1", "doctor")).Output, "they exchange nothing");
        var old = _cluster.MoveAway(_cluster.DataOf("n3"));
        var asked = await _cluster.RunAsync("n1", $"recover {_cluster.DataOf("n1")} {_cluster.DataOf("n2")} {old}");
        Read(asked.Output, "(?s)have forked.*bootstrapped the cluster again");
        _cluster.Start("n3");
        await _cluster.UntilAsync("n3", "get other", "other");
        Assert.DoesNotMatch("they exchange nothing", (await _cluster.RunAsync("n1", "doctor")).Output);

        await FollowAsync(await _cluster.SucceedAsync("n1", $"recover --from n3 {old}"));
        await _cluster.AssertStoredAsync(Three);
    }

    [Fact]
    public async Task Recover_prefers_the_backup_to_members_that_have_lost_what_it_has()
    {
        await _cluster.BootstrapAsync(["n1"]);
        await _cluster.AwaitBackupAsync(); // A copy from before the first base knows no timeline, and cannot be compared with one.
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

        const string Restore = "run: netcdctl (restore .* --output-dir) recovered";
        var command = Read(advice, Restore)[0];
        Assert.Equal(command, Read(await _cluster.SucceedAsync("n1", $"{recover} {_cluster.DataOf("n1")}"), Restore)[0]);
        _cluster.StartOn(Read(await _cluster.SucceedAsync("n1", $"{command} {_cluster.NewPath()}"), @"--data-dir (\S+)")[0]);
        await _cluster.AssertStoredAsync("n1");
    }

    [Fact]
    public async Task One_of_two_that_has_lost_its_log_comes_back_by_recover()
    {
        await FillAndKillAsync(["n1", "n2"]);
        CutLog("n1", "<first>");
        _cluster.Start("n2");

        await _cluster.ProvokeAsync("n1", "alone is none. \"netcdctl recover\" gives the steps");

        _cluster.KillAll();
        var advice = await _cluster.SucceedAsync("n1", $"recover {_cluster.DataOf("n1")} {_cluster.DataOf("n2")}");
        await RecoverySteps.FollowAsync(_cluster, advice, ["n1", "n2"]);
        await _cluster.AssertStoredAsync("n1", "n2");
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

    [Fact]
    [Trait("Tier", "Release")]
    public async Task Recover_keeps_a_standby_a_learner()
    {
        await _cluster.BootstrapAsync(Three, "--standby-learners=true");
        await _cluster.RemoveAsync("n3", through: "n1");
        await _cluster.UntilAsync("n1", $"member add n3 --learner --peer-urls {_cluster.PeerUrlOf("n3")}", "ETCD_");
        _cluster.Rejoin("n3", _cluster.UrlOf("n1"));
        await _cluster.UntilAsync("n1", "member list", "started, n3,");
        Directory.Delete((await _cluster.AwaitLogAsync("n3", @"is kept in (\S+); delete it"))[0], recursive: true);
        await _cluster.StoreAsync();
        _cluster.KillAll();
        CutLog("n2", "<first>");

        await FollowAsync(await _cluster.SucceedAsync("n1", $"recover {string.Join(' ', Three.Select(_cluster.DataOf))}"));

        await _cluster.AssertStoredAsync("n1", "n2");
        Read(await _cluster.UntilAsync("n1", "member list", "started, n3,"), "started, n3, .*, true");

        _cluster.KillAll();
        _cluster.MoveAway(_cluster.DataOf("n3"));
        await FollowAsync(await _cluster.SucceedAsync("n1", $"recover {_cluster.DataOf("n1")} {_cluster.DataOf("n2")}"));
        await _cluster.UntilAsync("n3", "get key --consistency s", "precious");
        var id = Read(await _cluster.UntilAsync("n1", "member list", "started, n3,"), @"(\w+), started, n3, .*, true")[0];
        Assert.False(Server.Cluster.AutoPromotionMark.IsOn(new(Convert.ToUInt64(id, fromBase: 16))));
    }

    [Fact]
    [Trait("Tier", "Release")]
    public async Task Recover_asks_before_it_restores_a_newer_db_whose_log_has_lost_its_head()
    {
        string[] both = ["n1", "n2"];
        await _cluster.BootstrapAsync(both);
        _cluster.Kill("n2");
        var stale = await _cluster.CopyAsync(_cluster.DataOf("n2"));
        _cluster.Start("n2");
        for (var count = 0; count < 20; count++)
        {
            await _cluster.UntilAsync("n1", $"put more {count}", "OK"); // More entries than the stale copy has.
        }

        await _cluster.StoreAsync();
        _cluster.KillAll();
        using (var segment = File.OpenWrite(_cluster.SegmentOf("n1")))
        {
            segment.Write(new byte[512]);
        }

        var recover = $"recover {_cluster.DataOf("n1")} {stale}";
        var asked = await _cluster.RunAsync("n1", recover);
        Assert.Equal(5, asked.ExitCode);
        var advice = await _cluster.SucceedAsync("n1", $"{recover} {Read(asked.Output, "run this command again with (--from .*)")[0]}");

        await RecoverySteps.FollowAsync(_cluster, advice, both);

        await _cluster.AssertStoredAsync(both);
    }

    [Fact]
    [Trait("Tier", "Release")]
    public async Task Recover_advises_a_start_first_if_the_members_can_mend_each_other()
    {
        await FillAndKillAsync(Three);
        FileText.Flip(_cluster.SegmentOf("n1"), "<first>");
        FileText.Flip(_cluster.SegmentOf("n2"), "<first>");
        var recover = $"recover {string.Join(' ', Three.Select(_cluster.DataOf))}";

        var from = Read(await _cluster.SucceedAsync("n1", recover), @"(?s)Start all members.*If they still wait.*?(--from \S+)")[0];

        Array.ForEach(Three, name => _cluster.Start(name));
        await _cluster.AssertStoredAsync(Three);
        _cluster.KillAll();
        await FollowAsync(await _cluster.SucceedAsync("n1", $"{recover} {from}"));
        await _cluster.AssertStoredAsync(Three);
    }

    [Fact]
    [Trait("Tier", "Release")]
    public async Task After_a_fork_recover_goes_on_with_the_side_that_the_operator_names()
    {
        var recover = await ForkAsync(otherWrites: 1);

        var asked = await _cluster.RunAsync("n1", recover);

        Assert.Equal(5, asked.ExitCode);
        Read(asked.Output, "(?s)have forked.*--from n1  v3 keys.*--from n2  v3 keys.*again with one of these");
        await FollowAsync(await _cluster.SucceedAsync("n1", $"{recover} --from n1"));
        await _cluster.AssertStoredAsync(Three);
    }

    [Fact]
    [Trait("Tier", "Release")]
    public async Task The_copy_that_recover_says_to_keep_has_the_writes_that_a_start_overwrites()
    {
        var recover = await ForkAsync(otherWrites: 80, "--snapshot-count=30", "--snapshot-catchup-entries=5");

        var kept = await _cluster.CopyAsync(Read(await _cluster.SucceedAsync("n1", recover), @"Keep a copy of (\S+) of n1")[0]);

        Array.ForEach(Three, name => _cluster.Start(name));
        await _cluster.UntilAsync("n1", "get other --consistency s", "other");
        _cluster.KillAll();
        _cluster.MoveAway(_cluster.DataOf("n1"));
        Directory.Move(kept, _cluster.DataOf("n1"));
        await FollowAsync(await _cluster.SucceedAsync("n1", $"{recover} --from n1"));
        await _cluster.AssertStoredAsync(Three);
    }

    [Fact]
    [Trait("Tier", "Release")]
    public async Task A_history_that_an_empty_start_has_left_behind_is_recovered_and_the_other_dismissed()
    {
        const string Warning = "may have writes that this cluster lacks";
        await _cluster.BootstrapAsync(["n1"]);
        await _cluster.AwaitBackupAsync();
        _cluster.Kill("n1");
        _cluster.MoveAway(_cluster.DataOf("n1"));
        _cluster.Set("n1", "--initial-cluster-token=afresh");
        await _cluster.ProvokeAsync("n1", $"(?s){Warning}.*saved a base");
        var recover = $"recover --backup-url {_cluster.Backup} {_cluster.DataOf("n1")}";

        var from = Read((await _cluster.RunAsync("n1", recover)).Output, @"that timeline instead, add (--from \w+)")[0];
        await RecoverySteps.FollowAsync(_cluster, await _cluster.SucceedAsync("n1", $"{recover} {from}"), ["n1"]);

        await _cluster.AssertKeysAndUsersAsync("n1");
        var dismiss = Read(await _cluster.UntilAsync("n1", "doctor", Warning), @"run (archive dismiss --history \w+)")[0];
        await _cluster.SucceedAsync("n1", $"{dismiss} --backup-url {_cluster.Backup}");
        await _cluster.RepeatAsync("n1", "doctor", api: "", static result => !result.Output.Contains(Warning, StringComparison.Ordinal));
    }

    /// <summary>Rolls n2 and n3 back to before the writes that n1 keeps, and lets them commit others.</summary>
    /// <returns>The command that compares them.</returns>
    private async Task<string> ForkAsync(int otherWrites, params string[] flags)
    {
        await _cluster.BootstrapAsync(Three, flags);
        _cluster.KillAll();
        var images = await Task.WhenAll(Three[1..].Select(async name => (name, await _cluster.CopyAsync(_cluster.DataOf(name)))));
        Array.ForEach(Three, name => _cluster.Start(name));
        await _cluster.StoreAsync();
        _cluster.KillAll();
        foreach (var (name, image) in images)
        {
            _cluster.MoveAway(_cluster.DataOf(name));
            Directory.Move(image, _cluster.DataOf(name));
        }

        // Each start raises the term. No log can tell entries of the same term and index apart.
        for (var start = 0; start < 3; start++)
        {
            Array.ForEach(Three[1..], name => _cluster.Start(name));
            await _cluster.UntilAsync("n2", "put other 0", "OK");
        }

        for (var count = 0; count < otherWrites; count++)
        {
            await _cluster.UntilAsync("n2", $"put other {count}", "OK");
        }

        _cluster.KillAll();
        return $"recover {string.Join(' ', Three.Select(_cluster.DataOf))}";
    }

    private async Task FillAndKillAsync(string[] names)
    {
        await _cluster.BootstrapAsync(names);
        await _cluster.StoreAsync();
        _cluster.KillAll();
    }

    private Task<string> FollowAsync(string advice) => RecoverySteps.FollowAsync(_cluster, advice, ["n3", "n2", "n1"]);

    /// <summary>The disk drops the log from a value on. <c>db</c> shows that.</summary>
    private void CutLog(string name, string value)
    {
        using var segment = File.Open(_cluster.SegmentOf(name), FileMode.Open);
        var start = new byte[1 << 16];
        segment.SetLength(start.AsSpan(0, segment.Read(start)).IndexOf(System.Text.Encoding.ASCII.GetBytes(value)));
    }
}

public sealed class CertificateRootRepairAdviceTests() : RepairAdviceTests(AdviceSetup.CertificateRoot);

[Trait("Tier", "Release")]
public sealed class FlagsRepairAdviceTests() : RepairAdviceTests(AdviceSetup.Flags);

[Trait("Tier", "Release")]
public sealed class SettingsFileRepairAdviceTests() : RepairAdviceTests(AdviceSetup.SettingsFile);
