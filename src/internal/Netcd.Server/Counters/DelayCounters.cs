namespace Netcd.Server.Counters;

/// <summary>Counts the events that indicate a slow member. The driver thread counts, and any thread reads.</summary>
internal sealed class DelayCounters
{
    private long _slowApplies;
    private long _lateHeartbeats;
    private long _slowReadIndexes;
    private long _failedReadIndexes;

    /// <summary>An apply that takes longer is slow (<c>--warning-apply-duration</c>).</summary>
    public TimeSpan ApplyTimeMax { get; init; }

    public long SlowApplies => Volatile.Read(ref _slowApplies);

    /// <summary>The heartbeats that left more than an interval late, one per follower.</summary>
    public long LateHeartbeats => Volatile.Read(ref _lateHeartbeats);

    /// <summary>How often a leader left a read index request without a response for an election timeout.</summary>
    public long SlowReadIndexes => Volatile.Read(ref _slowReadIndexes);

    /// <summary>The read index requests whose leader changed before it responded.</summary>
    public long FailedReadIndexes => Volatile.Read(ref _failedReadIndexes);

    public void RecordApply(TimeSpan duration)
    {
        if (duration > ApplyTimeMax)
        {
            Interlocked.Increment(ref _slowApplies);
        }
    }

    public void CountLateHeartbeats(int followers) => Interlocked.Add(ref _lateHeartbeats, followers);

    public void CountSlowReadIndex() => Interlocked.Increment(ref _slowReadIndexes);

    public void CountFailedReadIndex() => Interlocked.Increment(ref _failedReadIndexes);
}
