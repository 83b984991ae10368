using Netcd.Flags;

namespace Netcd.Configuration;

/// <summary>The OpenTelemetry export settings. For null values the OTEL_* variables apply. Immutable.</summary>
/// <param name="SendsMetrics">Whether to export the metrics of /metrics.</param>
/// <param name="SendsTraces">Whether to export traces.</param>
/// <param name="SamplingRatio">The fraction of requests, from 0 to 1, that are traced without the client requesting it.</param>
/// <param name="Collector">The collector's address.</param>
/// <param name="ServiceName">The service name.</param>
/// <param name="InstanceId">The service instance ID, which identifies this server.</param>
internal sealed record TelemetrySettings(
    bool SendsMetrics, bool SendsTraces, double SamplingRatio, Uri? Collector, string? ServiceName, string? InstanceId)
{
    private const double Million = 1_000_000;

    public static TelemetrySettings From(FlagValues flags) => new(
        flags.Get(TelemetryFlags.SendMetrics),
        flags.Get(TelemetryFlags.SendTraces),
        flags.Get(TelemetryFlags.SamplingRate) / Million,
        NonDefaultValue(TelemetryFlags.Collector, flags),
        NonDefaultValue(TelemetryFlags.ServiceName, flags),
        NonDefaultValue(TelemetryFlags.InstanceId, flags));

    /// <summary>
    /// Returns the flag's value, or null if it is the default. An explicit default, as printed by netcd config, counts as unset.
    /// </summary>
    private static T? NonDefaultValue<T>(Flag<T> flag, FlagValues flags)
        where T : class => UnsupportedEtcdFlags.IsNonDefault(flag, flags) ? flags.Get(flag) : null;
}
