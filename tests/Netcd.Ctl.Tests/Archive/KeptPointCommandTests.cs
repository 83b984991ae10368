using System.Text.Json.Nodes;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Archive;

/// <summary>Keeps, reads and deletes points in the backup of a real member.</summary>
[Trait("Tier", "Integration")]
public sealed class KeptPointCommandTests : ContinuousBackupTest
{
    public KeptPointCommandTests()
    {
        File.WriteAllText(Folder.Child("key"), new string('a', 64));
        Backup = ["--backup-url", Folder.Child("backup"), "--backup-key-file", Folder.Child("key")];
    }

    [Fact]
    public async Task A_named_point_is_undone_to_and_restored_without_its_timeline_and_as_no_other_time()
    {
        using (var member = await StartAsync(NetcdProgram, new ServerOptions { DataDir = Folder.Child("member") }))
        {
            await WaitForAsync("1 base");
            await member.PutAsync("app/a", "right");
            await WaitForAsync("(revision 2,");
            Assert.Matches(@"^Kept v1.2 of history \w+: \S+ \(revision 2,", await SucceedAsync("archive", "keep", "v1.2"));
            await member.PutAsync("app/a", "mistake");
            await member.PutAsync("app/b", "mistake");
            await WaitForAsync("(revision 4,");
            Assert.Matches(@"^.* app/a\b.*\n.* app/b\b.*\n$", await SucceedAsync("archive", "changes", "app/", "--kept", "v1.2"));

            await SucceedAsync("--endpoints", member.Url, "undo", "app/", "--kept", "v1.2");

            Assert.Equal("a=right", await member.ListAsync("app/"));
            Assert.Contains("\nkept:      v1.2 of", (await RunAsync("archive", "status")).Output, StringComparison.Ordinal);
            await AssertFailsAsync("is only", "--endpoints", member.Url, "undo", "app/", "--kept", "v1.2", "--at", "0s");
        }

        foreach (var folder in Directory.GetDirectories(Folder.Child("backup")).Except([Folder.Child("backup/kept")]))
        {
            Directory.Delete(folder, recursive: true);
        }

        Assert.Equal(2, (long?)JsonNode.Parse(await SucceedAsync("archive", "list", "-w", "json"))?["revision"]);
        await SucceedAsync("archive", "verify", "--kept", "v1.2");
        string[] restore = ["restore", "--output-dir", Folder.Child("new")];
        await AssertFailsAsync("only kept points", restore);
        await AssertFailsAsync("is only", [.. restore, "--kept", "v1.2", "--at", "0s"]);
        await AssertFailsAsync("is only", [.. restore, "--kept", "v1.2", "--revision", "3"]);
        await AssertFailsAsync("Leave out --history", [.. restore, "--kept", "v1.2", "--history", "0000abcd"]);
        await SucceedAsync([.. restore, "--kept", "v1.2"]);
        using var restored = await StartAsync(NetcdProgram, new ServerOptions { DataDir = Folder.Child("new/default") });
        Assert.Equal("a=right", await restored.ListAsync("app/"));
    }

    [Fact]
    public async Task A_name_is_free_again_after_a_confirmed_deletion_and_a_point_keeps_its_key()
    {
        using (await StartAsync(NetcdProgram, new ServerOptions { DataDir = Folder.Child("member"), Extra = ["--backup-keep=daily=1"] }))
        {
            await WaitForAsync("kept point auto-");
        }

        await AssertFailsAsync("lower-case", "archive", "keep", "../name");
        await AssertFailsAsync("lower-case", "archive", "keep", "auto-1");
        await SucceedAsync("archive", "keep", "name");
        await AssertFailsAsync("archive delete --kept name", "archive", "keep", "name");
        await AssertFailsAsync("add --yes", "archive", "delete", "--kept", "name");
        await AssertFailsAsync("no kept point", "archive", "delete", "--kept", "", "--yes");
        await SucceedAsync("archive", "delete", "--kept", "name", "--yes");

        await File.WriteAllTextAsync(Folder.Child("key"), $"{new string('b', 64)}\n{new string('a', 64)}");
        await SucceedAsync("archive", "keep", "name");
        await File.WriteAllTextAsync(Folder.Child("key"), new string('a', 64));
        Assert.Matches("kept point name .* has another key", await SucceedAsync("archive", "list"));
        await File.WriteAllTextAsync(Folder.Child("key"), new string('b', 64));
        await SucceedAsync("archive", "verify", "--kept", "name");
    }

    [Fact]
    public async Task Only_an_old_timeline_is_deleted_with_all_that_belongs_to_it()
    {
        using (await StartAsync(NetcdProgram, new ServerOptions { DataDir = Folder.Child("member") }))
        {
            await WaitForAsync("1 base");
        }

        var own = (await SucceedAsync("archive", "list")).Split(' ')[1];
        var (cluster, one, old) = ($"{0xc1:x16}", $"{1:x16}", $"{DateTimeOffset.UtcNow.AddHours(-1).ToUnixTimeMilliseconds():x16}");
        var chain = $"{cluster}-0000abcd-{old}";
        var kept = $"kept/bases/{chain}-{one}-{old}=name";
        Plant(kept);
        var before = ListObjects();
        Plant(
            $"bases/{chain}-{one}-{old}", $"parts/{chain}-{one}-{old}/00000000", $"log/{chain}/{one}",
            $"heartbeats/{cluster}/{old}-0000abcd",
            $"bases/{0:x16}-0000abcd-{long.MaxValue:x16}-{0:x16}-{0:x16}", $"verifications/0000abcd/{old}.agent", $"left/{own}/0000abcd",
            $"writers/{cluster}-0000abcd/00000001-{string.Join('-', Enumerable.Repeat(one, 6))}", "left/0000abcd/0000ffff.dismissed");

        await AssertFailsAsync("may still be written", "archive", "delete", "--history", own, "--yes");
        await AssertFailsAsync("add --yes", "archive", "delete", "--history", "0000abcd");
        await AssertFailsAsync("either", "archive", "delete", "--history", "0000abcd", "--kept", "", "--yes");
        await SucceedAsync("archive", "delete", "--history", "0000abcd", "--yes");

        Assert.Equal(before.Append($"left/{own}/0000ffff.dismissed").Order(), ListObjects());

        List<string> ListObjects() =>
        [
            .. Directory.GetFiles(Folder.Child("backup"), "*", SearchOption.AllDirectories)
                .Select(path => Path.GetRelativePath(Folder.Child("backup"), path)).Order(),
        ];

        void Plant(params string[] names)
        {
            foreach (var path in names.Select(name => Folder.Child($"backup/{name}")))
            {
                Directory.CreateDirectory(Path.GetDirectoryName(path)!);
                File.WriteAllText(path, "of another key");
            }
        }
    }

    private async Task AssertFailsAsync(string message, params string[] arguments)
    {
        var result = await RunAsync(arguments);
        Assert.True(result.ExitCode == 1 && result.Errors.Contains(message, StringComparison.Ordinal), result.ToString());
    }
}
