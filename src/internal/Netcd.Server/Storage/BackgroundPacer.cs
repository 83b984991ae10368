using Netcd.Disk.Backend;
using Netcd.Server.Logging;
using Netcd.Server.Scheduling;
using Netcd.Wire.Buckets;

namespace Netcd.Server.Storage;

/// <summary>Sizes the steps of background work, so that it does not slow writes (decision 66). Thread-safe.</summary>
/// <remarks>
/// Each job takes a step per tick. As with TCP's congestion window, steps start small and double. They halve in a tick whose slowest
/// sync or commit took much longer than usual, and grow slowly afterwards. There may be other reasons, so each job keeps
/// a lowest rate.
/// </remarks>
/// <param name="tickInterval">The heartbeat interval.</param>
/// <param name="time">Times the syncs.</param>
internal sealed class BackgroundPacer(TimeSpan tickInterval, TimeProvider time)
{
    /// <summary>The lowest rate of each job: a gibibyte in about two minutes.</summary>
    internal const long BytesPerSecondMin = 8 << 20;

    /// <summary>At this size a stream does not wait.</summary>
    internal const long FullStepBytes = 16 << 20;

    /// <summary>After so many ticks without a sync the member is idle, and after so many without a step the work is over.</summary>
    private const int QuietTicks = 10;

    /// <summary>A transfer asks for its rate after so many bytes.</summary>
    private const long TransferStepBytes = 256 << 10;

    /// <summary>After a slow sync, steps grow by the share of this time that a tick takes.</summary>
    internal static readonly TimeSpan GrowthTime = TimeSpan.FromSeconds(1.6);

    /// <summary>A job makes up for at most this much time in one step.</summary>
    private static readonly TimeSpan CatchUpTimeMax = TimeSpan.FromSeconds(1);

    /// <summary>On a faster disk, work starts with full steps.</summary>
    private static readonly TimeSpan FastSyncTime = TimeSpan.FromMilliseconds(1);

    private readonly object _gate = new(); // Streams wait on it.
    private readonly TimeSpan _tickInterval = tickInterval;
    private readonly double _growth = Math.Min(tickInterval / GrowthTime, 1);
    private readonly LatencyBaseline _syncs = new();
    private readonly LatencyBaseline _commits = new();
    private readonly List<TransferPacer> _transfers = [];
    private long _stepBytes = Math.Max(FullStepBytes, BytesMinIn(tickInterval));
    private bool _isSlowStart = true;
    private long? _syncStartedAt;
    private long _tick = QuietTicks;
    private long _lastSyncTick;
    private long _lastCommitTick;
    private long _lastStepTick;
    private long _lastFullStepTick;

    /// <summary>The longest that a stream waits for a tick, in real time. None comes while the driver is busy or has stopped.</summary>
    public TimeSpan StreamWaitMax { get; init; } = tickInterval;

    public GuardCounters? Guards { get; init; }

    /// <summary>One tick at the lowest rate.</summary>
    public long StepBytesMin { get; } = BytesMinIn(tickInterval);

    private long StepBytesMax => Math.Max(FullStepBytes, StepBytesMin);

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
            if (ObserveSync() is { } elapsed && _tick - _lastCommitTick >= QuietTicks)
            {
                TellTransfers(elapsed); // It is all that a follower knows of the clients' writes.
            }

