using System.Globalization;
using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.SideBySide;

/// <summary>Compares the metrics of etcd and netcd after the same requests.</summary>
public sealed class MetricsTests : IDisposable
{
    /// <summary>New in etcd 3.5.</summary>
    private const string LastCompaction = "etcd_debugging_mvcc_db_compaction_last";

    private static readonly string[] Prefixes =
        ["etcd_mvcc_", "etcd_debugging_mvcc_", "etcd_debugging_lease_", "etcd_debugging_server_lease_", "grpc_server_", "etcd_server_"];

    /// <summary>Metrics about etcd's internals, or about faults that netcd does not have.</summary>
    private static readonly string[] EtcdOnlyMetrics = ["etcd_server_client_requests_total", "etcd_server_go_version"];

    /// <summary>Metrics of later versions of etcd, with their values after the requests.</summary>
    private static readonly (string Series, string Value)[] LaterMetrics =
    [
        ("""etcd_server_apply_duration_seconds_count{op="Put",success="true",version="v3"}""", "2"),
        ("""etcd_server_apply_duration_seconds_count{op="Compaction",success="true",version="v3"}""", "1"),
        ("""etcd_server_request_duration_seconds_count{success="true",type="LeaseGrant"}""", "3"),
        ("""etcd_server_request_duration_seconds_count{success="false",type="Range"}""", "1"),
        ("""etcd_server_range_duration_seconds_count{success="false"}""", "1"),
        ("""etcd_server_feature_enabled{name="InitialCorruptCheck",stage="ALPHA"}""", "0"),
        ("""etcd_server_feature_enabled{name="FastLeaseKeepAlive",stage="BETA"}""", "1"),
    ];

    /// <summary>Metrics whose values depend only on the requests.</summary>
    private static readonly string[] DeterministicMetrics =
    [
        "etcd_mvcc_put_total", "etcd_mvcc_delete_total", "etcd_mvcc_txn_total", "etcd_debugging_mvcc_total_put_size_in_bytes",
        "etcd_debugging_mvcc_keys_total", "etcd_debugging_mvcc_current_revision", "etcd_debugging_mvcc_compact_revision",
        "etcd_debugging_lease_granted_total",
        "etcd_debugging_lease_revoked_total", "etcd_debugging_lease_renewed_total", "etcd_debugging_server_lease_expired_total",
        "etcd_debugging_lease_ttl_total_sum", "etcd_debugging_lease_ttl_total_bucket{le=\"64\"}", "etcd_mvcc_hash_duration_seconds_count",
        "etcd_mvcc_hash_rev_duration_seconds_count", "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds_count",
        "etcd_debugging_mvcc_db_compaction_keys_total", "etcd_debugging_mvcc_index_compaction_pause_duration_milliseconds_count",
        "etcd_debugging_mvcc_slow_watcher_total", "etcd_debugging_mvcc_pending_events_total", "etcd_server_quota_backend_bytes",
    ];

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Both_report_the_same_metric_names_and_values()
    {
        string[] quota = ["--quota-backend-bytes", "123456789", "--metrics", "extensive"];
        using var etcd = await V3Server.StartEtcdAsync(_directory.Child("etcd"), quota);
        using var netcd = await V3Server.StartNetcdAsync(_directory.Child("netcd"), snapshotCount: 100, quota);
        var (expected, actual) = (await RunAndScrapeAsync(etcd), await RunAndScrapeAsync(netcd));

        Assert.Equal(EtcdOnlyMetrics, FamiliesOf(expected).Keys.Except(FamiliesOf(actual).Keys).Order(StringComparer.Ordinal));
        Assert.Equal(LaterMetrics, LaterMetrics.Select(metric => (metric.Series, ValueOf(actual, metric.Series) ?? "")));
        Assert.EndsWith("} 1", Assert.Single(actual, line => line.StartsWith("etcd_network_known_peers{", StringComparison.Ordinal)));
        foreach (var (name, description) in FamiliesOf(actual).Where(
            family => family.Key != LastCompaction
                && !LaterMetrics.Any(later => later.Series.StartsWith(family.Key, StringComparison.Ordinal))))
        {
            Assert.Equal((name, FamiliesOf(expected).GetValueOrDefault(name)), (name, description));
        }

        Assert.Equal(DeterministicMetrics.Select(name => (name, ValueOf(expected, name))),
            DeterministicMetrics.Select(name => (name, ValueOf(actual, name))));
    }

    [Fact]
    public async Task Each_series_of_etcd_35_exists_with_its_type_and_buckets_or_the_manual_says_why_not()
    {
        using var etcd = await V3Server.StartAsync(ServerProgram.Etcd35, new ServerOptions { DataDir = _directory.Child("etcd") });
        using var netcd = await V3Server.StartNetcdAsync(_directory.Child("netcd"), snapshotCount: 100);
        var (expected, actual) = (await RunAndScrapeAsync(etcd), await RunAndScrapeAsync(netcd));
        var manual = await File.ReadAllLinesAsync(Path.Combine(AppContext.BaseDirectory, "compatibility.md"));
        string[] missing =
        [
            .. manual.SkipWhile(static line => line != "| Missing | Why |").TakeWhile(static line => line.Length > 0)
                .SelectMany(static row => row.Split('|')[1].Split(',')).Select(static name => name.Trim(' ', '`', '*')),
        ];

        Assert.DoesNotContain(
            ShapesOf(expected).Except(ShapesOf(actual)),
            shape => !missing.Any(name => shape.StartsWith(name, StringComparison.Ordinal)));
        Assert.NotEqual("0", ValueOf(actual, LastCompaction));

        // The type of each family, and the bounds of the histograms without labels.
        static IEnumerable<string> ShapesOf(string[] lines) => lines.SelectMany(static line => line.Split(' ') switch
        {
            ["#", "TYPE", var name, var type] => [$"{name} {type}"],
            [var series, _] when series.Split("_bucket{le=") is [var name, var bound and not "\"+Inf\"}"] =>
                [$"{name} {double.Parse(bound.Trim('"', '}'), CultureInfo.InvariantCulture)}"],
            _ => Array.Empty<string>(),
        });
    }

