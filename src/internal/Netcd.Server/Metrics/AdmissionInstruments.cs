using System.Diagnostics.Metrics;
using Netcd.Server.Admission;
using Netcd.Server.Proposals;
using Netcd.Server.Quotas;

namespace Netcd.Server.Metrics;

/// <summary>Metrics of fairness and limits. No label names a client, so the number of series is fixed.</summary>
internal static class AdmissionInstruments
{
    public static void Add(Meter meter, ClientTable clients, WriteScheduler writes, V2Quota v2)
    {
        meter.CreateObservableGauge("netcd_clients", () => (long)clients.Count, unit: null, "The clients that were recently active.");
        meter.CreateObservableCounter(
            "netcd_client_writes_held_total", () => writes.QueuedCount, unit: null, "The writes that waited for those of other clients.");
        meter.CreateObservableCounter(
            "netcd_client_over_limit_total",
            () => Enum.GetValues<LimitKind>().Select(kind => new Measurement<long>(
                clients.Limits.ExcessesOf(kind), new KeyValuePair<string, object?>("limit", LimitRule.NameOf(kind)))),
            unit: null, "The requests beyond a limit of the limits file, whether refused or only logged.");
        meter.CreateObservableGauge("netcd_v2_memory_bytes", () => v2.Bytes, unit: "By", "The memory of the v2 keys.");
        meter.CreateObservableGauge(
            "netcd_v2_memory_limit_bytes", () => v2.BytesMax, unit: "By", "The memory of the v2 keys beyond which writes are refused.");
    }
}
