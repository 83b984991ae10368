using System.Diagnostics.Metrics;
using Netcd.Server.Metrics;

namespace Netcd.Agent;

/// <summary>The metrics of a backup agent: those of a member's backup, and its own.</summary>
public static class AgentInstruments
{
    public static void Add(Meter meter, Func<AgentStatus> readStatus)
    {
        ArchiveInstruments.Add(meter, () => readStatus().Archive);
        meter.CreateObservableGauge(
            "netcd_backup_revision", () => readStatus().Revision, unit: null,
            "On a backup agent, the newest revision that it has made restorable.");
        meter.CreateObservableGauge(
            "netcd_backup_lacks_v2_keys", () => readStatus().LacksV2Keys ? 1L : 0, unit: null,
            "On a backup agent, whether etcd has v2 keys.");
        meter.CreateObservableCounter(
            "netcd_backup_differences_total", () => readStatus().Differences, unit: null,
            "On a backup agent, how often its backup has differed from etcd.");
        meter.CreateObservableGauge(
            "netcd_backup_snapshot_timestamp_seconds",
            () => readStatus().LastSnapshotMs / 1000,
            unit: null,
            "On a backup agent, when it last took the users and roles from a snapshot; 0 if it has not.");
    }
}
