using System.Text.RegularExpressions;
using Netcd.EndToEnd.Tests.Cluster.Recording;
using Netcd.TestKit.Clusters;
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

    [Fact]
    public async Task A_snapshot_is_counted_where_it_is_saved_sent_and_received()
    {
        await using var cluster = await ProcessCluster.StartAsync(
            SnapshotCatchUp.Options([TestServers.Netcd, TestServers.Netcd, TestServers.Netcd]));
        var leader = await cluster.LeaderAsync();
        var follower = cluster.Members.First(member => member != leader);
        await follower.KillAsync();
        await BulkLoad.WriteAsync(cluster, "/bulk", SnapshotCatchUp.Entries);

        await follower.RestartAsync();

        await UntilCountedAsync(
            [.. cluster.Members.Where(member => member != follower)],
            "etcd_network_snapshot_send_success{To=", "etcd_network_snapshot_send_total_duration_seconds_count{To=",
            "etcd_disk_backend_snapshot_duration_seconds_count", "etcd_disk_backend_commit_duration_seconds_count",
            "etcd_debugging_snap_save_total_duration_seconds_sum", "etcd_debugging_snap_save_marshalling_duration_seconds_sum",
            "etcd_snap_fsync_duration_seconds_sum", "etcd_network_disconnected_peers_total{Local=");
        await UntilCountedAsync(
            [follower],
            "etcd_network_snapshot_receive_success{From=", "etcd_network_snapshot_receive_total_duration_seconds_count{From=",
            "etcd_snap_db_save_total_duration_seconds_sum", "etcd_snap_db_fsync_duration_seconds_sum");

        static Task UntilCountedAsync(ProcessMember[] members, params string[] series)
        {
            var missing = series;
            return Poll.UntilAsync(
                "all are counted, and none is in flight",
                async () =>
                {
                    var text = string.Concat(await Task.WhenAll(members.Select(ReadAsync)));
                    missing = [.. series.Where(name => Samples(text, name).Sum() == 0)];
                    var inFlight = Samples(text, "etcd_network_snapshot_send_inflights").Sum()
                        + Samples(text, "etcd_server_snapshot_apply_in_progress_total").Sum();
                    return missing.Length == 0 && inFlight == 0 ? text : null;
                },
                explain: () => string.Join(' ', missing));
        }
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
