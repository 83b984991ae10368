namespace Netcd.Simulation.Network;

/// <summary>Counts the snapshots sent and the effects of network faults.</summary>
internal sealed class NetworkCounters
{
    public long Lost { get; set; }

    public long Duplicated { get; set; }

    public long Reordered { get; set; }

    public long Snapshots { get; set; }

    public long BrokenSnapshots { get; set; }

    public long AppendsFromWal { get; set; }
}
