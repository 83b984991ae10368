using System.Globalization;
using Netcd.Api.Tests.Running;

namespace Netcd.Api.Tests.Metrics;

public sealed class MetricsEndpointTests
{
    /// <summary>The series that the alerts and dashboards of etcd 3.4 and its mixin query on a single-member cluster.</summary>
    private static readonly string[] RequiredSeries =
    [
        "etcd_debugging_mvcc_db_total_size_in_bytes", "etcd_disk_backend_commit_duration_seconds",
        "etcd_disk_wal_fsync_duration_seconds", "etcd_http_failed_total", "etcd_http_received_total",
        "etcd_http_successful_duration_seconds", "etcd_mvcc_db_total_size_in_bytes",
        "etcd_mvcc_db_total_size_in_use_in_bytes", "etcd_network_client_grpc_received_bytes_total",
        "etcd_network_client_grpc_sent_bytes_total", "etcd_server_has_leader", "etcd_server_leader_changes_seen_total",
        "etcd_server_proposals_applied_total", "etcd_server_proposals_committed_total", "etcd_server_proposals_failed_total",
        "etcd_server_proposals_pending", "etcd_server_quota_backend_bytes", "grpc_server_handled_total",
        "grpc_server_started_total", "process_resident_memory_bytes",

        // What the checks of Datadog and Zabbix read besides.
        "etcd_disk_wal_write_bytes_total", "etcd_server_heartbeat_send_failures_total", "etcd_server_read_indexes_failed_total",
        "etcd_server_slow_apply_total", "etcd_server_slow_read_indexes_total", "os_fd_limit", "os_fd_used",
    ];

    [Fact]
    public async Task Requests_and_writes_are_counted()
    {
        await using var server = await ApiServer.StartAsync();
        await server.SendAsync("PUT", "/v2/keys/a", "value=1");
        await server.GetAsync("/v2/keys/a");
        await server.GetAsync("/v2/keys/none");
        await server.GetAsync("/v2/keys/a?quorum=true");
        await server.GetAsync("/v2/keys/a?dir=x"); // Not counted: it fails validation.

        var response = await server.SendAsync("POST", "/metrics"); // Any method works.

        Assert.Equal("text/plain; version=0.0.4; charset=utf-8", response["Content-Type"]);
        var lines = response.Body.Split('\n');
        Assert.Contains("etcd_http_received_total{method=\"GET\"} 2", lines);
        Assert.Contains("etcd_http_received_total{method=\"PUT\"} 1", lines);
        Assert.Contains("etcd_http_received_total{method=\"QGET\"} 1", lines);
        Assert.Contains("etcd_http_failed_total{code=\"404\",method=\"GET\"} 1", lines);
        Assert.Contains("etcd_http_successful_duration_seconds_count{method=\"GET\"} 1", lines);
        Assert.Contains("etcd_http_successful_duration_seconds_bucket{method=\"PUT\",le=\"+Inf\"} 1", lines);
        Assert.Contains("etcd_debugging_store_writes_total{action=\"set\"} 3", lines);
        Assert.Contains("etcd_cluster_version{cluster_version=\"3.4\"} 1", lines);
        Assert.Contains("etcd_server_version{server_version=\"3.5.33\"} 1", lines);
        Assert.Contains("etcd_server_has_leader 1", lines);
    }

    [Fact]
    public async Task A_write_that_the_store_rejects_is_still_counted()
    {
        await using var server = await ApiServer.StartAsync();
        await server.SendAsync("PUT", "/v2/keys/none?prevValue=x", "value=1");

        var response = await server.GetAsync("/metrics");

        Assert.Contains("etcd_debugging_store_writes_total{action=\"compareAndSwap\"} 1", response.Body.Split('\n'));
    }

    [Fact]
    public async Task The_published_alert_rules_and_dashboards_find_their_series()
    {
        await using var server = await ApiServer.StartAsync();
        await server.SendAsync("PUT", "/v2/keys/a", "value=1");
        await server.GetAsync("/v2/keys/none");

        var families = Families(await server.GetAsync("/metrics"));

        Assert.Empty(RequiredSeries.Except(families));
    }

    [Fact]
    public async Task Fsyncs_proposals_and_leader_changes_are_counted()
    {
        await using var server = await ApiServer.StartAsync();
        var before = (await server.GetAsync("/metrics")).Body;
        await server.SendAsync("PUT", "/v2/keys/a", "value=1");

        var after = (await server.GetAsync("/metrics")).Body;

        Assert.Equal(1, Value(after, "etcd_server_leader_changes_seen_total"));
        Assert.Equal(0, Value(after, "etcd_server_proposals_failed_total"));
        Assert.Equal(0, Value(after, "etcd_server_proposals_pending"));
        Assert.Equal(0, Value(after, "netcd_server_refuses_writes"));
        Assert.Equal(
            Value(before, "etcd_disk_wal_fsync_duration_seconds_count") + 1, Value(after, "etcd_disk_wal_fsync_duration_seconds_count"));
        Assert.True(
            Value(before, "etcd_disk_wal_write_duration_seconds_count") < Value(after, "etcd_disk_wal_write_duration_seconds_count"));
        Assert.Equal( // A v2 write does not change db.
            Value(before, "etcd_disk_backend_commit_duration_seconds_count"),
            Value(after, "etcd_disk_backend_commit_duration_seconds_count"));
        Assert.InRange(Value(after, "etcd_mvcc_db_total_size_in_bytes"), 1, Value(after, "etcd_server_quota_backend_bytes"));
    }

    [Fact]
    public async Task Every_line_is_valid_Prometheus_text()
    {
        await using var server = await ApiServer.StartAsync();
        await server.GetAsync("/v2/keys/");
        await server.GetAsync("/health");

        var response = await server.GetAsync("/metrics");

        Assert.EndsWith("\n", response.Body);
        Assert.All(
            response.Body.TrimEnd('\n').Split('\n'),
            line => Assert.Matches(
                """^(# (HELP|TYPE) [a-z0-9_]+ .+|[a-z0-9_]+({[A-Za-z_]+="[^"]*"(,[A-Za-z_]+="[^"]*")*})? [0-9.e+-]+)$""", line));
    }

    private static IEnumerable<string> Families(ApiResponse response) => response.Body.Split('\n')
        .Where(line => line.StartsWith("# TYPE ", StringComparison.Ordinal))
        .Select(line => line.Split(' ')[2]);

    private static double Value(string metrics, string name) => double.Parse(
        metrics.Split('\n').Single(line => line.StartsWith(name + " ", StringComparison.Ordinal))[name.Length..],
        CultureInfo.InvariantCulture);
}
