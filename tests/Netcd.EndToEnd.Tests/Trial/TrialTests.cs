using Netcd.EndToEnd.Tests.Cluster;
using Netcd.EndToEnd.Tests.TakeOver;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Files;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Trial;

/// <summary>The commands of <c>netcdctl trial</c>, with real etcd members.</summary>
[Collection(ClusterCollection.Name)]
public sealed class TrialTests
{
    [Fact]
    public async Task A_trial_with_certificates_and_users_begins_once_survives_a_kill_and_leaves_the_cluster_as_it_was()
    {
        await using var cluster = await ProcessCluster.StartAsync(TrialSite.Etcds(ServerProgram.Etcd35, members: 1) with
        {
            CertificatesBy = TestServers.Netcdctl,
            HasUsers = true,
            ExtraFlags = ["--bcrypt-cost=4", "--quota-backend-bytes=5000000000"],
        });
        using var site = new TrialSite(cluster);
        var members = await site.SucceedAsync("member", "list");

        AssertRefused(await site.BeginAsync(), "Give --server-cert-file and --server-key-file");
        AssertRefused(await site.BeginAsync(site.CertificateFlags[..^1]), "Check --peer-ca-file");
        var dryRun = TrialSite.Succeeded(await site.BeginAsync([.. site.CertificateFlags, "--dry-run"]));
        Assert.Matches("(?s)kubeadm join.*Patroni.*enable-v2: false.*quota-backend-bytes: 5000000000.*Would add a learner", dryRun);
        Assert.Matches(
            "(?s)restart Patroni.*Kubespray.*Cluster API.*compaction hash check.*max-learners.*--initial-cluster.*restore.*5,000", dryRun);
        Assert.False(File.Exists(site.ConfigFile));
        Assert.Equal(members, await site.SucceedAsync("member", "list"));

        Assert.Contains("Added the learner", TrialSite.Succeeded(await site.BeginAsync(site.CertificateFlags)), StringComparison.Ordinal);
        site.StartLearner();
        await site.WaitForLogAsync("published ");
        Assert.Matches("is up to date.\n.* is already a member.\n$", TrialSite.Succeeded(await site.BeginAsync(site.CertificateFlags)));

        await site.KillLearnerAsync();
        await site.SucceedAsync("put", "app/key", "written while it was down");
        AssertRefused(await site.RunAsync("trial", "report"), "the learner netcd-trial does not respond");
        site.StartLearner();
        var (report, status) = await site.WaitForReportAsync(static report => $"{report["verdict"]}" == "ok");
        Assert.Equal((0, "2"), (status, $"{report["members"]![0]!["lastCompared"]!["revision"]}"));
        AssertRefused(await site.RunAtAsync(site.ClientUrl, "trial", "report"), "client URL of a voter");
        AssertRefused(await site.RunAtAsync(site.ClientUrl, "scrub"), "client URL of a voter");
        Assert.Contains(site.ClientUrl, await site.SucceedAsync("defrag", "--cluster"), StringComparison.Ordinal);
        var doctor = (await site.RunAsync("doctor")).Output;
        var withLearner = await site.RunAtAsync($"{site.ClientUrl},{cluster.Members[0].Options.ClientUrl}", "doctor");
        Assert.Matches("(?s)netcd-trial is a learner, and lacks.*1 of 1 members", TrialSite.Succeeded(withLearner));
        Assert.Matches("(?s)netcd-trial is a learner, and lacks.*1 of 1 members.*Learner netcd-trial had the same .* as n1 ", doctor);
        Assert.DoesNotMatch("different versions|only the netcd|not fully checked", doctor);

        await site.SucceedAsync("put", "app/last", "written just before the end");
        Assert.Contains("contains all writes", await site.SucceedAsync("trial", "end"), StringComparison.Ordinal);
        await site.Learner.WaitForExitAsync();
        Assert.Equal(members, await site.SucceedAsync("member", "list"));
        Assert.Contains("no trial to end", await site.SucceedAsync("trial", "end"), StringComparison.Ordinal);
        Assert.Matches(@"\(revision 3,", await site.SucceedAsync("archive", "verify", $"--backup-url={site.Backup}"));
        AssertRefused(await site.BeginAsync(site.CertificateFlags), "contains a member");
    }

