using System.Buffers;
using System.Text;
using System.Text.Json.Nodes;
using Netcd.Console.Figures;
using Netcd.TestKit.Time;

namespace Netcd.Console.Tests.Serving;

public sealed class MetricsHistoryTests
{
    private const string Metrics = """
        # HELP etcd_http_successful_duration_seconds help
        etcd_http_successful_duration_seconds_bucket{method="PUT",le="0.1"} 9
        etcd_http_successful_duration_seconds_count{method="PUT"} 3
        etcd_http_successful_duration_seconds_count{method="DELETE"} 4
        etcd_http_successful_duration_seconds_count{method="GET"} 5
        etcd_http_successful_duration_seconds_count{method="QGET"} 6
        grpc_server_handling_seconds_count{grpc_method="Txn",grpc_service="etcdserverpb.KV",grpc_type="unary"} 100
        grpc_server_handling_seconds_sum{grpc_method="Txn",grpc_service="etcdserverpb.KV",grpc_type="unary"} 0.5
        grpc_server_handling_seconds_count{grpc_method="DeleteRange",grpc_service="etcdserverpb.KV",grpc_type="unary"} 200
        grpc_server_handling_seconds_count{grpc_method="Range",grpc_service="etcdserverpb.KV",grpc_type="unary"} 400
        grpc_server_handling_seconds_count{grpc_method="Watch",grpc_service="etcdserverpb.Watch",grpc_type="bidi_stream"} 800
        etcd_debugging_mvcc_watcher_total 30
        etcd_debugging_store_watchers 2
        process_resident_memory_bytes 1.5e+07

        """;

    [Fact]
    public void An_hour_of_samples_is_kept_and_can_be_read_incrementally()
    {
        var clock = new TestClock(DateTimeOffset.UnixEpoch.AddYears(57));
        using var history = new MetricsHistory(clock, output => output.Write(Encoding.UTF8.GetBytes(Metrics)));
        for (var second = 0; second < 4000; second += 10)
        {
            clock.Advance(TimeSpan.FromSeconds(10));
        }

        var all = Read(history, after: 0);
        var last = (long)all[^1]![0]!;

        Assert.Equal(360, all.Count);
        Assert.Equal([307, 0.5, 411, 0, 0, 0, 32, 15_000_000], all[0]!.AsArray().Skip(1).Select(value => (double)value!));
        Assert.Single(Read(history, last - 10));
        Assert.Empty(Read(history, last));
    }

    [Fact]
    public void A_failed_scrape_leaves_a_gap()
    {
        var clock = new TestClock(DateTimeOffset.UnixEpoch.AddYears(57));
        using var history = new MetricsHistory(clock, _ => throw new AggregateException("The data directory is gone."));

        clock.Advance(TimeSpan.FromMinutes(1));

        Assert.Empty(Read(history, after: 0));
    }

    private static JsonArray Read(MetricsHistory history, long after)
    {
        var output = new ArrayBufferWriter<byte>();
        history.Write(output, after);
        return JsonNode.Parse(output.WrittenSpan)!["samples"]!.AsArray();
    }
}
