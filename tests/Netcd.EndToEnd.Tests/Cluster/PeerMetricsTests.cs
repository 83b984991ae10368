using System.Text.RegularExpressions;
using Netcd.EndToEnd.Tests.Cluster.Running;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster;

/// <summary>The peer metrics that etcd's alert rules and dashboards query.</summary>
[Collection(ClusterCollection.Name)]
public sealed partial class PeerMetricsTests
{
    [Fact]
    public async Task Bytes_and_round_trip_times_are_reported_per_peer()
    {
        await using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(TestServers.Netcd, members: 3));
        await cluster.Members[0].PutAsync("/key", new string('x', 10_000));

        foreach (var member in cluster.Members)
        {
            var metrics = await Poll.UntilAsync(
                "both others have answered a probe", async () => await ReadAsync(member) is var text
                    && Samples(text, "etcd_network_peer_round_trip_time_seconds_count{To=") is [> 0, > 0] ? text : null,
                explain: () => "");

            Assert.All(Samples(metrics, "etcd_network_peer_sent_bytes_total{To="), bytes => Assert.NotEqual(0, bytes));
            Assert.All(Samples(metrics, "etcd_network_peer_received_bytes_total{From="), bytes => Assert.NotEqual(0, bytes));
            Assert.Equal([1, 1], Samples(metrics, "etcd_network_active_peers{Local="));
            Assert.Equal([0, 0], Samples(metrics, "netcd_network_duplicate_peer{From="));
            Assert.Equal(2, Samples(metrics, "etcd_network_peer_sent_failures_total{To=").Length);
        }

        var leader = await ReadAsync(await cluster.LeaderAsync());
        Assert.All(Samples(leader, "etcd_network_peer_sent_bytes_total{To="), bytes => Assert.InRange(bytes, 10_000, 1_000_000));
    }

    private static async Task<string> ReadAsync(ProcessMember member) => (await member.GetAsync("/metrics")).Body;

    private static double[] Samples(string metrics, string prefix) =>
    [
        .. metrics.Split('\n').Where(line => line.StartsWith(prefix, StringComparison.Ordinal))
            .Select(line => double.Parse(Number().Match(line).Value, System.Globalization.CultureInfo.InvariantCulture)),
    ];

    [GeneratedRegex(@"\S+$")]
    private static partial Regex Number();
}
