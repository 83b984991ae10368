using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Disk.Backend.InPlace;
using Netcd.Mvcc.Values;
using Netcd.Raft.Log;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Server.State;
using Netcd.Server.Storage;

namespace Netcd.Server.Snapshots;

/// <summary>Keeps <c>db</c> current, compacted and small.</summary>
/// <remarks>Driver thread only. It freezes the state, and one background job at a time commits it.</remarks>
internal sealed class BackendCommitter
{
    /// <summary>With a tick and the commit itself, <c>db</c> lags by less than a second. More commits would only write more.</summary>
    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(700);

    /// <summary>A commit reads all leases. With very many, commits get rarer, so that they take a small share of a processor.</summary>
    private static readonly TimeSpan DelayPerLease = TimeSpan.FromMicroseconds(5);

    /// <summary>After a failure, commits only append for this long. An old page that cannot be read must not stop them.</summary>
    private static readonly TimeSpan UpkeepPause = TimeSpan.FromSeconds(10);

    private readonly DataDirectory _directory;
    private readonly WalQueue _wal;
    private readonly AppliedState _state;
    private readonly ShrinkPolicy _shrinking;
    private readonly MemberOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private BackendStore _file;
    private CompactionRelease _compactions;
    private (ValuePins?[] Readers, long Since)? _replaced;
    private Task<bool> _running = Task.FromResult(true);
    private ulong _lastV3Index;
    private long? _dirtySince;
    private long? _failedAt;
    private long _startedAt;
    private long _progressSeen;
    private bool _isRetrying;
    private volatile IOException? _failure;

    public BackendCommitter(
        DataDirectory directory, WalQueue wal, AppliedState state, ShrinkPolicy shrinking, MemberOptions options, TimeProvider time,
        ILogger logger)
    {
        (_directory, _state, _options, _time, _logger) = (directory, state, options, time, logger);
        _file = directory.Backend;
        _compactions = new CompactionRelease(state.V3Store, _file, shrinking, options.Guards, time, logger);
        _wal = wal;
        _shrinking = shrinking;
        state.Attach(_file, options.Memory, logger);
    }

    /// <summary>The file that belongs to the present state.</summary>
    public BackendStore File => _file;

    /// <summary>Completes when no commit runs.</summary>
    public Task Running => _running;

    /// <summary>Why <c>db</c> cannot be written, from the second failed commit until one succeeds; otherwise null. Any thread.</summary>
    public IOException? Failure => _failure;

    /// <summary>Whether so much is unsaved that a follower should take no more entries.</summary>
    public bool IsFarBehind => _state.V3Store.ReadSize().UnsavedBytes > 2 * _options.Memory.UnsavedBytesMax;

    /// <summary>For how many ticks a commit has been running.</summary>
    public long TicksRunning { get; private set; }

    /// <summary>For how many ticks the running commit has made no progress, with so much unsaved that the member pushes back.</summary>
    public long TicksAtLimit { get; private set; }

    /// <summary>Records that a v3 entry was applied.</summary>
    public void OnV3Entry(ulong index)
    {
        if (index > _file.Index)
        {
            _lastV3Index = index;
            _dirtySince ??= _time.GetTimestamp();
        }
    }

    /// <summary>Moves on to the file of a snapshot that was installed.</summary>
    public void OnSnapshotInstalled()
    {
        _replaced = ([_compactions.Readers, _state.V3Store.ClosePins()], _time.GetTimestamp());
        _file = _directory.Backend;
        _compactions = new CompactionRelease(_state.V3Store, _file, _shrinking, _options.Guards, _time, _logger);
        _dirtySince = null;
        _failure = null;
    }

