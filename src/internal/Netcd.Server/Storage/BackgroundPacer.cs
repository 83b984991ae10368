using Netcd.Disk.Backend;
using Netcd.Wire.Buckets;

namespace Netcd.Server.Storage;

/// <summary>Sizes the steps of background work, so that it does not slow the WAL's syncs (decision 66). Thread-safe.</summary>
/// <remarks>
/// Each job takes a step per tick. As with TCP's congestion window, steps start small and double. They halve in a tick whose slowest
/// sync took much longer than usual, and grow slowly afterwards.
/// </remarks>
/// <param name="tickInterval">The longest that a stream waits for its next step.</param>
/// <param name="time">Times the syncs.</param>
internal sealed class BackgroundPacer(TimeSpan tickInterval, TimeProvider time)
{
    /// <summary>So all work finishes, however slow the disk is.</summary>
    internal const long StepBytesMin = 128 << 10;

    /// <summary>At this size a stream does not wait.</summary>
    internal const long StepBytesMax = 16 << 20;

    private const long FirstStepBytes = 2 * StepBytesMin;

    /// <summary>After a slow sync, steps grow by one part in this many.</summary>
    private const int GrowthParts = 16;

    /// <summary>After so many ticks without a sync the member is idle, and after so many without a step the work is over.</summary>
    private const int QuietTicks = 10;

    /// <summary>A sync is slow if it takes this much more than twice the usual time.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(10);

    /// <summary>On a faster disk, work starts with full steps.</summary>
    private static readonly TimeSpan FastSyncTime = TimeSpan.FromMilliseconds(1);

    private readonly object _gate = new(); // Streams wait on it.
    private long _stepBytes = StepBytesMax;
    private bool _isSlowStart = true;
    private long? _syncStartedAt;
    private TimeSpan? _slowestInTick;
    private TimeSpan _usual; // The slowest sync of a tick without background work. It follows peaks, so that noise slows no work.
    private long _tick = QuietTicks;
    private long _lastSyncTick;
    private long _lastStepTick;
    private long _lastFullStepTick;

    public void OnSyncStarted()
    {
        lock (_gate)
        {
            _syncStartedAt = time.GetTimestamp();
        }
    }

    public void OnSyncEnded()
    {
        lock (_gate)
        {
            ObserveSync();
            _syncStartedAt = null;
        }
    }

    /// <summary>Returns how many bytes a job may read or write in the step that it begins now.</summary>
    /// <param name="bytesMax">The job's own limit. Steps grow only while a job fills them, as in RFC 7661.</param>
    public long BeginStep(long bytesMax = long.MaxValue)
    {
        lock (_gate)
        {
            _lastStepTick = _tick;
            _lastFullStepTick = bytesMax > _stepBytes ? _tick : _lastFullStepTick;
            return Math.Min(_stepBytes, bytesMax);
        }
    }

    /// <summary>Returns buckets whose reader blocks between its steps. One thread at a time may read them.</summary>
    /// <param name="buckets">The buckets.</param>
    /// <param name="isUrgent">Whether the reader must not wait now.</param>
    public BucketSource[] Pace(IEnumerable<BucketSource> buckets, Func<bool> isUrgent)
    {
        var leftBytes = 0L;
        var stepTick = 0L;
        return [.. buckets.Select(bucket => bucket with { Read = visit => bucket.Read(Paced(visit)) })];

        PairVisitor Paced(PairVisitor visit) => (key, value) =>
        {
            if (leftBytes <= 0)
            {
                leftBytes = isUrgent() ? StepBytesMin : WaitForStep(ref stepTick);
            }

            leftBytes -= key.Length + value.Length;
            visit(key, value);
        };
    }

    /// <summary>Does some work on this thread, and blocks between its steps.</summary>
    /// <param name="work">Yields the bytes of each part that it has done.</param>
    public void Run(IEnumerable<long> work)
    {
        var stepTick = 0L;
        var leftBytes = WaitForStep(ref stepTick);
        foreach (var bytes in work)
        {
            leftBytes -= bytes;
            if (leftBytes <= 0)
            {
                leftBytes += WaitForStep(ref stepTick);
            }
        }
    }

    /// <summary>Driver thread, before the jobs that take steps.</summary>
    public void Tick()
    {
        lock (_gate)
        {
            ObserveSync(); // One that still runs counts too.
            Adjust(_slowestInTick ?? TimeSpan.Zero);
            _slowestInTick = null;
            _tick++;
            Monitor.PulseAll(_gate);
        }
    }

    private void ObserveSync()
    {
        if (_syncStartedAt is { } startedAt)
        {
            var elapsed = time.GetElapsedTime(startedAt);
            _slowestInTick = _slowestInTick > elapsed ? _slowestInTick : elapsed;
            _lastSyncTick = _tick;
        }
    }

    private void Adjust(TimeSpan slowest)
    {
        var isIdle = _tick - _lastSyncTick >= QuietTicks;
        var isWorking = _tick - _lastStepTick < QuietTicks;
        if (_lastSyncTick == _tick && (!isWorking || _stepBytes == StepBytesMin)) // The smallest steps are not what slows a disk.
        {
            _usual += (slowest - _usual) / (slowest > _usual ? 4 : 32);
        }

        if (isIdle || !isWorking)
        {
            _stepBytes = isIdle || _usual < FastSyncTime ? StepBytesMax : FirstStepBytes;
            _isSlowStart = true;
        }
        else if (slowest > (2 * _usual) + Tolerance)
        {
            _stepBytes = Math.Max(_stepBytes / 2, StepBytesMin);
            _isSlowStart = false;
        }
        else if (_lastFullStepTick == _tick)
        {
            _stepBytes = Math.Min(_stepBytes + (_isSlowStart ? _stepBytes : _stepBytes / GrowthParts), StepBytesMax);
        }
    }

    private long WaitForStep(ref long stepTick)
    {
        lock (_gate)
        {
            if (stepTick == _tick && _stepBytes < StepBytesMax)
            {
                Monitor.Wait(_gate, tickInterval); // No tick comes while the driver is busy or has stopped.
            }

            stepTick = _tick;
            return BeginStep();
        }
    }
}
