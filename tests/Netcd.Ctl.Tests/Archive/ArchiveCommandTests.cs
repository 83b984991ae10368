using System.Text.RegularExpressions;
using Netcd.Client.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Disk.Objects;
using Netcd.S3;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Network;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Archive;

/// <summary>Tests the continuous backup with real servers.</summary>
[Trait("Tier", "Integration")]
public sealed class ArchiveCommandTests : ContinuousBackupTest
{
    [Fact]
    public async Task A_deletion_is_found_undone_and_restored_from_an_encrypted_bucket()
    {
        await File.WriteAllTextAsync(Folder.Child("key"), $"\ufeff{new string('A', 64)}\r\n");
        Backup = ["--backup-url", $"s3://{S3Mock.Bucket}/prod", "--backup-key-file", Folder.Child("key")];
        using var member = await StartAsync(NetcdProgram, new ServerOptions { DataDir = Folder.Child("first") });
        await WaitForAsync("1 base");
        var lease = (await member.V3.Leases.GrantAsync(new LeaseGrantRequest { TTL = 600 })).ID;
        await member.V2.Keys.SetAsync("/app/sub/_hidden", "old");
        await member.V2.Keys.SetAsync("/app/ttl", "old", new WriteOptions { TimeToLive = TimeSpan.FromHours(1) });
        await member.PutAsync("ns/a", "1");
        await member.PutAsync("ns/b", "2", lease);
        await member.PutAsync("ns/c", "3"); // Revision 4.
        await member.V3.Leases.RevokeAsync(new LeaseRevokeRequest { ID = lease });
        await member.PutAsync("ns/c", "wrong");
        await member.PutAsync("ns/d", "new");
        await member.V2.Keys.DeleteAsync("/app", new DeleteOptions { Recursive = true });
        await member.V2.Keys.SetAsync("/app/later/key", "new");
        await member.V2.Keys.SetAsync("/app/later/_hidden/_key", "new");
        await member.V2.Keys.SetAsync("/app/_later", "new");
        await member.PutAsync("other", "stays"); // Revision 8.
        await member.V3.Keys.CompactAsync(new CompactionRequest { Revision = 8 });
        await WaitForAsync("(revision 8,");

        Assert.Equal(
            ["revision 3  PUT ns/b", "revision 5  DELETE ns/b"],
            (await SucceedAsync("archive", "changes", "ns/b", "--api", "3")).TrimEnd().Split('\n').Select(static line => line[26..]));
        Assert.Contains(
            "DELETE /app/sub/_hidden", await SucceedAsync("archive", "changes", "/app", "--api", "v2"), StringComparison.Ordinal);
        Assert.Contains("restore as recorded", await SucceedAsync("archive", "verify"), StringComparison.Ordinal);
        Assert.Contains("The backup is current", (await member.RunAsync("doctor")).Output, StringComparison.Ordinal);

        string[] undo = ["--endpoints", member.Url, "--api", "3", "undo", "--revision", "4"];
        Assert.StartsWith(
            "+ ns/b: 2\n~ ns/c: wrong -> 3\n- ns/d: new\n3 keys would",
            await SucceedAsync([.. undo, "ns/", "-n"]), StringComparison.Ordinal);
        Assert.Equal("a=1 c=wrong d=new", await member.ListAsync("ns/"));
        await SucceedAsync([.. undo, "ns/"]);
        await SucceedAsync([.. undo, "/app", "--api", "v2"]);
        Assert.Equal("ns/a=1 ns/b=2* ns/c=3 other=stays", await member.ListAsync(""));
        Assert.Equal(
            ("old", null),
            (await member.V2.Keys.FindValueAsync("/app/sub/_hidden"), await member.V2.Keys.FindValueAsync("/app/later/key")));
        Assert.Null(await member.V2.Keys.FindValueAsync("/app/_later"));
        Assert.Null(await member.V2.Keys.FindValueAsync("/app/later/_hidden/_key"));
        Assert.NotNull((await member.V2.Keys.GetAsync("/app/ttl")).Node.TimeToLive);
        Assert.StartsWith("0 keys", await SucceedAsync([.. undo, "/app", "--api", "v2"]), StringComparison.Ordinal);
        await member.Server.KillAsync();

        var options = new ServerOptions { DataDir = Folder.Child("new/n1") };
        await SucceedAsync(
            "restore", "--revision", "4", "--output-dir", Folder.Child("new"), "--initial-cluster", $"n1={options.PeerUrl}");
        using var restored = await StartAsync(NetcdProgram, options);
        Assert.Equal(("a=1 b=2* c=3", "old"), (await restored.ListAsync("ns/"), await restored.V2.Keys.FindValueAsync("/app/ttl")));
        var later = (await restored.PutAsync("later", "1")).Header.Revision;
        Assert.InRange(later, 1_000_000_009, 1_000_000_100);
        var history = (await WaitForAsync($"(revision {later},")).Output.Split('\n')[1].Split(' ')[1];
        Assert.Contains($"(revision {later},", await SucceedAsync("restore", "--history", history, "--output-file", Folder.Child("x")));
        await restored.DeleteAsync("later");
        await SucceedAsync("--endpoints", restored.Url, "undo", "later", "--api", "3", "--revision", $"{later}");
        Assert.Equal("=1", await restored.ListAsync("later"));
        await File.WriteAllTextAsync(Folder.Child("key"), new string('b', 64));
        Assert.Contains("another key", (await RunAsync("archive", "list")).Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_locked_bucket_restores_after_its_objects_were_overwritten_and_deleted()
    {
        Backup = ["--backup-url", $"s3://{S3Mock.Bucket}"];
        using var member = await StartAsync(NetcdProgram, new ServerOptions { DataDir = Folder.Child("first") });
        await member.PutAsync("key", "kept");
        await WaitForAsync("(revision 2,");
        await member.Server.KillAsync();
        using var s3 = new S3ObjectStore(
            new BucketUrl(IsAzure: false, S3Mock.Bucket, ""), name => S3.Variables.GetValueOrDefault(name, ""));
        s3.Delete(s3.List("parts/", after: "")[0]);
        string[] save = ["restore", "--output-file", Folder.Child("saved.db")];
        Assert.Contains("Add --include-deleted to read them too", (await RunAsync(save)).Errors, StringComparison.Ordinal);
        await SucceedAsync([.. save, "--include-deleted"]);
        foreach (var name in s3.List("", after: ""))
        {
            s3.Delete(name);
            s3.TryCreate(name, "forged"u8.ToArray());
            s3.Delete(name);
        }

        var options = new ServerOptions { DataDir = Folder.Child("new/n1") };
        string[] restore = ["restore", "--output-dir", Folder.Child("new"), "--initial-cluster", $"n1={options.PeerUrl}"];
        Assert.Contains("deleted versions of one. Add --include-deleted", (await RunAsync(restore)).Errors, StringComparison.Ordinal);
        S3.VersionTag = "Generation";
        Assert.Contains("oldest generation", (await RunAsync([.. restore, "--include-deleted"])).Errors, StringComparison.Ordinal);
        S3.VersionTag = "VersionId";
        await SucceedAsync([.. restore, "--include-deleted"]);

        using var restored = await StartAsync(NetcdProgram, options);
        Assert.Equal("key=kept", await restored.ListAsync(""));
    }

    [Fact]
    public async Task One_netcd_among_etcds_keeps_a_backup_that_etcd_restores()
    {
        Backup = ["--backup-url", Folder.Child("backup")];

        // The etcd leads, and stays the leader on a busy machine.
        using var cluster = await ProcessCluster.StartAsync(new ProcessClusterOptions
        {
            Programs = [ServerProgram.Etcd, NetcdProgram with { Arguments = [.. Backup, "--initial-election-tick-advance=false"] }],
            Configure = static options => options with { ElectionMs = options.Name == "n1" ? 4000 : 40_000, Extra = ["--bcrypt-cost=4"] },
        });
        var first = cluster.Members[0].Options;
        await WaitForAsync("1 base");
        string[] root = ["--user", "root:secret"];
        await EtcdctlV3.RunAsync(first, "user", "add", "root:secret");
        await EtcdctlV3.RunAsync(first, "auth", "enable");
        await EtcdctlV3.RunAsync(first, [.. root, "put", "key", "value"]);
        await WaitForAsync("(revision 2,");
        Assert.EndsWith(
            "PUT key  by root\n", await SucceedAsync("archive", "changes", "key", "--since", "1h", "--api", "3"), StringComparison.Ordinal);
        await SucceedAsync("archive", "verify");

        var (file, next) = (Folder.Child("saved.db"), new ServerOptions { Name = "next", DataDir = Folder.Child("next") });
        await SucceedAsync("restore", "--output-file", file);
        await EtcdctlV3.RunAsync(
            next, "snapshot", "restore", file, "--data-dir", next.DataDir, "--name", "next", "--initial-cluster", $"next={next.PeerUrl}",
            "--initial-advertise-peer-urls", next.PeerUrl);
        using var restored = await ServerProcess.StartAsync(ServerProgram.Etcd, next);
        Assert.Matches(
            new Regex("\"Revision\" : 1000000002.*\"Value\" : \"value\"", RegexOptions.Singleline),
            await EtcdctlV3.RunAsync(next, [.. root, "get", "key", "-w", "fields"]));
    }

    [Fact]
    public async Task What_was_saved_before_the_key_is_reported_as_clear_text()
    {
        Backup = ["--backup-url", Folder.Child("backup")];
        var options = new ServerOptions { DataDir = Folder.Child("data") };
        using var before = await StartAsync(NetcdProgram, options);
        await WaitForAsync("1 base");
        await before.Server.KillAsync();
        await File.WriteAllTextAsync(Folder.Child("key"), new string('a', 64));
        Backup = [.. Backup, "--backup-key-file", Folder.Child("key")];
        using var member = await StartAsync(NetcdProgram, options);

        Assert.Contains("a part that is not encrypted", (await WaitForAsync("1 base")).Errors, StringComparison.Ordinal);
        await Poll.UntilAsync(
            "doctor sees it",
            async () =>
                (await member.RunAsync("doctor", "--production")).Output.Contains("clear text", StringComparison.Ordinal) ? "" : null,
            static () => "");
    }

    [Theory]
    [InlineData("restore --output-dir out --at 2026-03-01", "takes a time such as")]
    [InlineData("restore --output-dir out --at 2999-03-01T12:00Z", "in the future")]
    [InlineData("restore --output-dir out --at 1h --revision 3", "only one of")]
    [InlineData("restore --output-dir out --snapshot file", "cannot be combined")]
    [InlineData("restore --output-dir out", "there is no backup at")]
    public Task A_mistake_is_named(string command, string message) => AssertRefusedAsync(command, message);
}
