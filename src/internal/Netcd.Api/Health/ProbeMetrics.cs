using System.Diagnostics.Metrics;

namespace Netcd.Api.Health;

/// <summary>Counts the checks of <c>/livez</c> and <c>/readyz</c>, under etcd's metric names. Thread-safe.</summary>
internal sealed class ProbeMetrics(Meter meter)
{
    private readonly Gauge<long> _latest = meter.CreateGauge<long>(
        "etcd_server_healthcheck", unit: null, "The result of each kind of healthcheck.");

    private readonly Counter<long> _all = meter.CreateCounter<long>(
        "etcd_server_healthchecks_total", unit: null, "The total number of each kind of healthcheck.");

    public void Record(string probe, string check, bool passed)
    {
        _latest.Record(passed ? 1 : 0, new("name", check), new("type", probe));
        _all.Add(1, new("name", check), new("status", passed ? "success" : "error"), new("type", probe));
    }
}
