using System.Diagnostics.Metrics;
using Netcd.Api.Metrics;
using Netcd.Http;
using Netcd.Server.Counters;

namespace Netcd.Proxying;

/// <summary>The proxy's metrics, under etcd's names. Thread-safe.</summary>
internal sealed class ProxyMetrics
{
    public const string ZeroEndpoints = "zero_endpoints";
    public const string FailedSendingRequest = "failed_sending_request";
    public const string FailedGettingResponse = "failed_getting_response";

    private readonly MetricsEndpoint _endpoint;
    private readonly Counter<long> _received;
    private readonly Counter<long> _handled;
    private readonly Counter<long> _dropped;
    private readonly Histogram<double> _durations;

    public ProxyMetrics(MeterReader reader)
    {
        var meter = reader.Meter;
        _endpoint = new MetricsEndpoint(reader);
        _received = meter.CreateCounter<long>("etcd_proxy_requests_total", unit: null, "Counter requests incoming by method.");
        _handled = meter.CreateCounter<long>(
            "etcd_proxy_handled_total", unit: null, "Counter of requests fully handled (by authoratitave servers)");
        _dropped = meter.CreateCounter<long>("etcd_proxy_dropped_total", unit: null, "Counter of requests dropped on the proxy.");
        _durations = DurationHistogram.Create(
            meter, "etcd_proxy_handling_duration_seconds",
            "Bucketed histogram of handling time of successful events (non-watches), by method (GET/PUT etc.).",
            TimeSpan.FromMilliseconds(0.5), bucketCount: 13);
        ProcessMetrics.Add(meter);
    }

    public void CountReceived(RequestMethod method) => _received.Add(1, LabelOf(method));

    /// <summary>Counts a member's response. A watch counts when it starts.</summary>
    public void CountHandled(RequestMethod method, int statusCode, TimeSpan duration)
    {
        _handled.Add(1, new("code", statusCode), LabelOf(method));
        _durations.Record(duration.TotalSeconds, LabelOf(method));
    }

    public void CountDropped(RequestMethod method, string error) =>
        _dropped.Add(1, LabelOf(method), new("proxying_error", error));

    public void Serve(HttpExchange exchange) => _endpoint.Handle(exchange);

    /// <summary>Unknown methods share one series, because clients can invent any.</summary>
    private static KeyValuePair<string, object?> LabelOf(RequestMethod method) => new("method", method.ToString().ToUpperInvariant());
}
