using Netcd.EndToEnd.Tests.Clients;
using Netcd.EndToEnd.Tests.Cluster.Recording;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster.Mixed;

/// <summary>The last release is built from the history.</summary>
[Collection(ClusterCollection.Name)]
[Trait("Tier", "Release")]
public sealed class LastReleaseTests
{
    private const int LargeValues = 24;

    [Fact]
    public async Task A_cluster_with_TLS_users_and_a_backup_upgrades_and_rolls_back_with_the_same_flags()
    {
        var last = NetcdRelease.BuildLast();
        await using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(last.Server, members: 3) with
        {
            CertificatesBy = last.Netcdctl,
            HasUsers = true,
            BackupUrl = "backup",
            SnapshotCount = 50,
            ExtraFlags = ["--bcrypt-cost=4", "--enable-v2"], // The test reads v2 without a login.
            Configure = static member => member with { HeapMiB = 128, HeartbeatMs = 100, ElectionMs = 1000 },
        });
        await using var writer = new V3Writer(cluster, "app");
        var round = 0;
        foreach (var program in (ServerProgram[])[TestServers.Netcd, last.Server, TestServers.Netcd])
        {
            foreach (var member in cluster.Members)
            {
                await writer.WaitForWritesAsync(20);
                await (member == cluster.Members[round] ? member.KillAsync() : member.StopAsync());
                member.LaunchAs(program);
                await cluster.WaitUntilHealthyAsync();
            }

            // So much gives the members a saved index, which the other release must open.
            var app = await cluster.Members[round++].AsAsync("app");
            for (var number = 0; number < LargeValues; number++)
            {
                await app.PutAsync($"app/large/{number}", new string((char)('0' + round), 256 * 1024));
            }

            await Poll.UntilAsync(
                "a saved index", () => cluster.Members.All(static member => File.Exists($"{member.Options.DataDir}/member/index")));
        }

        var root = await cluster.Members[0].AsAsync("root");
        await writer.AssertNothingLostAsync(root);
        var revision = await root.PutAsync("app/mark", "last");
        var keys = await ReadAsync(root);
        foreach (var member in cluster.Members)
        {
            Assert.Equal(keys, await ReadAsync(await member.AsAsync("root")));
        }

        await (await cluster.LeaderAsync()).StopAsync(); // A stop uploads the last writes.
        foreach (var (netcdctl, folder) in new[] { (TestServers.Netcdctl, "new"), (last.Netcdctl, "old") })
        {
            var output = Path.Combine(cluster.Folder, folder);
            ChildProcess.Succeed(netcdctl, ["restore", .. cluster.Backup!.Flags, "--revision", $"{revision}", "--output-dir", output]);
            var options = new ServerOptions { DataDir = Path.Combine(output, "default") };
            using var restored = await ServerProcess.StartAsync(folder == "old" ? last.Server : TestServers.Netcd, options);
            Assert.Equal(keys, await ReadAsync(await new V3GatewayClient(options).LogInAsync("root", "root")));
        }
    }

    private static async Task<string> ReadAsync(V3GatewayClient root) =>
        (await root.CallAsync("kv/range", $"{{{V3GatewayClient.AllKeys}}}"))["kvs"]!.ToJsonString();
}
