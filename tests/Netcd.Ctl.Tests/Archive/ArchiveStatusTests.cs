using System.Globalization;
using System.Text.Json.Nodes;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Archive;

/// <summary>What the backup of a real member says of itself, and what a restore makes of that.</summary>
[Trait("Tier", "Integration")]
public sealed class ArchiveStatusTests : ContinuousBackupTest
{
    [Fact]
    public async Task The_status_is_good_only_after_a_verification_that_has_found_nothing()
    {
        Backup = ["--backup-url", Folder.Child("backup")];
        using var member = await StartAsync(NetcdProgram, new ServerOptions { DataDir = Folder.Child("member") });
        await WaitForAsync("1 base");
        await AssertFaultAsync("The backup was never verified");

        await SucceedAsync("archive", "verify");

        Assert.EndsWith("by archive verify\nThe backup is current and verified.\n", await SucceedAsync("archive", "status"));
        Assert.True((long?)JsonNode.Parse(await SucceedAsync("archive", "status", "-w", "json"))?["bytes"] > 0);
        Assert.Contains("is current and verified", (await RunAsync("--endpoints", member.Url, "doctor")).Output, StringComparison.Ordinal);

        await File.WriteAllTextAsync(Directory.GetFiles(Folder.Child("backup/parts"), "*", SearchOption.AllDirectories)[0], "damaged");
        Assert.Equal(5, (await RunAsync("archive", "verify")).ExitCode);
        await AssertFaultAsync("The last verification has failed");

        async Task AssertFaultAsync(string text)
        {
            foreach (var result in new[] { await RunAsync("archive", "status"), await RunAsync("--endpoints", member.Url, "doctor") })
            {
                Assert.True(result.ExitCode == 5 && result.Output.Contains(text, StringComparison.Ordinal), result.ToString());
            }
        }
    }

    [Fact]
    public async Task The_status_promises_only_what_has_all_its_objects()
    {
        Backup = ["--backup-url", Folder.Child("backup")];
        string lost;
        using (var member = await StartAsync(NetcdProgram, new ServerOptions { DataDir = Folder.Child("member") }))
        {
            await WaitForAsync("1 base");
            await PutAsync(member, revision: 2);
            await PutAsync(member, revision: 3);
            lost = Files("log").Max()!;
            await PutAsync(member, revision: 4);
        }

        await SucceedAsync("archive", "verify");
        Assert.Contains("\nencrypted: no\n", await SucceedAsync("archive", "status"), StringComparison.Ordinal);
        File.Move(lost, Folder.Child("lost"));

        await AssertFailsAsync(@"restores: .* to \S+ \(revision 2,(?s:.*)FAULT: The latest point does not restore: .* segment", "status");
        await AssertFailsAsync(@" to \S+ \(revision 2,", "list");
        await SucceedAsync("restore", "--revision", "2", "--output-file", Folder.Child("2.db"));

        File.Move(Folder.Child("lost"), lost);
        await SucceedAsync("archive", "status");
        Directory.Delete(Folder.Child("backup/parts"), recursive: true);
        await AssertFailsAsync(@"restores:  nothing(?s:.*)lost:      The backup's object parts/", "status");

        async Task PutAsync(BothApisFixture.TestMember member, int revision)
        {
            await member.PutAsync("key", $"{revision}");
            await WaitForAsync($"(revision {revision},");
        }
    }

