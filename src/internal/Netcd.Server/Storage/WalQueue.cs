using System.Runtime.ExceptionServices;
using Netcd.Disk;
using Netcd.Raft.Log;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Storage;

/// <summary>The only way to a running member's WAL. Steps are queued, written and synced, in order. Thread-safe.</summary>
/// <remarks>
/// Writing and syncing are two jobs, so a commit index is written while a sync runs. Nobody waits for other steps before they are synced.
/// They stay queued until the next sync can begin, and share one write and one sync (group commit).
/// </remarks>
internal sealed class WalQueue
{
    private static readonly Task<bool> AlreadyDurable = Task.FromResult(true);
    private static readonly Task<bool> NeverDurable = Task.FromResult(false);

    private readonly Lock _gate = new();
    private readonly IMemberThreads _threads;
    private readonly Action _wake;
    private readonly List<WalStep> _queued = [];
    private readonly List<WalStep> _unsynced = [];
    private readonly Queue<WalProgress> _progress = [];
    private readonly WalWriteJob _writeJob;
    private readonly WalSyncJob _syncJob;
    private int _writingCount; // How many of the queued steps the write job has.
    private int _syncingCount; // How many of the unsynced steps the sync job has.
    private int _urgentCount;
    private ulong _queuedCommit;
    private long _queuedNumber;
    private long _syncedNumber;
    private long _bytes;
    private long _tick;
    private bool _isSyncAfterWrite; // The next sync waits for the steps that were queued during the last.
    private bool _isFull;
    private bool _isRetryDue;
    private bool _isStopping;
    private bool _isClosed;
    private ExceptionDispatchInfo? _failure;

    /// <param name="wal">The WAL. Nothing else may use it from now on.</param>
    /// <param name="threads">The member's scheduler.</param>
    /// <param name="wake">Called when a job may have become due from outside the driver.</param>
    public WalQueue(Wal wal, IMemberThreads threads, Action wake)
    {
        _threads = threads;
        _wake = wake;
        _writeJob = new WalWriteJob(this, wal);
        _syncJob = new WalSyncJob(this, wal);
    }

    public IJob WriteJob => _writeJob;

    public IJob SyncJob => _syncJob;

    /// <summary>Times the syncs.</summary>
    public BackgroundPacer? Pacer { get; init; }

    /// <summary>The size of all that is not synced.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Whether <see cref="TryTakeProgress"/> has something to report.</summary>
    public bool HasProgress => Read(static queue => queue._progress.Count > 0 || queue._failure is not null);

    /// <summary>Whether a job is in a system call.</summary>
    public bool IsBusy => Read(static queue => queue._writingCount > 0 || queue._syncingCount > 0);

    /// <summary>Whether all is synced and reported, except for what waits for free space.</summary>
    public bool IsIdle => Read(static queue => queue._writingCount == 0 && queue._unsynced.Count == 0 && queue._progress.Count == 0
        && (queue._queued.Count == 0 || queue.WaitsForSpace || queue._isClosed));

    public bool IsWriteDue => Read(static queue => queue._queued.Count > 0 && !queue.WaitsForSpace && !queue._isClosed
        && (queue._urgentCount > 0 || queue._syncingCount == 0));

    public bool IsSyncDue => Read(static queue => queue._unsynced.Count > 0 && !queue._isSyncAfterWrite && !queue._isClosed);

    private bool WaitsForSpace => _isFull && !_isRetryDue;

    /// <summary>Queues one of Raft's writes. Driver only.</summary>
    /// <param name="write">The write.</param>
    /// <param name="installSnapshot">Makes its snapshot durable; null if it has none.</param>
    public void Add(LogWrite write, Action? installSnapshot)
    {
        var step = new WalStep(installSnapshot, write) { IsUrgent = installSnapshot is not null || write.HardState.Commit > _queuedCommit };
        Invariant.Holds(write.Number > _queuedNumber);
        Invariant.Holds(write.HardState.Commit >= _queuedCommit);
        _queuedNumber = write.Number;
        _queuedCommit = write.HardState.Commit;
        TryAdd(step);
    }

    /// <summary>Runs a durable operation on the WAL after all that is queued. Returns false if the member stops first.</summary>
    public Task<bool> RunAsync(Action operation)
    {
        var durable = _threads.CreateWaiter<bool>();
        if (!TryAdd(new WalStep(operation, write: null) { IsUrgent = true, Durable = durable }))
        {
            return NeverDurable;
        }

        _wake();
        return durable.Task;
    }

    /// <summary>Waits until all that is written or applied by now is synced. Returns false if the member fails first.</summary>
    public Task<bool> WhenSyncedAsync()
    {
        using var scope = _gate.EnterScope();
        return _isClosed ? NeverDurable
            : _unsynced is [.., var last] ? (last.Durable ??= _threads.CreateWaiter<bool>()).Task
            : AlreadyDurable;
    }

    /// <summary>Counts a tick, and retries a write that found no space. Returns for how many ticks the oldest step has waited.</summary>
    public long Tick()
    {
        using var scope = _gate.EnterScope();
        _tick++;
        _isRetryDue = _isFull;
        return _unsynced.Count > 0 ? _tick - _unsynced[0].AddedAtTick : _queued.Count > 0 ? _tick - _queued[0].AddedAtTick : 0;
    }

