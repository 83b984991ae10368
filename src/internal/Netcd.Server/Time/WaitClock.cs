namespace Netcd.Server.Time;

/// <summary>Times the waits for Raft, in the unit of timestamps. The driver writes, and any thread reads.</summary>
/// <remarks>
/// It stands still while the driver applies entries. The driver then sees no sync and no acknowledgement, and neither the disk nor the
/// quorum is to blame for that.
/// </remarks>
internal sealed class WaitClock(TimeProvider time)
{
    private const long Never = long.MaxValue;

    private readonly RunningTime _applying = new();
    private readonly RunningTime _heldForQuorum = new();
    private readonly RunningTime _heldForDisk = new();
    private RequestPhase? _backpressure;
    private long _unsyncedSince = Never;

    public TimeProvider Time => time;

    public long Now
    {
        get
        {
            var timestamp = time.GetTimestamp();
            return timestamp - _applying.Read(timestamp);
        }
    }

    public void Pause(long timestamp) => _applying.Set(isRunning: true, timestamp);

    public void Resume(long timestamp) => _applying.Set(isRunning: false, timestamp);

    /// <summary>Records since when an entry has waited for its sync; null if none does.</summary>
    public void SetUnsyncedSince(long? queuedAt) => Volatile.Write(ref _unsyncedSince, queuedAt ?? Never);

    /// <summary>Returns how long the oldest unsynced entry has waited.</summary>
    public long MeasureUnsynced(long now) => now - Math.Min(now, Volatile.Read(ref _unsyncedSince));

    /// <summary>Records what keeps proposals in the inbox; null if nothing does.</summary>
    public void SetBackpressure(RequestPhase? cause)
    {
        if (cause != _backpressure)
        {
            _backpressure = cause;
            var now = Now;
            _heldForQuorum.Set(cause == RequestPhase.Quorum, now);
            _heldForDisk.Set(cause == RequestPhase.Disk, now);
        }
    }

    /// <summary>Returns for how long each cause has kept proposals in the inbox since the start.</summary>
    public (long Quorum, long Disk) MeasureBackpressure(long now) => (_heldForQuorum.Read(now), _heldForDisk.Read(now));

    /// <summary>A stopwatch in one word, so that a reader needs no lock.</summary>
    private sealed class RunningTime
    {
        private long _state; // The lowest bit says whether it runs. The others are the total, less the clock while it runs.

        public long Read(long now)
        {
            var state = Volatile.Read(ref _state);
            return (state >> 1) + ((state & 1) == 1 ? now : 0);
        }

        public void Set(bool isRunning, long now) => Volatile.Write(ref _state, isRunning ? ((Read(now) - now) << 1) | 1 : Read(now) << 1);
    }
}
