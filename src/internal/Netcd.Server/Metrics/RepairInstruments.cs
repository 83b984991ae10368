using System.Diagnostics.Metrics;

namespace Netcd.Server.Metrics;

/// <summary>The metrics of damaged files and their repair.</summary>
internal static class RepairInstruments
{
    public static void Add(Meter meter, Member member)
    {
        AddGauge("netcd_disk_damaged", "Whether this member has damage that it has not repaired yet.", () => member.IsDamaged ? 1 : 0);
        AddGauge("netcd_repair_in_progress", "Whether this member is repairing damaged files.", () => member.Repair.IsRepairing ? 1 : 0);
        AddGauge("netcd_repairs_last_day", "Repairs that this member has begun within the last day.", () => member.Repair.RecentCount);

        void AddGauge(string name, string help, Func<long> read) => meter.CreateObservableGauge(name, read, unit: null, help);
    }
}
