namespace Netcd.Simulation.Network;

/// <summary>A one-way link between two hosts, with its current faults.</summary>
internal sealed class Link
{
    /// <summary>The number of active faults that cut the link. Faults can overlap.</summary>
    public int Cuts { get; private set; }

    public bool IsCut => Cuts > 0;

    /// <summary>The time since which the link has been up.</summary>
    public TimeSpan UpSince { get; private set; }

    public int LossPercent { get; set; }

    public int DuplicationPercent { get; set; }

    public TimeSpan ExtraDelayMax { get; set; }

    public bool Reorders { get; set; }

    /// <summary>The arrival time of the last message. Later messages overtake it only if the link reorders.</summary>
    public TimeSpan LastArrival { get; set; }

    /// <summary>The number of messages lost, delayed, duplicated or reordered so far.</summary>
    public long AffectedCount { get; private set; }

    public void CountAffected() => AffectedCount++;

    public void Cut() => Cuts++;

    public void Heal(TimeSpan now)
    {
        if (--Cuts == 0)
        {
            UpSince = now;
        }
    }
}