    [Fact]
    public async Task Kept_points_are_verified_in_turn_and_a_damaged_one_is_a_fault_until_it_verifies_again()
    {
        await File.WriteAllTextAsync(Folder.Child("key"), new string('a', 64));
        Backup = ["--backup-url", Folder.Child("backup"), "--backup-key-file", Folder.Child("key")];
        using (await StartAsync(NetcdProgram, new ServerOptions { DataDir = Folder.Child("member") }))
        {
            await WaitForAsync("1 base");
        }

        await SucceedAsync("archive", "keep", "one");
        await SucceedAsync("archive", "keep", "two");
        var part = Files("kept/parts").First(static path => path.Contains("=two", StringComparison.Ordinal));
        File.Move(part, Folder.Child("part"));
        await AssertFailsAsync("FAULT: The kept point two .* is missing", "status");
        await File.WriteAllTextAsync(part, "damaged");

        Assert.Contains("kept point one", await SucceedAsync("archive", "verify"), StringComparison.Ordinal);
        Assert.Equal(5, (await RunAsync("archive", "verify")).ExitCode);
        Assert.Contains("kept point one", await SucceedAsync("archive", "verify"), StringComparison.Ordinal);
        await AssertFailsAsync("encrypted: yes\n(?s:.*)FAULT: The kept point two .* is damaged", "status");

        File.Move(Folder.Child("part"), part, overwrite: true);
        await SucceedAsync("archive", "verify", "--kept", "two");
        await SucceedAsync("archive", "status");
    }

    [Fact]
    public async Task A_failed_verification_gets_a_new_base_and_the_next_one_does_not_blame_that()
    {
        Backup = ["--backup-url", Folder.Child("backup")];
        var options = new ServerOptions { DataDir = Folder.Child("member") };
        using (await StartAsync(NetcdProgram, options))
        {
            await WaitForAsync("1 base");
        }

        var part = Files("parts")[0];
        File.Copy(part, Folder.Child("intact"));
        await File.WriteAllTextAsync(part, "damaged");
        Assert.Equal(5, (await RunAsync("archive", "verify")).ExitCode);
        using var member = await StartAsync(NetcdProgram, options);
        await WaitForAsync("2 bases");

        await SucceedAsync("restore", "--output-file", Folder.Child("latest.db"));
        Assert.Equal(5, (await RunAsync("archive", "verify")).ExitCode);
        Assert.Single(Files("readings"));
        var doctor = await Netcdctl.RunAsync("netcdctl", ["--endpoints", member.Url, "doctor"], input: "", S3.Variables);
        Assert.Contains("The backup has lost or damaged objects", doctor.Output, StringComparison.Ordinal);

        await AssertFailsAsync("Bring back an intact version", "status");
        File.Move(Folder.Child("intact"), part, overwrite: true);
        await SucceedAsync("archive", "verify");
        await SucceedAsync("archive", "status");
    }

    [Fact]
    public async Task A_verification_with_only_the_former_key_blames_no_base()
    {
        var (former, both) = (new string('a', 64), $"{new string('b', 64)}\n{new string('a', 64)}");
        Backup = ["--backup-url", Folder.Child("backup"), "--backup-key-file", Folder.Child("key")];
        foreach (var (keys, listed) in ((string, string)[])[(former, "1 base"), (both, "after a gap")])
        {
            await File.WriteAllTextAsync(Folder.Child("key"), keys);
            using var member = await StartAsync(NetcdProgram, new ServerOptions { DataDir = Folder.Child("member") });
            await WaitForAsync(listed);
        }

        await SucceedAsync("archive", "verify");
        await File.WriteAllTextAsync(Folder.Child("key"), former);
        Assert.Equal(5, (await RunAsync("archive", "verify")).ExitCode);
        await File.WriteAllTextAsync(Folder.Child("key"), both);

        await SucceedAsync("archive", "status");
    }

    [Fact]
    public async Task Doctor_refuses_the_backup_of_another_cluster_even_if_that_has_the_same_ID()
    {
        string[] backup = Backup = ["--backup-url", Folder.Child("backup")];
        var options = new ServerOptions { DataDir = Folder.Child("member") };
        using (await StartAsync(NetcdProgram, options))
        {
            await WaitForAsync("1 base");
        }

        await SucceedAsync("archive", "verify");
        Backup = ["--backup-url", Folder.Child("own")];
        using var other = await StartAsync(NetcdProgram, options with { DataDir = Folder.Child("other") });
        await WaitForAsync("1 base");
        await SucceedAsync("archive", "verify");
        Assert.Contains("is current and verified", (await RunAsync("--endpoints", other.Url, "doctor")).Output, StringComparison.Ordinal);
        Backup = backup;

        var result = await RunAsync("--endpoints", other.Url, "doctor");

        Assert.True(result.ExitCode == 5 && result.Output.Contains("is not this cluster's", StringComparison.Ordinal), $"{result}");
    }

