using Netcd.Disk.Files;
using Netcd.EndToEnd.Tests.Clients;
using Netcd.TestKit.HandOver;
using Netcd.TestKit.Processes;
using static Netcd.EndToEnd.Tests.Cluster.Releases.TestReleases;

namespace Netcd.EndToEnd.Tests.Cluster.Releases;

/// <summary>The stopped directories and snapshot files of any etcd release open in the server and in each tool.</summary>
[Trait("Tier", "Release")]
public sealed class ReleaseFileTests : IDisposable
{
    private const int Keys = 30;

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_stopped_directory_is_checked_dumped_copied_and_served(bool isKilled)
    {
        var (data, backup, restored) = (_directory.Child("data"), _directory.Child("backup"), _directory.Child("restored"));
        var options = new ServerOptions { DataDir = data, SnapshotCount = 20 };
        string hash;
        using (var etcd = await ServerProcess.StartAsync(Etcd.Server, options))
        {
            hash = await FillAsync(options);
            await (isKilled ? etcd.KillAsync() : etcd.StopAsync());
        }

        var check = await ChildProcess.RunAsync(TestServers.Netcd.Path, ["check", .. options.Arguments()], options.Environment);
        Assert.True(check.Status is 0 or 3, check.Output + check.Errors); // 3: a stopped etcd does not report its release.
        Assert.DoesNotContain("STOP", check.Output, StringComparison.Ordinal);
        await RunAsync(TestServers.Netcdctl, "verify", "--data-dir", data);
        Assert.Contains($"key-{Keys}", await RunAsync(TestServers.Netcdctl, "dump", "--data-dir", data), StringComparison.Ordinal);
        await RunAsync(TestServers.Netcdctl, "backup", "--data-dir", data, "--backup-dir", backup);
        await RunAsync(
            TestServers.Netcdctl, "restore", "--data-dir", data, "--output-dir", restored, "--initial-cluster", $"n1={options.PeerUrl}",
            "--bump-revision", "0");

        await AssertServedByBothAsync(options, hash);
        await AssertServedByBothAsync(options with { DataDir = backup, Extra = ["--force-new-cluster"] }, hash);
        await AssertServedByBothAsync(options with { DataDir = Path.Combine(restored, "n1") }, hash);
    }

    [Fact]
    public async Task Snapshot_files_go_both_ways()
    {
        var (theirs, ours, restored) = (_directory.Child("theirs.db"), _directory.Child("ours.db"), _directory.Child("restored"));
        var options = new ServerOptions { DataDir = _directory.Child("data") };
        var cluster = $"n1={options.PeerUrl}";
        string hash;
        using (await ServerProcess.StartAsync(Etcd.Server, options))
        {
            hash = await FillAsync(options);
            await RunAsync(Etcd.Tool("etcdctl"), "--endpoints", options.ClientUrl, "snapshot", "save", theirs);
        }

        await RunAsync(TestServers.Netcdctl, "verify", "--snapshot", theirs);
        await RunAsync(
            TestServers.Netcdctl, "restore", "--snapshot", theirs, "--output-dir", restored, "--initial-cluster", cluster,
            "--bump-revision", "0");
        options = options with { DataDir = Path.Combine(restored, "n1") };
        using (await ServerProcess.StartAsync(TestServers.Netcd, options))
        {
            await RunAsync(Etcd.Tool("etcdctl"), "--endpoints", options.ClientUrl, "snapshot", "save", ours);
        }

        await AssertServedByBothAsync(options, hash);
        options = options with { DataDir = _directory.Child("back") };
        await RunAsync(
            Etcd.Tool(Etcd.Version.Minor == 4 ? "etcdctl" : "etcdutl"), "snapshot", "restore", ours, "--data-dir", options.DataDir,
            "--name", "n1", "--initial-cluster", cluster, "--initial-advertise-peer-urls", options.PeerUrl);
        await AssertServedByBothAsync(options, hash);
    }

    private static async Task<string> FillAsync(ServerOptions options)
    {
        var client = new V3GatewayClient(options);
        await client.CallAsync("lease/grant", """{"ID":1,"TTL":3600}""");
        for (var number = 1; number <= Keys; number++)
        {
            await client.PutAsync($"key-{number}", "v", lease: number % 2);
        }

        return await client.HashAsync();
    }

    /// <summary>Starts netcd on a directory, kills it, and starts etcd on what it has left.</summary>
    private static async Task AssertServedByBothAsync(ServerOptions options, string hash)
    {
        using (var netcd = await ServerProcess.StartAsync(TestServers.Netcd, options))
        {
            Assert.Equal(hash, await new V3GatewayClient(options).HashAsync());
            await netcd.KillAsync();
        }

        if (!Etcd.ServesV2)
        {
            new HandOverChecker(Etcd.Version.Minor).Verify(new PhysicalFileSystem(), options.DataDir);
        }

        using (await ServerProcess.StartAsync(Etcd.Server, options with { Extra = [] }))
        {
            Assert.Equal(hash, await new V3GatewayClient(options).HashAsync());
        }
    }
}