    /// <summary>Returns the next thing that the disk has done, in order.</summary>
    /// <exception cref="DiskFailedException">A write or a sync has failed, so the content of the disk is unknown.</exception>
    public bool TryTakeProgress(out WalProgress progress)
    {
        using var scope = _gate.EnterScope();
        _failure?.Throw();
        CheckCounts();
        if (_progress.TryPeek(out var next) && next is { Event: WalEvent.Synced, Write.Number: var number })
        {
            Invariant.Holds(number > _syncedNumber);
            _syncedNumber = number;
        }

        return _progress.TryDequeue(out progress);
    }

    /// <summary>Gives up on what finds no space from now on, because the member stops.</summary>
    public void BeginStop()
    {
        lock (_gate)
        {
            _isStopping = true;
        }

        CloseIfHopeless();
    }

    /// <summary>Starts no further job, and fails all waiters.</summary>
    public void Close()
    {
        WalStep[] abandoned;
        lock (_gate)
        {
            _isClosed = true;
            abandoned = [.. _unsynced, .. _queued];
        }

        Array.ForEach(abandoned, static step => step.Durable?.TrySetResult(false));
    }

    /// <summary>Hands the write job the next steps: one with an operation, or all up to there.</summary>
    public void BeginWrite(List<WalStep> steps)
    {
        using var scope = _gate.EnterScope();
        _writingCount = 1;
        while (_writingCount < _queued.Count && _queued[0].Operation is null && _queued[_writingCount].Operation is null)
        {
            _writingCount++;
        }

        for (var i = 0; i < _writingCount; i++)
        {
            steps.Add(_queued[i]);
        }
    }

    /// <param name="failure">Why the steps were not written; null if they were.</param>
    public void EndWrite(Exception? failure)
    {
        TaskCompletionSource<bool>? operation = null;
        lock (_gate)
        {
            if (failure is null)
            {
                operation = _queued[0].Durable;
                MoveWritten();
            }
            else if (failure is DiskFailedException { IsRetryable: true } full)
            {
                _isFull = true;
                _progress.Enqueue(new WalProgress(WalEvent.NoSpace, Write: null, full.File));
            }
            else
            {
                Fail(failure);
            }

            _writingCount = 0;
            _isRetryDue = false;
            _isSyncAfterWrite = false;
        }

        operation?.TrySetResult(true);
        CloseIfHopeless();
    }

    /// <summary>Hands the sync job all that is written. Returns the WAL's number for the last of it.</summary>
    public long BeginSync()
    {
        Invariant.Holds(IMemberThreads.MayBlock);
        using var scope = _gate.EnterScope();
        _syncingCount = _unsynced.Count;
        return _unsynced[^1].WalWrite;
    }

    /// <param name="failure">Why the sync has failed; null if it has not.</param>
    public void EndSync(Exception? failure)
    {
        List<TaskCompletionSource<bool>>? waiters = null;
        lock (_gate)
        {
            if (failure is null)
            {
                for (var i = 0; i < _syncingCount; i++)
                {
                    _bytes -= _unsynced[i].Bytes;
                    if (_unsynced[i].Durable is { } waiter)
                    {
                        (waiters ??= []).Add(waiter);
                    }
                }

                _progress.Enqueue(new WalProgress(WalEvent.Synced, _unsynced[_syncingCount - 1].Write, File: null));
                _unsynced.RemoveRange(index: 0, _syncingCount);
            }
            else
            {
                Fail(failure);
            }

            _syncingCount = 0;
            _isSyncAfterWrite = _queued.Count > 0 && !_isFull;
        }

        waiters?.ForEach(static waiter => waiter.TrySetResult(true));
        CloseIfHopeless();
    }

    /// <summary>The driver checks for the jobs, which must not throw.</summary>
    private void CheckCounts()
    {
        Invariant.Holds(_writingCount <= _queued.Count);
        Invariant.Holds(_syncingCount <= _unsynced.Count);
        Invariant.Holds(_urgentCount >= 0);
        Invariant.Holds(_urgentCount <= _queued.Count);
        Invariant.Holds((_queued.Count + _unsynced.Count == 0) == (_bytes == 0));
    }

    private bool Read(Func<WalQueue, bool> read)
    {
        using var scope = _gate.EnterScope();
        return read(this);
    }

    private bool TryAdd(WalStep step)
    {
        using var scope = _gate.EnterScope();
        if (_isClosed)
        {
            return false;
        }

        step.AddedAtTick = _tick;
        _queued.Add(step);
        _bytes += step.Bytes;
        if (step.IsUrgent)
        {
            _urgentCount++;
        }

        return true;
    }

    private void MoveWritten()
    {
        if (_isFull)
        {
            _isFull = false;
            _progress.Enqueue(new WalProgress(WalEvent.SpaceFound, Write: null, File: null));
        }

        LogWrite? awaited = null;
        for (var i = 0; i < _writingCount; i++)
        {
            var step = _queued[i];
            if (step.IsUrgent)
            {
                _urgentCount--;
                awaited = step.Write;
            }

            if (step.Write is { MustSync: true })
            {
                _unsynced.Add(step);
            }
            else
            {
                _bytes -= step.Bytes;
            }
        }

        _queued.RemoveRange(index: 0, _writingCount);
        if (awaited is not null)
        {
            _progress.Enqueue(new WalProgress(WalEvent.Written, awaited, File: null));
        }
    }

    private void Fail(Exception failure)
    {
        _failure ??= ExceptionDispatchInfo.Capture(failure);
        _isClosed = true;
    }

    /// <summary>Fails the waiters after a failure, and those that would wait for space while the member stops.</summary>
    private void CloseIfHopeless()
    {
        if (Read(static queue => queue._failure is not null || (queue._isStopping && queue._isFull && queue._unsynced.Count == 0)))
        {
            Close();
        }
    }
}
