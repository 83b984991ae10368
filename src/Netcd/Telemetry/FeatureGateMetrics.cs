using System.Diagnostics.Metrics;

namespace Netcd.Telemetry;

/// <summary>The metric that reports how the feature gates are set.</summary>
internal static class FeatureGateMetrics
{
    public static void Add(Meter meter, IReadOnlyList<(string Name, bool IsBeta, bool IsOn)> gates) => meter.CreateObservableGauge(
        "etcd_server_feature_enabled",
        () => gates.Select(static gate =>
            new Measurement<long>(gate.IsOn ? 1 : 0, new("name", gate.Name), new("stage", gate.IsBeta ? "BETA" : "ALPHA"))),
        unit: null, "Whether or not a feature is enabled. 1 is enabled, 0 is not.");
}
