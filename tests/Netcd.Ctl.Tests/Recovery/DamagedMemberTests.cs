using System.Text.Json;
using System.Text.RegularExpressions;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Tests.Differential;
using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Disk.Repair;
using Netcd.TestKit.Files;
using Netcd.TestKit.Fixtures;
using Netcd.TestKit.Processes;
using static Netcd.Ctl.Tests.BothApisFixture;

namespace Netcd.Ctl.Tests.Recovery;

/// <summary>Follows an operator from <c>scrub</c> to the commands that a damaged member prints.</summary>
public sealed class DamagedMemberTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    private string Data => _directory.Child("data");

    private string Db => Path.Combine(Data, "member", "snap", "db");

    public void Dispose() => _directory.Dispose();

    [Fact]
    [Trait("Tier", "Integration")]
    public async Task Scrub_names_the_damaged_key_and_both_printed_remedies_bring_it_back()
    {
        var backup = _directory.Child("backup");
        string log;
        using (var member = await TestMember.StartNetcdAsync(Data, "--backup-url", backup, "--enable-v2=false"))
        {
            await member.PutAsync("key", "<precious>");
            await Poll.UntilAsync("db has the value", () => FileText.Has(Db, "<precious>"));
            Assert.Contains("no pass has ended yet", (await member.RunAsync("scrub")).Output, StringComparison.Ordinal);
            var intact = await member.RunAsync("scrub", "--now");
            Assert.True(intact.ExitCode == 0 && intact.Output.Contains("the last pass ended at 2", StringComparison.Ordinal), $"{intact}");
            await Poll.UntilAsync("the log has the pass", () => member.Server.Log.Contains("the scrub has read", StringComparison.Ordinal));
            Assert.DoesNotContain("found damage", member.Server.Log, StringComparison.Ordinal);
            await Poll.UntilAsync("the backup has the value", async () =>
                (await RunAsync($"restore --backup-url {backup} --revision 2 --output-file {_directory.Child("probe")}")).ExitCode == 0
                    ? ""
                    : null, () => member.Server.Log);

            FileText.Flip(Db, "<precious>");
            var damaged = await member.RunAsync("--output", "json", "scrub", "--now");

            Assert.Equal(5, damaged.ExitCode);
            using var report = JsonDocument.Parse(damaged.Output);
            Assert.Matches($"^{Regex.Escape(Db)}, byte \\d+: .* the key \"key\"", report.RootElement.GetProperty("damage")[0].GetString());
            await Poll.UntilAsync("the log has the remedies", () => member.Server.Log.Contains("--salvage", StringComparison.Ordinal));
            await member.Server.KillAsync();
            log = member.Server.Log;
        }

        var advice = Regex.Match(log, @"netcdctl (restore .*--history .*) ; then start it with --data-dir (\S+)\. .*netcdctl (repair .*)");
        Assert.True(advice.Success, log);
        Assert.Equal(0, (await RunAsync(advice.Groups[1].Value)).ExitCode);
        Assert.Contains($"Repaired {Db} without a loss", (await RunAsync(advice.Groups[3].Value)).Output, StringComparison.Ordinal);
        foreach (var directory in (string[])[advice.Groups[2].Value, Data])
        {
            using var etcd = await TestMember.StartAsync(ServerProgram.Etcd35, directory);
            Assert.Equal("=<precious>", await etcd.ListAsync("key"));
        }
    }

    [Fact]
    [Trait("Tier", "Integration")]
    public async Task A_member_with_peers_is_salvaged_only_if_they_are_given_up()
    {
        using (var etcd = await TestMember.StartAsync(ServerProgram.Etcd35, Data))
        {
            await etcd.V2.Keys.SetAsync("/lost", "<lost>");
            await etcd.PutAsync("key", "kept");
            var peer = $"http://127.0.0.1:{FreePorts.Take()}";
            await etcd.V3.Members.AddAsync(new MemberAddRequest { PeerURLs = { peer }, IsLearner = true });
            await etcd.PutAsync("key", "newer");
            Assert.Contains("is locked", (await RunAsync($"repair --salvage --data-dir {Data}")).Errors, StringComparison.Ordinal);
            Assert.Contains("no report", (await etcd.RunAsync("scrub")).Output, StringComparison.Ordinal);
            await etcd.Server.StopAsync();
        }

        var wal = Path.Combine(Data, "member", "wal");
        var segment = Directory.GetFiles(wal, "*.wal").Single();
        FileText.Flip(segment, "<lost>");

        var refused = await RunAsync($"repair --salvage --data-dir {Data}");
        Assert.True(refused.ExitCode == 5 && refused.Errors.Contains("add --without-peers", StringComparison.Ordinal), $"{refused}");
        Assert.Equal([segment], Directory.GetFiles(wal, "*.wal*"));

        var salvaged = await RunAsync($"repair --salvage --without-peers --data-dir {Data}");
        Assert.Matches("(?s)a v2 request for the key \"/lost\".* is ready to start with --force-new-cluster", salvaged.Output);
        using var forced = await TestMember.StartNetcdAsync(Data, "--force-new-cluster");
        Assert.Equal("=newer", await forced.ListAsync("key"));
        Assert.Single((await forced.V3.Members.ListAsync(new MemberListRequest())).Members);
    }

    [Fact]
    [Trait("Tier", "Integration")]
    public async Task No_tool_reads_a_directory_amid_a_repair_and_etcd_opens_what_the_printed_remedy_saves()
    {
        using (var etcd = await TestMember.StartAsync(ServerProgram.Etcd35, Data))
        {
            await etcd.V2.Keys.SetAsync("/old", "kept");
            await etcd.PutAsync("key", "<precious>");
            await etcd.PutAsync("other", "1");
            await etcd.Server.StopAsync();
        }

        FileText.Flip(Directory.GetFiles(Path.Combine(Data, "member", "wal"), "*.wal").Single(), "<precious>");
        var repairs = new RepairFiles(new PhysicalFileSystem(), new DataDirectoryOptions { Path = Data });
        repairs.Write(new RepairNote(RepairStage.DropLog, Identity: null, PeerUrls: []));
        repairs.SetStateAside();
        repairs.SetLogAside();

        var output = _directory.Child("output");
        foreach (var command in (string[])
            ["verify", "dump", "repair", "repair --salvage", $"backup --backup-dir {output}", $"restore --output-dir {output}"])
        {
            var refused = await RunAsync($"{command} --data-dir {Data}");
            Assert.True(refused.ExitCode != 0, $"{command}: {refused}");
            Assert.Contains($"a repair, and has set aside {Db}.damaged", refused.Output + refused.Errors, StringComparison.Ordinal);
        }

        Assert.Contains("damaged, has lost 1 entries", (await RunAsync($"recover {Data}")).Output, StringComparison.Ordinal);
        Assert.Equal(0, (await RunAsync($"repair --salvage --without-peers --data-dir {Data}")).ExitCode);
        var snapshot = Directory.GetFiles(Path.Combine(Data, "member", "snap"), "*.snap").Single();
        using (var etcd = await TestMember.StartAsync(ServerProgram.Etcd35, Data))
        {
            await etcd.PutAsync("other", "2");
            Assert.Equal("=<precious>", await etcd.ListAsync("key"));
            await etcd.V2.Keys.GetAsync("/old");
            await etcd.Server.StopAsync();
        }

        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(snapshot, UnixFileMode.UserRead | UnixFileMode.OtherRead);
            repairs.SetStateAside();
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode($"{snapshot}.damaged"));
        }
    }

    [Fact]
    [Trait("Tier", "Integration")]
    public async Task No_tool_reads_a_db_amid_a_repair()
    {
        using (var etcd = await TestMember.StartAsync(ServerProgram.Etcd35, Data))
        {
            await etcd.PutAsync("key", "value");
            await etcd.Server.StopAsync();
        }

        new RepairFiles(new PhysicalFileSystem(), new DataDirectoryOptions { Path = Data })
            .Write(new RepairNote(RepairStage.FetchLog, Identity: null, PeerUrls: []));

        var output = _directory.Child("output");
        foreach (var line in (string[])
        [
            $"etcdutl snapshot status {Db}", $"etcdutl hashkv {Db}", $"etcdutl snapshot restore {Db} --skip-hash-check --data-dir {output}",
            $"etcdutl defrag --data-dir {Data}", $"etcdutl backup --data-dir {Data} --backup-dir {output}",
            $"etcdutl check v2store --data-dir {Data}", $"netcdctl du --snapshot {Db}", $"netcdctl verify --snapshot {Db}",
            $"netcdctl restore --snapshot {Db} --output-dir {output}",
        ])
        {
            var words = line.Split(' ');
            var refused = await Netcdctl.RunAsync(words[0], words[1..], input: "");
            Assert.True(
                refused.ExitCode != 0 && (refused.Output + refused.Errors).Contains("has not finished a repair", StringComparison.Ordinal),
                $"{line}: {refused}");
        }

        File.Delete(Db);
        await File.WriteAllBytesAsync(Directory.GetFiles(Path.Combine(Data, "member", "wal"), "*.wal").Single(), new byte[512]);
        var salvage = await RunAsync($"repair --salvage --without-peers --data-dir {Data}");
        Assert.EndsWith("Nothing was changed.\n", salvage.Errors, StringComparison.Ordinal);
        Assert.True(File.Exists(Path.Combine(Data, "member", "repair")));
    }

    [Theory]
    [InlineData("consistent_index")]
    [InlineData("key")]
    public async Task Recover_sees_what_a_db_without_checksums_has_lost(string name)
    {
        using var fixture = EtcdFixture.Unpack("etcd-3.4.23-v3");
        FileText.Flip(Path.Combine(fixture.DataDirectories[0], "member", "snap", "db"), name);

        Assert.Matches("damaged, has lost data in db", (await RunAsync($"recover {fixture.DataDirectories[0]}")).Output);
    }

    [Fact]
    public async Task Recover_does_not_go_on_from_the_db_of_another_cluster()
    {
        using var fixture = EtcdFixture.Unpack("etcd-3.4.23-v3");
        var (own, other) = (await RestoreAsync("own"), await RestoreAsync("other"));
        File.Copy(Path.Combine(other, "member", "snap", "db"), Path.Combine(own, "member", "snap", "db"), overwrite: true);

        Assert.Matches("of no use: .* is of another cluster", (await RunAsync($"recover {own}")).Errors);

        async Task<string> RestoreAsync(string name)
        {
            await RunAsync($"restore --data-dir {fixture.DataDirectories[0]} --output-dir {_directory.Child(name)}");
            return Path.Combine(_directory.Child(name), "default");
        }
    }

    [Fact]
    public async Task Scrub_says_if_no_member_responds()
    {
        var result = await Netcdctl.RunAtAsync($"http://127.0.0.1:{FreePorts.Take()}", "--no-sync", "scrub");

        Assert.True(result.ExitCode == 2 && result.Errors.Contains("no member accepts", StringComparison.Ordinal), $"{result}");
    }

    private static Task<CtlResult> RunAsync(string line) => Netcdctl.RunAsync("netcdctl", line.Trim().Split(' '), input: "");
}