    [Fact]
    public async Task The_report_names_a_planted_difference_and_remembers_it_after_a_restart()
    {
        await using var cluster = await ProcessCluster.StartAsync(
            TrialSite.Etcds(TestServers.Etcd, members: 1) with { ExtraFlags = ["--experimental-corrupt-check-time=1s"] });
        using var site = new TrialSite(cluster);
        var etcd = cluster.Members[0];
        TrialSite.Succeeded(await site.BeginAsync());
        await etcd.PutV3Async("same", "value");
        await PlantDifferenceAsync(etcd);
        await etcd.PutV3Async("later", "secret");
        site.StartLearner();
        await site.WaitForLogAsync("DATA INCONSISTENCY");

        var (report, status) = await site.WaitForReportAsync(static report => $"{report["verdict"]}" == "stop");
        var text = await site.RunAsync("trial", "report");

        Assert.Equal((5, 5), (status, text.Status));
        Assert.Null(report["members"]![0]!["equalSince"]);
        Assert.Equal(
            """[{"key":"later","difference":"is missing in netcd"},{"key":"planted","difference":"is missing in etcd"}]""",
            report["members"]![0]!["differentKeys"]!.ToJsonString());
        Assert.Matches("(?s)STOP +n1: the key planted is missing in etcd\n.*Do not swap", text.Output);
        Assert.DoesNotContain("secret", text.Output, StringComparison.Ordinal);
        await etcd.WaitForLogAsync("a learner takes no part in etcd's corruption checks");
        Assert.Equal("", await site.SucceedAsync("alarm", "list"));

        await site.KillLearnerAsync();
        site.StartLearner();
        var (restarted, _) = await site.WaitForReportAsync(static _ => true);
        Assert.Equal("stop", $"{restarted["verdict"]}");
        Assert.Equal(report["members"]![0]!["differences"]!.ToJsonString(), restarted["members"]![0]!["differences"]!.ToJsonString());
    }

    [Fact]
    public async Task Stored_hashes_alone_show_equal_keys_and_then_a_planted_difference()
    {
        await using var cluster = await ProcessCluster.StartAsync(TrialSite.Etcds(ServerProgram.Etcd35, members: 1));
        using var site = new TrialSite(cluster);
        var etcd = cluster.Members[0];
        TrialSite.Succeeded(await site.BeginAsync());
        await File.AppendAllTextAsync(site.ConfigFile, "compare-computed-hashes: false\n");
        site.StartLearner();
        await site.WaitForLogAsync("published ");

        await WriteAndCompactAsync(revision: 2);
        await WriteAndCompactAsync(revision: 3);
        var (equal, _) = await site.WaitForReportAsync(static report => $"{report["verdict"]}" == "ok");
        Assert.Equal("2", $"{equal["members"]![0]!["lastCompared"]!["revision"]}");

        await PlantDifferenceAsync(etcd);
        await WriteAndCompactAsync(revision: 4);
        await WriteAndCompactAsync(revision: 5);
        var (different, _) = await site.WaitForReportAsync(static report => $"{report["verdict"]}" == "stop");
        Assert.Equal("4", $"{different["members"]![0]!["lastCompared"]!["revision"]}");
        Assert.Contains(
            "etcd_mvcc_hash_rev_duration_seconds_count 0\n", (await etcd.Running.GetAsync("/metrics")).Body, StringComparison.Ordinal);

        async Task WriteAndCompactAsync(long revision)
        {
            await site.SucceedAsync("put", "key", $"{revision}");
            await site.SucceedAsync("compaction", "--physical", $"{revision}");
            await site.WaitForLogAsync($"finished scheduled compaction at {revision}");
        }
    }

    [Fact]
    public async Task What_cannot_work_is_refused_before_any_change_and_the_end_removes_only_the_learner_of_the_trial()
    {
        await using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(TestServers.Etcd, members: 1));
        using var site = new TrialSite(cluster);
        var etcd = cluster.Members[0];
        var members = await site.SucceedAsync("member", "list");

        AssertRefused(await site.BeginAsync("--backup-url="), "--backup-url is missing");
        AssertRefused(await site.BeginAsync("--backup-key-file=/missing"), "/missing");
        AssertRefused(await site.BeginAsync($"--backup-url={site.DataDir}/backup"), "is inside --data-dir");
        AssertRefused(await site.BeginAsync($"--data-dir={TestServers.Netcdctl}/data"), "is a file");
        AssertRefused(await site.BeginAsync("--peer-url=10.0.0.4"), "is not one URL");
        AssertRefused(await site.BeginAsync($"--client-url={etcd.Options.ClientUrl}"), "cannot listen");
        AssertRefused(await site.BeginAsync($"--config-file={cluster.Folder}/missing/trial.yml"), "no learner was added");
        AssertRefused(await site.RunAsync("trial", "end", "--name=n1"), "is a voter");
        Assert.Equal(members, await site.SucceedAsync("member", "list"));

        TrialSite.Succeeded(await site.BeginAsync());
        Assert.Contains("enable-v2: true", await File.ReadAllTextAsync(site.ConfigFile), StringComparison.Ordinal);
        AssertRefused(await site.BeginAsync($"--peer-url=http://127.0.0.1:{FreePorts.Take()}"), "is already a learner");
        AssertRefused(await site.RunAsync("trial", "end"), $"give --peer-url {site.PeerUrl}");
        await site.SucceedAsync("trial", "end", $"--peer-url={site.PeerUrl}");

