using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Cluster;

/// <summary>The rules and the dashboard that kube-prometheus ships for etcd, from etcd's <c>contrib/mixin</c>, find their series.</summary>
[Collection(ClusterCollection.Name)]
public sealed class KubePrometheusTests
{
    private const string Unary = "grpc_type=\"unary\"";
    private const string Stream = "grpc_type=\"bidi_stream\"";

    private static readonly string[] FailureCodes =
        ["Unknown", "FailedPrecondition", "ResourceExhausted", "Internal", "Unavailable", "DataLoss", "DeadlineExceeded"];

    /// <summary>Each selector is a metric, and the labels that a query matches, groups by or shows.</summary>
    private static readonly string[][] Selectors =
    [
        ["etcd_server_has_leader"],
        ["etcd_server_leader_changes_seen_total"],
        ["etcd_server_proposals_failed_total"],
        ["etcd_server_quota_backend_bytes"],
        ["etcd_mvcc_db_total_size_in_bytes"],
        ["etcd_mvcc_db_total_size_in_use_in_bytes"],
        ["etcd_disk_wal_fsync_duration_seconds_bucket", "le="],
        ["etcd_disk_backend_commit_duration_seconds_bucket", "le="],
        ["etcd_network_client_grpc_received_bytes_total"],
        ["etcd_network_client_grpc_sent_bytes_total"],
        ["etcd_network_peer_received_bytes_total"],
        ["etcd_network_peer_sent_bytes_total"],
        ["etcd_network_peer_sent_failures_total", "To="],
        ["etcd_network_peer_round_trip_time_seconds_bucket", "To=", "le="],
        ["process_resident_memory_bytes"],
        ["grpc_server_started_total", Unary],
        ["grpc_server_started_total", Stream, "grpc_service=\"etcdserverpb.Watch\""],
        ["grpc_server_started_total", Stream, "grpc_service=\"etcdserverpb.Lease\""],
        ["grpc_server_handled_total", Stream, "grpc_service=\"etcdserverpb.Watch\""],
        ["grpc_server_handled_total", Stream, "grpc_service=\"etcdserverpb.Lease\""],
        ["grpc_server_handling_seconds_bucket", Unary, "grpc_method=", "le="],
        .. FailureCodes.Select(static code => (string[])["grpc_server_handled_total", Unary, "grpc_method=", $"grpc_code=\"{code}\""]),
    ];

    [Fact]
    public async Task A_healthy_member_has_every_series_and_reports_an_alarm()
    {
        await using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(TestServers.Netcd, members: 2));
        var member = cluster.Members[0];
        await PostAsync("kv/put", """{"key":"YQ=="}""");

        var samples = await Poll.UntilAsync("the peer has responded to a probe", async () =>
            await ScrapeAsync() is var all && Has(all, ["etcd_network_peer_round_trip_time_seconds_bucket"]) ? all : null,
            explain: member.LogTail);

        Assert.All(Selectors, selector => Assert.True(Has(samples, selector), string.Join(' ', selector)));
        Assert.Contains("netcd_mvcc_alarm{alarm=\"NOSPACE\"} 0", samples);
        await PostAsync("maintenance/alarm", """{"action":"ACTIVATE","memberID":1,"alarm":"NOSPACE"}""");
        Assert.Equal(
            ["netcd_mvcc_alarm{alarm=\"CORRUPT\"} 0", "netcd_mvcc_alarm{alarm=\"NOSPACE\"} 1"],
            (await ScrapeAsync()).Where(static line => line.StartsWith("netcd_mvcc_alarm", StringComparison.Ordinal)).Order());

        async Task<string[]> ScrapeAsync() => (await member.GetAsync("/metrics")).Body.Split('\n');

        async Task PostAsync(string path, string json) =>
            Assert.Equal(200, (await member.SendAsync(RawRequest.WithForm("POST", $"/v3/{path}", json))).Status);
    }

    private static bool Has(string[] samples, string[] selector) => samples.Any(sample =>
        sample.Split('{', ' ')[0] == selector[0] && selector.Skip(1).All(label => sample.Contains(label, StringComparison.Ordinal)));
}
