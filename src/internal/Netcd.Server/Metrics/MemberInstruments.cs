using System.Diagnostics.Metrics;
using Netcd.Server.Counters;

namespace Netcd.Server.Metrics;

/// <summary>All metrics of one member, with etcd's names and help texts.</summary>
/// <param name="meter">The meter that owns the instruments.</param>
/// <param name="dataPath">The data directory.</param>
internal sealed class MemberInstruments(Meter meter, string dataPath)
{
    public DiskInstruments Disk { get; } = new(meter);

    public PeerInstruments Peers { get; } = new(meter);

    public void ObserveAdmission(SharedComponents parts) => AdmissionInstruments.Add(meter, parts.Clients, parts.Writes, parts.V2Quota);

    /// <summary>Adds the observable instruments, which read the member on each scrape.</summary>
    public void Observe(Member member, DelayCounters delays)
    {
        PeerInstruments.Add(meter, member);
        ServerInstruments.Add(meter, member, delays);
        SpaceInstruments.Add(meter, dataPath, member);
        V2StoreInstruments.Add(meter, member.V2Store);
        AuthInstruments.Add(meter, member);
        ArchiveInstruments.Add(meter, member);
        RepairInstruments.Add(meter, member);
        PrefixInstruments.Add(meter, member);
        if (member.V3.IsServed)
        {
            MvccInstruments.Add(meter, member.V3.Store, member.V3.MvccCounters, member.V3.LeaseClocks);
            Peers.Snapshots.Backend = member.V3.MvccCounters.Times;
        }
    }
}
