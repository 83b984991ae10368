using System.Text;
using Netcd.TestKit.Clusters;

namespace Netcd.EndToEnd.Tests.Cluster;

[Collection(ClusterCollection.Name)]
public sealed class DamagedClusterTests
{
    private const int Keys = 12;

    [Fact]
    public async Task Members_that_were_all_damaged_while_stopped_heal_each_other_over_tls()
    {
        await using var cluster = await ProcessCluster.StartAsync(
            ProcessClusterOptions.Of(TestServers.Netcd, members: 3) with { HasPeerTls = true, ExtraFlags = ["--peer-auto-tls"] });
        for (var key = 0; key < Keys; key++)
        {
            await cluster.Members[0].PutV3Async($"k{key}", ValueOf(key));
        }

        await AssertAllKeysAsync(cluster);
        await Task.WhenAll(cluster.Members.Select(static member => member.KillAsync()));
        foreach (var (number, member) in cluster.Members.Index())
        {
            var segment = Assert.Single(Directory.GetFiles(Path.Combine(member.Options.DataDir, "member", "wal"), "*.wal"));
            var bytes = await File.ReadAllBytesAsync(segment);
            bytes[bytes.AsSpan().IndexOf(Encoding.UTF8.GetBytes(ValueOf(3 * number)))] ^= 1;
            await File.WriteAllBytesAsync(segment, bytes);
        }

        foreach (var member in cluster.Members)
        {
            member.Launch();
        }

        await cluster.WaitUntilHealthyAsync();

        await AssertAllKeysAsync(cluster);
        Assert.Contains(cluster.Members, static member => member.Log.Contains("the WAL is whole again", StringComparison.Ordinal));
    }

    private static string ValueOf(int key) => $"value {key:00}";

    private static async Task AssertAllKeysAsync(ProcessCluster cluster)
    {
        foreach (var member in cluster.Members)
        {
            for (var key = 0; key < Keys; key++)
            {
                var response = await member.CallAsync("kv/range", $$"""{"key":"{{V3Gateway.Base64($"k{key}")}}"}""");
                Assert.Equal(V3Gateway.Base64(ValueOf(key)), $"{response["kvs"]?[0]?["value"]}");
            }
        }
    }
}
