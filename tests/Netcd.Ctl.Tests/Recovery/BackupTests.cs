using Netcd.Ctl.Tests.Differential;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.Ctl.Tests.Recovery;

/// <summary>Tests that <c>backup</c> copies a running member's data directory, and that etcd and netcd start from the copy.</summary>
[Trait("Tier", "Integration")]
public sealed class BackupTests
{
    [Theory]
    [InlineData("etcd", "etcd", null)]
    [InlineData("etcd", "netcd", 20)]
    [InlineData("netcd", "netcd", null)]
    [InlineData("netcd", "etcd", 20)]
    public async Task A_backup_of_a_running_member_has_all_acknowledged_writes(string from, string to, int? snapshotCount)
    {
        const int Keys = 50;
        using var directory = new TemporaryDirectory();
        var options = new ServerOptions { DataDir = directory.Child("data"), SnapshotCount = snapshotCount };
        using (var server = await ServerProcess.StartAsync(ProgramOf(from), options))
        {
            for (var number = 0; number < Keys; number++)
            {
                Assert.Equal(
                    0, (await Netcdctl.RunAsync(["--endpoints", options.ClientUrl, "set", $"/k/{number}", $"{number}"], "")).ExitCode);
            }

            var backup = await Netcdctl.RunAsync(
                ["backup", "--data-dir", directory.Child("data"), "--backup-dir", directory.Child("copy")], "");

            Assert.Equal((0, ""), (backup.ExitCode, backup.Output));
            await server.StopAsync();
        }

        var restored = new ServerOptions { DataDir = directory.Child("copy"), Extra = ["--force-new-cluster"] };
        using var copy = await ServerProcess.StartAsync(ProgramOf(to), restored);
        for (var number = 0; number < Keys; number++)
        {
            Assert.Contains($"\"value\":\"{number}\"", (await copy.GetAsync($"/v2/keys/k/{number}")).Body, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Backup_prints_the_same_as_etcdctl()
    {
        using var directory = new TemporaryDirectory();
        var options = new ServerOptions { DataDir = directory.Child("data") };
        using (var server = await ServerProcess.StartAsync(ServerProgram.Etcd, options))
        {
            await server.StopAsync();
        }

        foreach (var flags in (string[][])[[], ["--with-v3"]])
        {
            string[] call = ["backup", "--data-dir", directory.Child("data"), .. flags, "--backup-dir"];
            var expected = await EtcdctlV2.RunAsync([.. call, directory.Child("theirs" + flags.Length)], "");
            var actual = await Netcdctl.RunAsync([.. call, directory.Child("ours" + flags.Length)], "");

            Assert.Equal(expected with { Errors = WithoutTimes(expected) }, actual with { Errors = WithoutTimes(actual) });
        }
    }

    [Fact]
    public async Task Etcd_reads_the_v3_keys_of_a_backup()
    {
        using var directory = new TemporaryDirectory();
        var options = new ServerOptions { DataDir = directory.Child("data") };
        using (var server = await ServerProcess.StartAsync(ServerProgram.Etcd, options))
        {
            await EtcdctlV3.RunAsync(options, "put", "colour", "red");
            await server.StopAsync();
        }

        var backup = await Netcdctl.RunAsync(
            ["backup", "--with-v3", "--data-dir", directory.Child("data"), "--backup-dir", directory.Child("copy")], "");

        Assert.Equal(0, backup.ExitCode);
        var restored = new ServerOptions { DataDir = directory.Child("copy"), Extra = ["--force-new-cluster"] };
        using var copy = await ServerProcess.StartAsync(ServerProgram.Etcd, restored);
        await EtcdctlV3.RunAsync(restored, "put", "shape", "round");
        Assert.Equal("colour\nred\nshape\nround\n", await EtcdctlV3.RunAsync(restored, "get", "", "--prefix"));
    }

    [Theory]
    [InlineData("backup", null)]
    [InlineData("backup", 10)]
    [InlineData("restore", null)]
    [InlineData("restore", 10)]
    public async Task A_copy_for_etcd_2_3_has_its_format_and_cluster_version(string command, int? snapshotCount)
    {
        using var directory = new TemporaryDirectory();
        var options = new ServerOptions { DataDir = directory.Child("data"), SnapshotCount = snapshotCount };
        using (var server = await ServerProcess.StartAsync(ServerProgram.Etcd, options))
        {
            for (var number = 0; number < 30; number++)
            {
                Assert.Equal(201, (await server.SendAsync(RawRequest.WithForm("PUT", $"/v2/keys/k/{number}", $"value={number}"))).Status);
            }

            await server.StopAsync();
        }

        string[] destination = command == "backup"
            ? ["--backup-dir", directory.Child("n1")]
            : ["--output-dir", directory.Path, "--initial-cluster", $"n1={options.PeerUrl}"];
        var result = await Netcdctl.RunAsync([command, "--dialect", "2.3", "--data-dir", options.DataDir, .. destination], "");

        Assert.True(result.ExitCode == 0, result.ToString());
        Assert.False(File.Exists(directory.Child("n1/member/snap/db")));

        // netcd reads it as etcd 2.3 does. Neither would start if it found a later version.
        using var copy = await ServerProcess.StartAsync(
            ProgramOf("netcd"),
            options with { DataDir = directory.Child("n1"), Extra = command == "backup" ? ["--force-new-cluster"] : [] });
        Assert.Equal("{\"etcdserver\":\"2.3.8\",\"etcdcluster\":\"2.3.0\"}", (await copy.GetAsync("/version")).Body);
        Assert.Contains("\"value\":\"0\"", (await copy.GetAsync("/v2/keys/k/0")).Body, StringComparison.Ordinal);
        Assert.Contains("\"value\":\"29\"", (await copy.GetAsync("/v2/keys/k/29")).Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_backup_for_etcd_2_3_with_v3_keys_is_rejected()
    {
        using var directory = new TemporaryDirectory();

        var refused = await Netcdctl.RunAsync(["backup", "--dialect", "2.3", "--with-v3", "--backup-dir", directory.Child("copy")], "");

        Assert.Equal((1, "Error:  etcd 2.3 has no v3 keys: leave out --with-v3, or --dialect 2.3. Nothing was copied.\n"),
            (refused.ExitCode, refused.Errors));
        Assert.False(Directory.Exists(directory.Child("copy")));
    }

    [Fact]
    public async Task Backup_overwrites_nothing_and_reports_a_missing_source()
    {
        using var directory = new TemporaryDirectory();
        Directory.CreateDirectory(directory.Child("full/member/snap/x"));
        Directory.CreateDirectory(directory.Child("data/member/snap"));
        Directory.CreateDirectory(directory.Child("data/member/wal"));

        var missing = await Netcdctl.RunAsync(["backup", "--data-dir", directory.Child("no"), "--backup-dir", directory.Child("copy")], "");
        var full = await Netcdctl.RunAsync(["backup", "--data-dir", directory.Child("data"), "--backup-dir", directory.Child("full")], "");

        Assert.Equal(
            (1, $"open {directory.Child("no/member/snap")}: no such file or directory\n"), (missing.ExitCode, WithoutTimes(missing)));
        Assert.Equal(1, full.ExitCode);
        Assert.EndsWith("to be empty, got [\"x\"]\n", full.Errors, StringComparison.Ordinal);
        Assert.False(Directory.Exists(directory.Child("copy")));
    }

    private static ServerProgram ProgramOf(string name) =>
        name == "etcd" ? ServerProgram.Etcd : ServerProgram.Netcd(typeof(BackupTests).Assembly);

    private static string WithoutTimes(CtlResult outcome) =>
        string.Join('\n', outcome.Errors.Split('\n').Select(line => line.Split(" I | ")[^1]));
}
