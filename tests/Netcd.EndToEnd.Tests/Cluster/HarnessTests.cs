using System.Diagnostics;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Disks;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster;

/// <summary>The faults and options of <see cref="ProcessCluster"/> have an effect, or tests with them would prove nothing.</summary>
[Collection(ClusterCollection.Name)]
[Trait("Tier", "System")]
public sealed class HarnessTests
{
    [Fact]
    public void A_power_cut_drops_what_is_not_synced()
    {
        using var disk = new MountedDisk(megabytes: 16, "ext4");
        using (var file = File.Create(disk.Child("file")))
        {
            file.Write("synced"u8);
            file.Flush(flushToDisk: true);
            file.Position = 0;
            file.Write("cached"u8);
        }

        disk.CutPower();

        Assert.Equal("synced", File.ReadAllText(disk.Child("file")));
    }

    [Fact]
    public async Task A_write_waits_for_far_links_and_slow_disks_in_a_mixed_cluster_with_mutual_TLS()
    {
        await using var cluster = await ProcessCluster.StartAsync(new ProcessClusterOptions
        {
            Programs = [TestServers.Netcd, ServerProgram.Etcd35],
            CertificatesBy = TestServers.Netcdctl,
            HasCuttableLinks = true,
            FaultyCalls = DiskCalls.Syncs,
            Configure = static member => member with { ElectionMs = 4000 },
        });
        await cluster.MoveLeaderAsync(cluster.Members[0]);
        var delay = TimeSpan.FromMilliseconds(100);
        cluster.Network!.Latency = delay;
        cluster.Members.ToList().ForEach(member => member.DiskFaults!.Delay(delay));

        var clock = Stopwatch.StartNew();
        await cluster.Members[0].PutV3Async("key", "value");

        Assert.True(clock.Elapsed > 2.9 * delay, $"{clock.Elapsed} is less than a round trip and a sync.");
        Assert.All(cluster.Members, static member => Assert.StartsWith("https:", member.Options.ClientUrl, StringComparison.Ordinal));
    }
}
