using Netcd.Flags;

namespace Netcd.Configuration;

/// <summary>What an OpenTelemetry collector gets. Where a value is null, the OTEL_* variables decide. Immutable.</summary>
/// <param name="SendsMetrics">Whether it gets what /metrics shows.</param>
/// <param name="SendsTraces">Whether it gets traces.</param>
/// <param name="SampledShare">The share of requests that are traced although their client does not ask for it, from 0 to 1.</param>
/// <param name="Collector">The address of the collector.</param>
/// <param name="ServiceName">The name of the service there.</param>
/// <param name="InstanceId">What tells this server from others there.</param>
internal sealed record TelemetrySettings(
    bool SendsMetrics, bool SendsTraces, double SampledShare, Uri? Collector, string? ServiceName, string? InstanceId)
{
    private const double Million = 1_000_000;

    public static TelemetrySettings From(FlagValues flags) => new(
        flags.Get(TelemetryFlags.SendMetrics),
        flags.Get(TelemetryFlags.SendTraces),
        flags.Get(TelemetryFlags.SamplingRate) / Million,
        GivenOf(TelemetryFlags.Collector, flags),
        GivenOf(TelemetryFlags.ServiceName, flags),
        GivenOf(TelemetryFlags.InstanceId, flags));

    /// <summary>A default that is spelled out, as in what netcd config prints, is none that was asked for.</summary>
    private static T? GivenOf<T>(Flag<T> flag, FlagValues flags)
        where T : class => OtherEtcdFlags.AsksForSomething(flag, flags) ? flags.Get(flag) : null;
}
