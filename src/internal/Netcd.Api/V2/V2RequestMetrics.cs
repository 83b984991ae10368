using System.Diagnostics.Metrics;
using Netcd.Api.V2.Keys;
using Netcd.Server.Counters;

namespace Netcd.Api.V2;

/// <summary>Counts v2 keys requests and times the successful ones. Thread-safe, and cheap enough to use on every read.</summary>
internal sealed class V2RequestMetrics(Meter meter)
{
    private static readonly KeyValuePair<string, object?>[] Methods =
        Array.ConvertAll(Enum.GetValues<V2RequestKind>(), kind => new KeyValuePair<string, object?>("method", NameOf(kind)));

    private readonly Counter<long> _received = meter.CreateCounter<long>(
        "etcd_http_received_total", unit: null, "Counter of requests received into the system (successfully parsed and authd).");

    private readonly Counter<long> _failed = meter.CreateCounter<long>(
        "etcd_http_failed_total", unit: null,
        "Counter of handle failures of requests (non-watches), by method (GET/PUT etc.) and code (400, 500 etc.).");

    private readonly Histogram<double> _durations = DurationHistogram.Create(
        meter, "etcd_http_successful_duration_seconds",
        "Bucketed histogram of processing time (s) of successfully handled requests (non-watches), by method (GET/PUT etc.).",
        TimeSpan.FromMilliseconds(0.5), bucketCount: 13);

    /// <summary>Counts a request that passed all checks and is about to be executed.</summary>
    public void Received(V2RequestKind kind) => _received.Add(1, Methods[(int)kind]);

    public void Completed(V2RequestKind kind, TimeSpan duration) => _durations.Record(duration.TotalSeconds, Methods[(int)kind]);

    public void Failed(V2RequestKind kind, int statusCode) => _failed.Add(1, new("code", statusCode), Methods[(int)kind]);

    private static string NameOf(V2RequestKind kind) => kind switch
    {
        V2RequestKind.Get => "GET",
        V2RequestKind.Head => "HEAD",
        V2RequestKind.QuorumGet => "QGET",
        V2RequestKind.Put => "PUT",
        V2RequestKind.Post => "POST",
        V2RequestKind.Delete => "DELETE",
        _ => throw new ArgumentOutOfRangeException(nameof(kind), kind, "A kind without a name."),
    };
}