        await etcd.PutV3Async("k3s/apiaddresses", "[]");
        var warned = await site.BeginAsync();
        Assert.DoesNotContain("Start it", TrialSite.Succeeded(warned), StringComparison.Ordinal);
        Assert.Matches($"It promotes every learner.*trial end --peer-url {site.PeerUrl}", warned.Errors);
        await site.SucceedAsync("trial", "end", "--peer-url", site.PeerUrl);
        Assert.Equal(members, await site.SucceedAsync("member", "list"));
    }

    /// <summary>Within one second, etcd derives the same ID for the same peer URL, and it refuses the ID of a removed member.</summary>
    [Fact]
    public async Task A_trial_can_begin_right_after_the_last_one_has_ended()
    {
        await using var cluster = await ProcessCluster.StartAsync(TrialSite.Etcds(ServerProgram.Etcd35, members: 1));
        using var site = new TrialSite(cluster);

        for (var round = 0; round < 4; round++)
        {
            Assert.Contains("Added the learner", TrialSite.Succeeded(await site.BeginAsync()), StringComparison.Ordinal);
            var ended = await site.SucceedAsync("trial", "end", $"--peer-url={site.PeerUrl}");
            Assert.Contains("Removed the learner", ended, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task The_report_advises_against_a_swap_while_CORRUPT_stands()
    {
        await using var cluster = await ProcessCluster.StartAsync(TrialSite.Etcds(ServerProgram.Etcd35, members: 1));
        using var site = new TrialSite(cluster);
        TrialSite.Succeeded(await site.BeginAsync());
        site.StartLearner();
        await site.WaitForLogAsync("published ");

        await cluster.Members[0].CallAsync("maintenance/alarm", """{"action":"ACTIVATE","alarm":"CORRUPT"}""");

        var (report, status) = await site.WaitForReportAsync(static report => $"{report["verdict"]}" == "stop");
        Assert.Equal(5, status);
        Assert.Contains("the alarm CORRUPT stands", report.ToJsonString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_learner_that_has_lost_its_log_causes_no_election_and_the_trial_begins_again(bool isEmptied)
    {
        await using var cluster = await ProcessCluster.StartAsync(TrialSite.Etcds(ServerProgram.Etcd35, members: 1));
        using var site = new TrialSite(cluster);
        await BeginAndKillAsync(site);
        var term = await site.ReadTermAsync();
        if (isEmptied)
        {
            Directory.Delete($"{site.DataDir}/member", recursive: true);
        }
        else
        {
            DamageLog(site.DataDir);
        }

        site.StartLearner();
        Assert.Equal(1, await site.Learner.WaitForExitAsync());
        Assert.Contains("that would depose the etcd leader", site.Learner.Errors, StringComparison.Ordinal);
        Assert.Equal(isEmptied, site.Learner.Errors.Contains("unless it is a learner", StringComparison.Ordinal));
        await site.BeginAgainAsync();

        await site.SucceedAsync("put", "after", "the damage");
        await site.WaitForReportAsync(
            static report => $"{report["verdict"]}" == "ok" && report["learner"]!["backupAgeSeconds"] is not null);
        Assert.Contains("contains all writes", await site.SucceedAsync("trial", "end"), StringComparison.Ordinal);
        Assert.Matches(@"\(revision 3,", await site.SucceedAsync("archive", "verify", $"--backup-url={site.Backup}"));
        Assert.Equal(term, await site.ReadTermAsync());
    }

    [Fact]
    public async Task A_learner_that_finds_damage_while_it_runs_says_how_to_begin_again_and_its_backup_is_not_called_current()
    {
        await using var cluster = await ProcessCluster.StartAsync(TrialSite.Etcds(ServerProgram.Etcd35, members: 1));
        using var site = new TrialSite(cluster);
        await site.SucceedAsync("put", "key", "<precious>");
        TrialSite.Succeeded(await site.BeginAsync());
        site.StartLearner();
        await site.WaitForReportAsync(static report => $"{report["findings"]}".Contains("backup is current", StringComparison.Ordinal));
        var (term, database) = (await site.ReadTermAsync(), $"{site.DataDir}/member/snap/db");
        await Poll.UntilAsync("db has the value", () => FileText.Has(database, "<precious>"));

        FileText.Flip(LogOf(site.DataDir), "<precious>");
        FileText.Flip(database, "<precious>");
        Assert.Contains("the key \"key\"", (await site.RunAsync("scrub", "--now")).Output, StringComparison.Ordinal);
        await site.WaitForLogAsync("all voters run etcd, which sends no snapshot on request");

        var report = await site.RunAsync("trial", "report");
        Assert.Equal(4, report.Status);
        Assert.Matches("Backup\n +warning +The backup may lack writes", report.Output);
        var doctor = await site.RunAsync("doctor");
        Assert.Equal(5, doctor.Status);
        Assert.Matches("(?s)fault +Member netcd-trial has damaged files, and cannot .*trial end.*backup may lack writes", doctor.Output);
        await site.BeginAgainAsync();
        await site.WaitForReportAsync(static report => $"{report["verdict"]}" == "ok");
        Assert.Equal(term, await site.ReadTermAsync());
    }

    [Fact]
    public async Task A_damaged_learner_that_was_removed_says_that_a_rejoin_would_give_it_a_vote()
    {
        await using var cluster = await ProcessCluster.StartAsync(TrialSite.Etcds(ServerProgram.Etcd35, members: 1));
        using var site = new TrialSite(cluster);
        await BeginAndKillAsync(site);
        DamageLog(site.DataDir);
        await site.SucceedAsync("trial", "end");

        site.StartLearner();

        Assert.Equal(1, await site.Learner.WaitForExitAsync());
        Assert.Contains("--rejoin. That adds a voter. In a trial, run", site.Learner.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_damaged_learner_waits_for_a_stopped_etcd_and_does_not_advise_to_remove_it()
    {
        await using var cluster = await ProcessCluster.StartAsync(TrialSite.Etcds(ServerProgram.Etcd35, members: 3));
        using var site = new TrialSite(cluster);
        await BeginAndKillAsync(site);
        DamageLog(site.DataDir);
        var stopped = (await cluster.FollowersAsync())[0];
        await stopped.KillAsync();

        site.StartLearner();
        await site.WaitForLogAsync($"a netcd among the voters for that, and none responds at {stopped.Options.PeerUrl}. Start those");
        await stopped.RestartAsync();

        Assert.Equal(1, await site.Learner.WaitForExitAsync());
        Assert.Contains("that would depose the etcd leader", site.Learner.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain("remove them", site.Learner.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_damaged_copy_of_a_running_learner_does_not_advise_to_end_the_trial()
    {
        await using var cluster = await ProcessCluster.StartAsync(TrialSite.Etcds(ServerProgram.Etcd35, members: 1));
        using var site = new TrialSite(cluster);
        using var copy = new TrialSite(cluster) { ConfigFile = $"{cluster.Folder}/copy.yml", DataDir = $"{cluster.Folder}/copy.etcd" };
        await BeginAndKillAsync(site);
        DirectoryCopies.Copy(site.DataDir, copy.DataDir);
        DamageLog(copy.DataDir);
        File.Copy(site.ConfigFile, copy.ConfigFile);
        SettingsFile.Set(copy.ConfigFile, "data-dir", copy.DataDir);
        SettingsFile.Set(copy.ConfigFile, "listen-peer-urls", copy.PeerUrl);
        SettingsFile.Set(copy.ConfigFile, "listen-client-urls", copy.ClientUrl);
        site.StartLearner();
        await site.WaitForLogAsync("published ");

        copy.StartLearner();

        Assert.Equal(1, await copy.Learner.WaitForExitAsync());
        Assert.Contains($"the same member already runs at {site.PeerUrl}", copy.Learner.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain("trial end", copy.Learner.Errors, StringComparison.Ordinal);
    }

    private static async Task BeginAndKillAsync(TrialSite site)
    {
        TrialSite.Succeeded(await site.BeginAsync());
        site.StartLearner();
        await site.WaitForLogAsync("published ");
        await site.SucceedAsync("put", "before", "the damage");
        await site.WaitForReportAsync(static report => $"{report["verdict"]}" == "ok");
        await site.KillLearnerAsync();
    }

    private static string LogOf(string dataDir) => Directory.GetFiles($"{dataDir}/member/wal", "*.wal").Single();

    private static void DamageLog(string dataDir)
    {
        using var log = File.OpenWrite(LogOf(dataDir));
        log.Write(Enumerable.Repeat((byte)0xFF, 64 * 1024).ToArray());
    }

    /// <summary>The etcd that is asked rejects a transaction with a future range, while the other members apply its put.</summary>
    private static async Task PlantDifferenceAsync(ProcessMember etcd) => Assert.Null(await etcd.TryCallAsync(
        "kv/txn", """{"success":[{"request_range":{"key":"aw==","revision":99}},{"request_put":{"key":"cGxhbnRlZA=="}}]}"""));

    private static void AssertRefused(ChildProcess.ExitResult run, string reason) =>
        Assert.True(run.Status != 0 && run.Errors.Contains(reason, StringComparison.Ordinal), $"No \"{reason}\" in {run}");
}