    [Fact]
    public async Task A_restore_refuses_a_time_after_the_end_and_the_cluster_of_a_chosen_point_misses_no_later_write()
    {
        Backup = ["--backup-url", Folder.Child("backup")];
        var options = new ServerOptions { DataDir = Folder.Child("member") };
        using (var member = await StartAsync(NetcdProgram, options))
        {
            await WaitForAsync("1 base");
            await member.PutAsync("key", "right");
            await member.PutAsync("key", "mistake");
            await WaitForAsync("(revision 3,");
        }

        var later = DateTimeOffset.UtcNow.AddSeconds(30).ToString("u", CultureInfo.InvariantCulture);
        var refusal = await RunAsync("restore", "--at", later, "--output-file", Folder.Child("late.db"));
        Assert.Equal(1, refusal.ExitCode);
        var named = refusal.Errors.Split("give --at ")[1].Split(". ")[0];
        Assert.Contains("(revision 3,", await SucceedAsync("restore", "--at", named, "--output-file", Folder.Child("named.db")));
        Assert.Matches(@"It was current \d+ s ago", await SucceedAsync("restore", "--output-file", Folder.Child("latest.db")));

        await SucceedAsync("restore", "--revision", "2", "--output-dir", Folder.Child("new"), $"--initial-cluster=n1={options.PeerUrl}");
        using var restored = await StartAsync(NetcdProgram, options with { DataDir = Folder.Child("new/n1") });
        await WaitForAsync("(revision 1000000003,");
        Assert.False(Directory.Exists(Folder.Child("backup/left")));
        Assert.Single(Directory.GetDirectories(Folder.Child("backup/dismissed")));
    }

    [Fact]
    public async Task A_drill_beside_the_original_is_a_fault_and_no_dismissal_makes_a_restore_skip_a_cluster_that_runs()
    {
        Backup = ["--backup-url", Folder.Child("backup")];
        using var original = await StartAsync(NetcdProgram, new ServerOptions { DataDir = Folder.Child("member") });
        var own = (await WaitForAsync("1 base")).Output.Split(' ')[1];
        await original.PutAsync("key", "before");
        await WaitForAsync("(revision 2,");
        await SucceedAsync("restore", "--revision", "2", "--output-file", Folder.Child("drill.db"));
        string[] restore = ["restore", "--snapshot", Folder.Child("drill.db"), "--output-dir", Folder.Child("drill")];
        await Netcdctl.RunAsync("netcdctl", restore, input: "", S3.Variables);
        using var drill = await StartAsync(NetcdProgram, new ServerOptions { DataDir = Folder.Child("drill/default") });
        await WaitForAsync("(revision 2000000002,");
        Assert.False(Directory.Exists(Folder.Child("backup/left")));
        Assert.Contains("at the same time", (await RunAsync("archive", "status")).Output, StringComparison.Ordinal); // Although it is idle.
        await original.PutAsync("key", "after");
        await WaitForAsync("(revision 3,");
        await SucceedAsync("archive", "verify");

        Assert.Contains("may still be written", (await RunAsync("archive", "dismiss", "--history", own)).Errors, StringComparison.Ordinal);

        var status = await RunAsync("archive", "status");
        Assert.True(status.ExitCode == 5 && status.Output.Contains($"same time as history {own}", StringComparison.Ordinal), $"{status}");
        await SucceedAsync("archive", "status", "--history", own);
        Assert.Contains("Choose with --history", (await RunAsync("archive", "keep", "name")).Errors, StringComparison.Ordinal);
    }

    private string[] Files(string folder) => Directory.GetFiles(Folder.Child($"backup/{folder}"), "*", SearchOption.AllDirectories);

    private async Task AssertFailsAsync(string pattern, string command)
    {
        var result = await RunAsync("archive", command);
        Assert.True(result.ExitCode == 5, $"{result}");
        Assert.Matches(pattern, result.Output);
    }
}