    [Fact]
    public async Task Both_report_slow_watchers()
    {
        using var etcd = await V3Server.StartEtcdAsync(_directory.Child("etcd"));
        using var netcd = await V3Server.StartNetcdAsync(_directory.Child("netcd"), snapshotCount: 100);
        foreach (var server in (V3Server[])[etcd, netcd])
        {
            const int Watches = 400;
            var put = new PutRequest { Key = ByteString.CopyFromUtf8("k"), Value = ByteString.CopyFrom(new byte[100_000]) };
            using (var watch = server.Watch())
            {
                for (var i = 0; i < Watches; i++)
                {
                    await watch.CreateAsync(new WatchCreateRequest { Key = put.Key });
                    await watch.NextAsync();
                }

                for (var i = 0; i < 5; i++)
                {
                    await server.CallAsync(put);
                }

                await ReadUntilAsync(server, "it is slow", static number => number != "0");
            }

            await ReadUntilAsync(server, "it is gone", static number => number == "0");
        }

        const string SendLoop = "etcd_debugging_server_watch_send_loop_";
        var metrics = (await netcd.ReadMetricsAsync()).Split('\n');
        Assert.Equal("400", ValueOf(metrics, $"{SendLoop}control_stream_duration_seconds_count"));
        Assert.Equal("0", ValueOf(metrics, $"{SendLoop}progress_duration_seconds_count"));

        static Task ReadUntilAsync(V3Server server, string description, Predicate<string?> condition)
        {
            string?[] found = [];
            return Poll.UntilAsync(
                description,
                async () =>
                {
                    var lines = (await server.ReadMetricsAsync()).Split('\n');
                    found = [ValueOf(lines, "etcd_debugging_mvcc_slow_watcher_total"),
                        ValueOf(lines, "etcd_debugging_mvcc_pending_events_total")];
                    return Array.TrueForAll(found, condition) ? "so" : null;
                },
                explain: () => $"{server.ClientUrl}: {string.Join(" slow watches, pending events ", found)}");
        }
    }

    private static async Task<string[]> RunAndScrapeAsync(V3Server server)
    {
        var (key, other) = (ByteString.CopyFromUtf8("k"), ByteString.CopyFromUtf8("other"));
        foreach (var request in (IMessage[])
        [
            new PutRequest { Key = key, Value = other },
            new LeaseGrantRequest { ID = 5, TTL = 60 },
            new LeaseGrantRequest { ID = 6, TTL = 1 }, // Raised to the minimum TTL of 2.
            new LeaseGrantRequest { ID = 7, TTL = 600 },
            new PutRequest { Key = other, Lease = 5 },
            new TxnRequest
            {
                Success =
                {
                    new RequestOp { RequestPut = new PutRequest { Key = key } },
                    new RequestOp { RequestRange = new RangeRequest { Key = key } },
                },
                Failure = { new RequestOp { RequestPut = new PutRequest { Key = other, Value = other } } },
            },
            new LeaseRevokeRequest { ID = 5 },
            new DeleteRangeRequest { Key = key },
            new HashRequest(), new HashKVRequest(), new CompactionRequest { Revision = 5, Physical = true },
        ])
        {
            await server.CallAsync(request);
        }

        await server.PostAsync("/v3/kv/range", """{"key":"aw==","revision":99}""");
        await server.PostAsync("/v3/lease/keepalive", """{"ID":"7"}""");
        return await Poll.UntilAsync(
            "the short lease is over",
            async () =>
            {
                var lines = (await server.ReadMetricsAsync()).Split('\n');
                return ValueOf(lines, "etcd_debugging_lease_revoked_total") == "2"
                    && ValueOf(lines, "etcd_debugging_server_lease_expired_total") == "1" // etcd counts it after the revocation.
                    && ValueOf(lines, "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds_count") == "1"
                        ? lines
                        : null;
            },
            explain: static () => "");
    }

    /// <summary>Returns the TYPE and HELP lines of the v3 metric families.</summary>
    private static Dictionary<string, string> FamiliesOf(string[] lines) => lines
        .Where(
            static line => line.StartsWith('#') && Prefixes.Any(prefix => line.Split(' ')[2].StartsWith(prefix, StringComparison.Ordinal)))
        .GroupBy(static line => line.Split(' ')[2])
        .ToDictionary(static family => family.Key, static family => string.Join('\n', family));

    private static string? ValueOf(string[] lines, string series) =>
        lines.FirstOrDefault(line => line.StartsWith($"{series} ", StringComparison.Ordinal))?[(series.Length + 1)..];
}
