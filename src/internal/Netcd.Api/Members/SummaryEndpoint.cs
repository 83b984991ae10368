using System.Buffers;
using System.Text;
using Netcd.Api.Metrics;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Server;

namespace Netcd.Api.Members;

/// <summary>Serves the metrics that a console shows of this member, at the peer port. They name no key and no client.</summary>
/// <remarks>The client port may not accept the certificate of the member that serves the console.</remarks>
public sealed class SummaryEndpoint(Member member, MeterReader reader)
{
    private static readonly string[] Shown =
    [
        "etcd_server_id", "etcd_server_version", "etcd_server_is_", "etcd_server_has_leader", "etcd_network_active_peers",
        "netcd_build_info", "netcd_data_", "netcd_server_refuses_writes", "netcd_server_disk_failed", "netcd_backup_lag_seconds",
        "netcd_backup_last_write_age_seconds", "etcd_disk_wal_fsync_duration_seconds_sum", "etcd_disk_wal_fsync_duration_seconds_count",
    ];

    internal static ReadOnlySpan<byte> Path => "/netcd/summary"u8;

    internal void Handle(HttpExchange exchange)
    {
        if (exchange.Method != RequestMethod.Get)
        {
            TextPage.MethodNotAllowed(exchange, "GET"u8);
            return;
        }

        var metrics = new ArrayBufferWriter<byte>();
        reader.Write(new PrometheusTextWriter(metrics));
        var lines = Encoding.UTF8.GetString(metrics.WrittenSpan).Split('\n')
            .Where(static line => Array.Exists(Shown, name => line.StartsWith(name, StringComparison.Ordinal)))
            .Append($"time_ms {member.SystemClock.GetUtcNow().ToUnixTimeMilliseconds()}\n"); // Only the last release reads this.
        exchange.AddHeader("Content-Type"u8, "text/plain; charset=utf-8"u8);
        exchange.Write(Encoding.UTF8.GetBytes(string.Join('\n', lines)));
    }
}
