using System.Text.Json.Nodes;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.TakeOver;

[Collection(SamePeerPorts)]
public sealed class Netcd0100FixtureTests() : ArchivingReleaseFixtureTests("netcd-12ab754e-v3")
{
    private JsonNode Agent => Facts["agent"]!;

    [Fact]
    public Task A_kept_point_restores() =>
        AssertRestoresAsync(Facts["earlier"]!, hasV2: true, [.. BackupOf("-archive"), "--kept=before-frost"]);

    [Fact]
    public Task A_heartbeat_vouches_for_an_idle_time() =>
        AssertRestoresAsync(Facts, hasV2: true, [.. BackupOf("-archive"), $"--at={Facts["idle"]}"]);

    [Fact]
    public async Task The_status_has_the_verification_and_the_kept_points()
    {
        var status = await ArchiveAsync("-archive", "status");

        Assert.Matches("verified: .* by archive verify", status);
        Assert.All(Facts["kept"]!.AsObject(), kept => Assert.Contains(kept.Key, status, StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_emptied_member_does_not_bootstrap_beside_the_backup()
    {
        FreePorts.Reserve(28452);
        var options = new ServerOptions { DataDir = PathOf("-emptied"), PeerPort = 28452, Extra = BackupOf("-archive") };

        var refusal = await Assert.ThrowsAsync<ServerExitedException>(() => ServerProcess.StartAsync(TestServers.Netcd, options));

        Assert.Contains("but the backup has data of cluster", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_directory_and_a_file_of_a_chosen_point_open()
    {
        using var server = await ServerProcess.StartAsync(TestServers.Netcd, new ServerOptions { DataDir = PathOf("-chosen") });

        await AssertStateAsync(server, Facts["earlier"]!, hasV2: true);
        await AssertRestoresAsync(Facts["earlier"]!, hasV2: false, "--snapshot", PathOf("-chosen.db"));
    }

    [Fact]
    public void A_restore_skips_the_dismissed_timeline() => Assert.Contains(
        $"of history {Facts["chosen_history"]}",
        ChildProcess.Succeed(TestServers.Netcdctl, ["restore", .. BackupOf("-dismissed"), "--output-file", PathOf("-latest.db")]),
        StringComparison.Ordinal);

    [Fact]
    public Task An_earlier_revision_of_an_agents_backup_restores() =>
        AssertRestoresAsync(Agent["earlier"]!, hasV2: false, [.. BackupOf("-agent/sealed-archive"), "--revision=40"]);

    [Fact]
    public async Task An_agent_uploads_the_queue_of_revisions_that_etcd_has_compacted()
    {
        FreePorts.Reserve(28452);
        var source = new ServerOptions { Name = "source", DataDir = PathOf("-agent/source"), PeerPort = 28452 };
        using var etcd = await ServerProcess.StartAsync(TestServers.Etcd, source);

        // The queue belongs to the URL as it was spelled.
        string[] command =
        [
            "--chdir", PathOf("-agent"), TestServers.Netcd.Path, "backup-agent", $"--endpoints={source.ClientUrl}",
            $"--user=root:{Facts["passwords"]?["root"]}", "--data-dir=sealed", "--backup-url=sealed-archive",
            $"--backup-key-file={PathOf(".key")}", "--backup-retention=876000h",
            $"--listen-metrics-urls=http://127.0.0.1:{FreePorts.Take()}",
        ];
        using var agent = ChildProcess.Start(Installed.Find("env"), command, new Dictionary<string, string>());
        await Poll.UntilAsync(
            "the backup has etcd's last revision",
            async () => await ArchiveAsync("-agent/sealed-archive", "list") is var listed
                && listed.Contains($"(revision {Agent["revision"]}", StringComparison.Ordinal) ? listed : null,
            () => agent.Errors,
            Poll.Deadline);

        await AssertRestoresAsync(Agent["queued"]!, hasV2: false, [.. BackupOf("-agent/sealed-archive"), "--revision=56"]);
    }

    private string[] BackupOf(string suffix) => [$"--backup-url={PathOf(suffix)}", $"--backup-key-file={PathOf(".key")}"];

    private async Task<string> ArchiveAsync(string suffix, string command) => (await ChildProcess.RunAsync(
        TestServers.Netcdctl, ["archive", command, .. BackupOf(suffix)], new Dictionary<string, string>())).Output;
}
