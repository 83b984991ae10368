namespace Netcd.Console.Figures;

/// <summary>A value that the console's charts are drawn from: the sum of some samples of <c>/metrics</c>, of both APIs.</summary>
/// <param name="Name">The name that the page uses.</param>
/// <param name="Sources">Metric names, each with the values of its <c>method</c> or <c>grpc_method</c> label; none for all.</param>
internal sealed record ChartMetric(string Name, params IReadOnlyList<(string Metric, string[] Methods)> Sources)
{
    private const string V2Requests = "etcd_http_successful_duration_seconds";
    private const string V3Calls = "grpc_server_handling_seconds";
    private const string Syncs = "etcd_disk_wal_fsync_duration_seconds";

    private static readonly string[] V2Writes = ["PUT", "POST", "DELETE"];
    private static readonly string[] V2Reads = ["GET", "QGET", "HEAD"];
    private static readonly string[] V3Writes = ["Put", "DeleteRange", "Txn"];
    private static readonly string[] V3Reads = ["Range"];

    public static IReadOnlyList<ChartMetric> All { get; } =
    [
        new("writes", ($"{V2Requests}_count", V2Writes), ($"{V3Calls}_count", V3Writes)),
        new("writeSeconds", ($"{V2Requests}_sum", V2Writes), ($"{V3Calls}_sum", V3Writes)),
        new("reads", ($"{V2Requests}_count", V2Reads), ($"{V3Calls}_count", V3Reads)),
        new("readSeconds", ($"{V2Requests}_sum", V2Reads), ($"{V3Calls}_sum", V3Reads)),
        new("syncs", ($"{Syncs}_count", [])),
        new("syncSeconds", ($"{Syncs}_sum", [])),
        new("watchers", ("etcd_debugging_store_watchers", []), ("etcd_debugging_mvcc_watcher_total", [])),
        new("memoryBytes", ("process_resident_memory_bytes", [])),
    ];

    /// <summary>Returns whether a sample such as <c>name{method="GET"}</c>, given without its value, is part of the sum.</summary>
    public bool Includes(ReadOnlySpan<char> sample)
    {
        foreach (var (metric, methods) in Sources)
        {
            if (sample.StartsWith(metric, StringComparison.Ordinal) && sample[metric.Length..] is ([] or ['{', ..]) and var labels)
            {
                return methods.Length == 0 || HasMethod(labels, methods);
            }
        }

        return false;
    }

    private static bool HasMethod(ReadOnlySpan<char> labels, string[] methods)
    {
        foreach (var method in methods)
        {
            if (labels.Contains($"method=\"{method}\"", StringComparison.Ordinal))
            {
                return true;
            }
        }

        return false;
    }
}
