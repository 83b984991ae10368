using Netcd.Simulation.Bugs;

namespace Netcd.Simulation.Disk;

/// <summary>The current latency and fault state of a host's disk.</summary>
internal sealed class DiskSettings(PlantedBug bug)
{
    private static readonly TimeSpan Fast = TimeSpan.FromMilliseconds(0.05);
    private static readonly TimeSpan Usual = TimeSpan.FromMilliseconds(1);

    private (TimeSpan Min, TimeSpan Max) _sync = (Fast, Usual);
    private TimeSpan? _stall;
    private TimeSpan? _writeStall;

    public PlantedBug Bug => bug;

    /// <summary>The number of slow syncs so far.</summary>
    public long SlowSyncs { get; private set; }

    /// <summary>The number of writes that failed because the disk was full.</summary>
    public long FailedWrites { get; private set; }

    /// <summary>Draws the duration of the next sync.</summary>
    public TimeSpan SyncTime(SimulationRandom random)
    {
        if (_stall is { } stall)
        {
            (_stall, SlowSyncs) = (null, SlowSyncs + 1);
            return stall;
        }

        SlowSyncs += _sync.Max > Usual ? 1 : 0;
        return random.Between(_sync.Min, _sync.Max);
    }

    /// <summary>Draws how long the next write takes to reach the page cache.</summary>
    public TimeSpan WriteTime(SimulationRandom random)
    {
        if (_writeStall is { } stall)
        {
            (_writeStall, SlowSyncs) = (null, SlowSyncs + 1);
            return stall;
        }

        return random.Between(TimeSpan.Zero, Fast);
    }

    public void CountFailedWrite() => FailedWrites++;

    public void SlowDown(TimeSpan syncMax) => _sync = (syncMax / 4, syncMax);

    /// <summary>Makes the next sync take this long; null cancels that.</summary>
    public void Stall(TimeSpan? time) => _stall = time;

    /// <summary>Makes the next write take this long; null cancels that.</summary>
    public void StallWrite(TimeSpan? time) => _writeStall = time;

    public void Recover() => _sync = (Fast, Usual);
}
