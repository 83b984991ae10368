using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Disk.Reading;
using Netcd.TestKit.Fixtures;

namespace Netcd.Ctl.Tests.Recovery;

/// <summary>What <c>recover</c> makes of copies that are no whole member.</summary>
public sealed class RecoverCopiesTests : IDisposable
{
    private readonly EtcdFixture _fixture = EtcdFixture.Unpack("etcd-3.4.23-v3");

    private string Data => _fixture.DataDirectories[0];

    private string Db => Path.Combine(Data, "member", "snap", "db");

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public async Task A_db_without_a_WAL_is_restored()
    {
        Array.ForEach(Directory.GetFiles(Path.Combine(Data, "member", "wal")), File.Delete);

        Assert.Contains($"restore --snapshot {Db} ", await RunAsync(exitCode: 0, "recover", Data), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_db_whose_WAL_may_be_in_another_folder_is_restored_only_on_request()
    {
        var wal = Path.Combine(Data, "elsewhere");
        Directory.Move(Path.Combine(Data, "member", "wal"), wal);

        Assert.Contains("has a --wal-dir", await RunAsync(exitCode: 5, "recover", Data), StringComparison.Ordinal);
        Assert.Matches("is intact", await RunAsync(exitCode: 0, "recover", "--data-dir", Data, "--wal-dir", wal));
        Assert.Contains($"--snapshot {Db} ", await RunAsync(exitCode: 0, "recover", Data, "--from", Data), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_backup_directory_is_restored_with_its_log_unless_the_member_is_intact()
    {
        var backup = Path.Combine(Data, "nightly");
        await RunAsync(exitCode: 0, "backup", "--data-dir", Data, "--backup-dir", backup);

        Assert.Contains($"restore --data-dir {backup} ", await RunAsync(exitCode: 0, "recover", backup), StringComparison.Ordinal);
        Assert.DoesNotContain($"--data-dir {backup}", await RunAsync(exitCode: 0, "recover", backup, Data), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_snapshot_file_that_is_ahead_of_the_members_is_among_the_choices()
    {
        var older = Path.Combine(Data, "older");
        await RunAsync(exitCode: 0, "restore", "--data-dir", Data, "--without-v3", "--bump-revision=0", "--output-dir", older);
        var member = Path.Combine(older, "default");

        var question = await RunAsync(exitCode: 5, "recover", member, Db);
        var steps = await RunAsync(exitCode: 0, "recover", member, Db, "--from", Db);

        Assert.Matches(@"db has v3 keys: [1-9]\d*, v2 keys: 0, v3 users: \d+, last revision: \d+", question);
        Assert.Contains($"\n  --from {Db}  v3 keys: ", question, StringComparison.Ordinal);
        Assert.Contains($"restore --snapshot {Db} ", steps, StringComparison.Ordinal);
    }

    [Fact]
    public async Task One_member_of_three_is_not_preferred_to_a_backup_whose_v2_keys_may_be_newer()
    {
        using var cluster = EtcdFixture.Unpack("etcd-2.3.8-cluster3");
        var backup = Path.Combine(Data, "nightly");
        await RunAsync(exitCode: 0, "backup", "--data-dir", cluster.DataDirectories[1], "--backup-dir", backup);

        var question = await RunAsync(exitCode: 5, "recover", cluster.DataDirectories[0], backup);

        Assert.Contains("you must choose", question, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Two_clusters_are_a_fork_whose_sides_can_be_chosen_although_their_members_have_one_name()
    {
        string[] members = [Path.Combine(Data, "full", "default"), Path.Combine(Data, "empty", "default")];
        await RunAsync(exitCode: 0, "restore", "--data-dir", Data, "--output-dir", Path.Combine(Data, "full"));
        await RunAsync(exitCode: 0, "restore", "--data-dir", Data, "--without-v3", "--output-dir", Path.Combine(Data, "empty"));

        var lines = (await RunAsync(exitCode: 5, ["recover", .. members])).TrimEnd().Split('\n');

        Assert.Matches("v3 keys: [1-9]", lines[^3]);
        Assert.Matches("v3 keys: 0", lines[^2]);
        Assert.DoesNotMatch("--from", lines[^1]);
        foreach (var (member, line) in members.Zip(lines[^3..]))
        {
            var steps = await RunAsync(exitCode: 0, ["recover", .. members, .. line.Trim().Split(' ')[..2]]);
            Assert.Contains($"restore --data-dir {member} ", steps, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_restored_directory_names_the_first_cluster_also_after_a_backup_or_from_a_db()
    {
        var backup = Path.Combine(Data, "nightly");
        await RunAsync(exitCode: 0, "backup", "--data-dir", Data, "--backup-dir", backup);

        await RunAsync(exitCode: 0, "restore", "--data-dir", backup, "--output-dir", Path.Combine(Data, "a"));
        await RunAsync(exitCode: 0, "restore", "--snapshot", Db, "--recovery", "--output-dir", Path.Combine(Data, "b"));

        var first = Open(Data).Read().Content.Metadata.Cluster;
        Assert.All(["a", "b"], name => Assert.Contains(first, Open(Path.Combine(Data, name, "default")).RestoredFrom));

        static DirectoryReader Open(string path) =>
            new(new PhysicalFileSystem(), new DataDirectoryOptions { Path = path, LeavesV3DataUntouched = true });
    }

    private static async Task<string> RunAsync(int exitCode, params string[] arguments)
    {
        var result = await Netcdctl.RunAsync("netcdctl", arguments, input: "");
        Assert.True(result.ExitCode == exitCode, result.ToString());
        return result.Output;
    }
}
