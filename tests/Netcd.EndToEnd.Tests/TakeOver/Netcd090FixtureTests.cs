using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.TakeOver;

[Collection(SamePeerPorts)]
public sealed class Netcd090FixtureTests() : ArchivingReleaseFixtureTests("netcd-d289cfb9-v3")
{
    [Theory]
    [InlineData("plain")]
    [InlineData("sealed")]
    public Task An_earlier_revision_of_an_agents_backup_restores(string agent) =>
        AssertRestoresAsync(Facts["agent"]!["earlier"]!, hasV2: false, [.. BackupOf(agent), "--revision=40"]);

    [Theory]
    [InlineData("plain")]
    [InlineData("sealed")]
    public async Task An_agent_continues_the_timeline_from_its_folder(string agent)
    {
        FreePorts.Reserve(28452);
        var source = new ServerOptions { Name = "source", DataDir = PathOf("-agent/source"), PeerPort = 28452 };
        using var etcd = await ServerProcess.StartAsync(TestServers.Etcd, source);
        var revision = await (await LogInAsync(source)).PutAsync("later", "write");
        string[] flags =
        [
            $"--endpoints={source.ClientUrl}", $"--user=root:{Facts["passwords"]?["root"]}", $"--data-dir={PathOf($"-agent/{agent}")}",
            "--backup-retention=876000h", $"--listen-metrics-urls=http://127.0.0.1:{FreePorts.Take()}",
        ];
        using var process = ChildProcess.Start(
            TestServers.Netcd.Path, ["backup-agent", .. BackupOf(agent), .. flags], new Dictionary<string, string>());

        await Poll.UntilAsync(
            "the backup has the later write",
            async () => await ArchiveAsync("changes", "later", "--api=3") is var listed && listed.Contains($"{revision}") ? listed : null,
            () => process.Errors,
            Poll.Deadline);

        Assert.Matches($@"^history {Facts["agent"]?["histories"]?[agent]} .* restore as recorded\n$", await ArchiveAsync("verify"));
        await AssertRestoresAsync(Facts["agent"]!, hasV2: false, [.. BackupOf(agent), $"--revision={Facts["agent"]?["revision"]}"]);

        async Task<string> ArchiveAsync(params string[] command) => (await ChildProcess.RunAsync(
            TestServers.Netcdctl, ["archive", .. command, .. BackupOf(agent)], new Dictionary<string, string>())).Output;
    }

    private string[] BackupOf(string agent) => agent == "sealed"
        ? [$"--backup-url={PathOf("-agent/sealed-archive")}", $"--backup-key-file={PathOf(".key")}"]
        : [$"--backup-url={PathOf("-agent/plain-archive")}"];
}