    /// <summary>Whether to commit now. Call it after each iteration.</summary>
    public bool IsDue(bool isTick)
    {
        if (!_running.IsCompleted)
        {
            if (isTick)
            {
                WatchRunning();
            }

            return false;
        }

        TicksRunning = 0;
        TicksAtLimit = 0;
        if (!_running.GetAwaiter().GetResult()) // It is complete. This rethrows any unhandled failure.
        {
            (_running, _failedAt, _isRetrying) = (Task.FromResult(true), _time.GetTimestamp(), true);
            _dirtySince = _failedAt;
        }

        var size = isTick || _dirtySince is not null ? _state.V3Store.ReadSize() : default;
        if (!isTick)
        {
            return !_isRetrying && size.UnsavedBytes >= _options.Memory.CommitBytes;
        }

        _state.V3Store.TrimValues();
        CloseReplaced();
        _shrinking.Tick(_file, _state.V3Store.CompactedRevision, HasUpkeep);
        var isWanted = (_dirtySince is { } since && _time.GetElapsedTime(since) >= Delay) || HasUpkeep;
        return isWanted && _time.GetElapsedTime(_startedAt) >= DelayPerLease * _state.V3Store.Leases.Count;
    }

    /// <summary>Commits the present state, after the commit that may be running.</summary>
    /// <param name="applied">The last entry in the state.</param>
    /// <param name="frozen">The state.</param>
    /// <returns>False if it failed, which is logged.</returns>
    public Task<bool> CommitAsync(EntryId applied, FrozenState frozen) => Start(applied, frozen, isFinal: false);

    /// <summary>Starts the last commit, unless the file will have all v3 writes without it.</summary>
    public void CommitAtStop(EntryId applied) => Start(applied, _state.Freeze(), isFinal: true);

    private bool IsUpkeepPaused => _failedAt is { } at && _time.GetElapsedTime(at) < UpkeepPause;

    private bool HasUpkeep => !IsUpkeepPaused && (_compactions.Poll() is not null || _file.NeedsShrinking);

    private void WatchRunning()
    {
        var progress = _file.Progress;
        var isAtLimit = _state.V3Store.ReadSize().UnsavedBytes > _options.Memory.UnsavedBytesMax;
        TicksRunning++;
        TicksAtLimit = isAtLimit && progress == _progressSeen ? TicksAtLimit + 1 : 0;
        _progressSeen = progress;
    }

    private Task<bool> Start(EntryId applied, FrozenState frozen, bool isFinal)
    {
        var commit = new BackendCommit(applied.Index, _state.Cluster.ToBackend(applied.Term), frozen.Buckets)
        {
            Compaction = IsUpkeepPaused ? null : _compactions.Poll(),
            MayShrink = !IsUpkeepPaused && !isFinal,
        };
        commit = _shrinking.BeginStep(commit, HasUpkeep);
        var (file, neededIndex, isQuiet) = (_file, isFinal ? _lastV3Index : ulong.MaxValue, IsUpkeepPaused);
        var markSaved = _state.V3Store.PrepareToMarkSaved();
        (_dirtySince, _isRetrying, _startedAt) = (null, false, _time.GetTimestamp());
        return _running = RunAfterAsync(_running);

        async Task<bool> RunAfterAsync(Task previous)
        {
            var synced = _wal.WhenSyncedAsync(); // db must never be ahead of the synced WAL.
            await previous;
            var isDone = await synced;
            if (isDone && file.Index < neededIndex)
            {
                await _options.Threads.Run(() => isDone = TryCommit(file, commit, markSaved, isQuiet));
            }

            return isDone;
        }
    }

    private bool TryCommit(BackendStore file, BackendCommit commit, Action markSaved, bool isQuiet)
    {
        try
        {
            var start = _time.GetTimestamp();
            file.Commit(commit.Compaction?.Revision <= file.CompactedRevision ? commit with { Compaction = null } : commit);
            _directory.Timed?.Invoke(DiskOperation.BackendCommit, _time.GetElapsedTime(start));
            _failure = null;
            markSaved();
            _directory.MarkIfHasV3Data();
            return true;
        }
        catch (IOException failure)
        {
            if (isQuiet)
            {
                _failure = failure; // This commit only had to append.
            }
            else
            {
                MemberLog.CommitFailed(_logger, _directory.BackendPath, failure.Message);
            }

            return false;
        }
    }

    /// <summary>Closes the file that a snapshot has replaced, once its readers are gone.</summary>
    private void CloseReplaced()
    {
        if (_replaced is var (readers, since)
            && (readers.All(static pins => pins?.AreGone != false) || _time.GetElapsedTime(since) >= CompactionRelease.PinTimeMax))
        {
            _replaced = null;
            _ = _options.Threads.Run(_directory.TakeReplacedBackend().Dispose); // Freeing its blocks takes long.
        }
    }
}
