using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace Netcd.Client.V3.Diagnostics;

/// <summary>The metrics and the activity source that all v3 clients of a process share.</summary>
internal static class V3Instruments
{
    private static readonly Meter Meter = new(NetcdV3Telemetry.MeterName);

    public static ActivitySource Activities { get; } = new(NetcdV3Telemetry.ActivitySourceName);

    public static Histogram<double> RequestDuration { get; } = Meter.CreateHistogram<double>(
        "netcd.client.v3.request.duration",
        "s",
        "Duration of a request, with all its attempts.",
        tags: null,
        new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.0005, 0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10] });

    public static Counter<long> EndpointFailures { get; } = Meter.CreateCounter<long>(
        "netcd.client.v3.endpoint.failures", "{attempt}", "Attempts that found an endpoint unavailable or timed out.");

    public static Counter<long> WatchResumes { get; } = Meter.CreateCounter<long>(
        "netcd.client.v3.watch.resumes", "{resume}", "Watch streams that broke and are resumed.");

    public static Counter<long> SessionsLost { get; } = Meter.CreateCounter<long>(
        "netcd.client.v3.sessions.lost", "{session}", "Sessions, locks and leaderships that ended before their disposal.");

    public static TagList TagsOf(Uri endpoint) => endpoint.Scheme is "http" or "https"
        ? new TagList { { "server.address", endpoint.Host }, { "server.port", endpoint.Port } }
        : new TagList { { "server.address", endpoint.OriginalString } };
}
