namespace Netcd.Console.Figures;

/// <summary>A value that the console's charts are drawn from: the sum of some samples of <c>/metrics</c>.</summary>
/// <param name="Name">The name that the page uses.</param>
/// <param name="Metric">The metric name of the samples.</param>
/// <param name="Methods">The values of the <c>method</c> label to include; empty for all.</param>
internal sealed record ChartMetric(string Name, string Metric, params IReadOnlyList<string> Methods)
{
    private const string Requests = "etcd_http_successful_duration_seconds";
    private const string Syncs = "etcd_disk_wal_fsync_duration_seconds";

    private static readonly string[] WriteMethods = ["PUT", "POST", "DELETE"];
    private static readonly string[] ReadMethods = ["GET", "QGET", "HEAD"];

    public static IReadOnlyList<ChartMetric> All { get; } =
    [
        new("writes", $"{Requests}_count", WriteMethods),
        new("writeSeconds", $"{Requests}_sum", WriteMethods),
        new("reads", $"{Requests}_count", ReadMethods),
        new("readSeconds", $"{Requests}_sum", ReadMethods),
        new("syncs", $"{Syncs}_count"),
        new("syncSeconds", $"{Syncs}_sum"),
        new("watchers", "etcd_debugging_store_watchers"),
        new("memoryBytes", "process_resident_memory_bytes"),
    ];

    /// <summary>Returns whether a sample such as <c>name{method="GET"}</c>, given without its value, is part of the sum.</summary>
    public bool Includes(ReadOnlySpan<char> sample)
    {
        if (!sample.StartsWith(Metric, StringComparison.Ordinal))
        {
            return false;
        }

        var labels = sample[Metric.Length..];
        return Methods.Count == 0 ? labels.IsEmpty || labels[0] == '{' : HasMethod(labels);
    }

    private bool HasMethod(ReadOnlySpan<char> labels)
    {
        foreach (var method in Methods)
        {
            if (labels.Contains($"method=\"{method}\"", StringComparison.Ordinal))
            {
                return true;
            }
        }

        return false;
    }
}