            _syncStartedAt = null;
        }
    }

    /// <summary>Takes the time from a leader's proposal to its commit, which also shows a busy network or processor.</summary>
    /// <remarks>One that has not ended does not count: it may wait for the very member that the work is for.</remarks>
    public void OnCommitted(TimeSpan elapsed)
    {
        lock (_gate)
        {
            _commits.Add(elapsed);
            _lastCommitTick = _tick;
            TellTransfers(elapsed);
        }
    }

    /// <summary>Returns how many bytes a job may read or write in the step that it begins now.</summary>
    /// <param name="behindSince">When the job's last step began, if that left work. A step may outlast many ticks.</param>
    /// <param name="bytesMax">The job's own limit. Steps grow only while a job fills them, as in RFC 7661.</param>
    public long BeginStep(long? behindSince, long bytesMax = long.MaxValue)
    {
        var owedBytes = behindSince is { } since ? Math.Min(BytesMinIn(time.GetElapsedTime(since)), BytesMinIn(CatchUpTimeMax)) : 0;
        lock (_gate)
        {
            _lastStepTick = _tick;
            _lastFullStepTick = bytesMax > _stepBytes ? _tick : _lastFullStepTick;
            return Math.Min(Math.Max(_stepBytes, owedBytes), bytesMax);
        }
    }

    /// <summary>Returns buckets whose reader blocks between its steps. One thread at a time may read them.</summary>
    /// <param name="buckets">The buckets.</param>
    /// <param name="isUrgent">Whether the reader must not wait now.</param>
    public BucketSource[] Pace(IEnumerable<BucketSource> buckets, Func<bool> isUrgent)
    {
        var stepTick = 0L;
        return InSteps(buckets, _ => isUrgent() ? StepBytesMin : WaitForStep(ref stepTick));
    }

    /// <summary>Sends buckets to a peer on this thread, at the rate of a <see cref="TransferPacer"/>.</summary>
    /// <param name="buckets">The buckets.</param>
    /// <param name="isUrgent">Whether the sender must not wait now.</param>
    /// <param name="hurries">Whether it must keep half of its best rate now.</param>
    /// <param name="send">Reads the buckets that it gets.</param>
    public void Transfer(IEnumerable<BucketSource> buckets, Func<bool> isUrgent, Func<bool> hurries, Action<BucketSource[]> send)
    {
        TransferPacer transfer;
        lock (_gate)
        {
            _transfers.Add(transfer = new TransferPacer((_syncs.Usual > _commits.Usual ? _syncs : _commits).SlowAfter, time));
        }

        try
        {
            send(InSteps(buckets, sentBytes => isUrgent() ? StepBytesMin : WaitForRate(transfer, sentBytes, hurries())));
        }
        finally
        {
            lock (_gate)
            {
                _transfers.Remove(transfer);
            }
        }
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
            if (ObserveSync() is { } running && running > _tickInterval) // One that still runs counts too.
            {
                TellTransfers(running);
            }

            Adjust();
            _tick++;
            Monitor.PulseAll(_gate);
        }
    }

    private static long BytesMinIn(TimeSpan span) => (long)(BytesPerSecondMin * span.TotalSeconds);

    /// <param name="buckets">The buckets.</param>
    /// <param name="beginStep">Gets the bytes of the last step, may block, and returns those of the next.</param>
    private static BucketSource[] InSteps(IEnumerable<BucketSource> buckets, Func<long, long> beginStep)
    {
        var (doneBytes, stepBytes) = (0L, 0L);
        return [.. buckets.Select(bucket => bucket with { Read = visit => WorkerPool.RunAsWorker(() => bucket.Read(Paced(visit))) })];

        PairVisitor Paced(PairVisitor visit) => (key, value) =>
        {
            if (doneBytes >= stepBytes)
            {
                (stepBytes, doneBytes) = (beginStep(doneBytes), 0);
            }

            doneBytes += key.Length + value.Length;
            visit(key, value);
        };
    }

    private TimeSpan? ObserveSync()
    {
        if (_syncStartedAt is not { } startedAt)
        {
            return null;
        }

        var elapsed = time.GetElapsedTime(startedAt);
        _syncs.Add(elapsed);
        _lastSyncTick = _tick;
        return elapsed;
    }

    private void TellTransfers(TimeSpan write)
    {
        foreach (var transfer in _transfers)
        {
            if (transfer.OnWrite(write))
            {
                Guards?.Report(Guard.BackgroundPacer);
            }
        }
    }

    private void Adjust()
    {
        var isIdle = _tick - _lastSyncTick >= QuietTicks;
        var isWorking = _tick - _lastStepTick < QuietTicks;
        var isUsual = isWorking ? _stepBytes == StepBytesMin : _transfers.Count == 0; // The smallest steps are not what slows a disk.
        var hasSlowSync = _syncs.EndTick(isUsual);
        var hasSlowCommit = _commits.EndTick(isUsual);
        if (isIdle || !isWorking)
        {
            _stepBytes = isIdle || _syncs.Usual < FastSyncTime ? StepBytesMax : StepBytesMin;
            _isSlowStart = true;
        }
        else if (hasSlowSync || hasSlowCommit)
        {
            _stepBytes = Math.Max(_stepBytes / 2, StepBytesMin);
            _isSlowStart = false;
            Guards?.Report(Guard.BackgroundPacer);
        }
        else if (_lastFullStepTick == _tick)
        {
            _stepBytes = Math.Min(_stepBytes + (_isSlowStart ? _stepBytes : (long)(_stepBytes * _growth)), StepBytesMax);
        }
    }

    private long WaitForStep(ref long stepTick)
    {
        Invariant.Holds(IMemberThreads.MayBlock);
        lock (_gate)
        {
            if (stepTick == _tick && _stepBytes < StepBytesMax)
            {
                Monitor.Wait(_gate, StreamWaitMax);
            }

            stepTick = _tick;
            return BeginStep(behindSince: null);
        }
    }

    private long WaitForRate(TransferPacer transfer, long sentBytes, bool hurries)
    {
        Invariant.Holds(IMemberThreads.MayBlock);
        lock (_gate)
        {
            transfer.Hurries = hurries;
            var delay = transfer.Charge(sentBytes);

            // On a clock that stands still, it waits only once.
            for (long? waitedAt = null; delay.TotalMilliseconds >= 1 && waitedAt != time.GetTimestamp(); delay = transfer.Charge(bytes: 0))
            {
                waitedAt = time.GetTimestamp();
                Monitor.Wait(_gate, delay < _tickInterval ? delay : _tickInterval);
            }

            return TransferStepBytes;
        }
    }
}
