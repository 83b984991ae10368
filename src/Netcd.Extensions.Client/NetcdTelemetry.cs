using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace Netcd.Extensions.Hosting;

/// <summary>The meter and activity source names to subscribe to with OpenTelemetry or another listener.</summary>
public static class NetcdTelemetry
{
    /// <summary>
    /// The client meter. It has <c>netcd.client.request.duration</c> in seconds, and <c>netcd.client.leaderships</c>, the number of
    /// <see cref="LeaderService"/>s in this process that are leaders.
    /// </summary>
    public const string ClientMeterName = "Netcd.Client";

    /// <summary>The meter of members in this process. It has the metrics of <c>/metrics</c>, under the same names.</summary>
    public const string ServerMeterName = "netcd";

    /// <summary>The activity source. It has one activity for each client request, except watches, which can run for hours.</summary>
    public const string ActivitySourceName = "Netcd.Client";

    private static readonly Meter Meter = new(ClientMeterName);

    internal static ActivitySource Activities { get; } = new(ActivitySourceName);

    internal static Histogram<double> RequestDuration { get; } = Meter.CreateHistogram<double>(
        "netcd.client.request.duration", "s", "Time until a member's response headers arrived.");

    internal static UpDownCounter<int> Leaderships { get; } = Meter.CreateUpDownCounter<int>(
        "netcd.client.leaderships", "{leadership}", "How many elections this process has won and not yet handed over.");
}
