using System.Buffers;
using System.Text;
using Netcd.Api.Metrics;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Server;

namespace Netcd.Api.Members;

/// <summary>Serves <c>/netcd/summary</c>: the metrics that the console shows of a member. They name no key and no client.</summary>
/// <remarks>Under mutual TLS a browser cannot ask the other members, so this one asks their peer ports.</remarks>
/// <param name="member">This member.</param>
/// <param name="reader">Its metrics.</param>
/// <param name="getPage">Gets a path from a peer URL; empty if it is not served, and null on a failure.</param>
public sealed class SummaryEndpoint(
    Member member, MeterReader reader, Func<string, string, TimeSpan, CancellationToken, Task<byte[]?>> getPage)
{
    private static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(2);

    private static readonly string[] Shown =
    [
        "etcd_server_version", "netcd_build_info", "netcd_data_", "netcd_server_refuses_writes", "netcd_server_disk_failed",
        "netcd_backup_lag_seconds", "netcd_backup_last_write_age_seconds", "etcd_disk_wal_fsync_duration_seconds_sum",
        "etcd_disk_wal_fsync_duration_seconds_count",
    ];

    internal static ReadOnlySpan<byte> Path => "/netcd/summary"u8;

    /// <summary>Serves a client with the summary of <c>?member=ID</c>. It is empty if that member gives none.</summary>
    internal async ValueTask HandleAsync(HttpExchange exchange)
    {
        var query = Encoding.UTF8.GetString(exchange.RawQuery);
        var wanted = member.Cluster.Members.Values.FirstOrDefault(one => query == $"member={one.Id}");
        if (wanted?.Id == member.Id)
        {
            HandlePeer(exchange);
        }
        else if (Begin(exchange))
        {
            foreach (var url in wanted?.PeerUrls ?? [])
            {
                if (await getPage(url, Encoding.UTF8.GetString(Path), PeerTimeout, exchange.Aborted) is { } page)
                {
                    WriteShown(exchange, page, [.. Shown, "time_ms "]);
                    return;
                }
            }
        }
    }

    /// <summary>Serves this member's own summary.</summary>
    internal void HandlePeer(HttpExchange exchange)
    {
        if (Begin(exchange))
        {
            var metrics = new ArrayBufferWriter<byte>();
            reader.Write(new PrometheusTextWriter(metrics));
            WriteShown(exchange, metrics.WrittenSpan, Shown);
            exchange.Write(Encoding.UTF8.GetBytes($"time_ms {member.SystemClock.GetUtcNow().ToUnixTimeMilliseconds()}\n"));
        }
    }

    private static bool Begin(HttpExchange exchange)
    {
        if (exchange.Method != RequestMethod.Get)
        {
            TextPage.MethodNotAllowed(exchange, "GET"u8);
            return false;
        }

        exchange.AddHeader("Content-Type"u8, "text/plain; charset=utf-8"u8);
        return true;
    }

    private static void WriteShown(HttpExchange exchange, ReadOnlySpan<byte> metrics, string[] names)
    {
        foreach (var line in Encoding.UTF8.GetString(metrics).Split('\n'))
        {
            if (Array.Exists(names, name => line.StartsWith(name, StringComparison.Ordinal)))
            {
                exchange.Write(Encoding.UTF8.GetBytes($"{line}\n"));
            }
        }
    }
}
