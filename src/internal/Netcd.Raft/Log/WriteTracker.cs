namespace Netcd.Raft.Log;

/// <summary>Turns the changes of the log and the hard state into numbered writes, and tracks how far the disk is with them.</summary>
internal sealed class WriteTracker(RaftLog log, HardState recovered)
{
    private readonly Queue<(long Write, ulong Index)> _unsyncedChanges = []; // Configuration changes, by the write that commits them.
    private ulong _writtenCommit;
    private HardState _state = recovered; // As of the last write.
    private SnapshotMetadata? _unqueuedSnapshot;
    private SnapshotMetadata? _writtenSnapshot;
    private long _count;
    private long _lastWithTerm; // The last write that changed the term or the vote.

    /// <summary>The number of the last write that must be synced.</summary>
    public long LastToSync { get; private set; }

    /// <summary>The number of the last write that is synced, as are all before it.</summary>
    public long LastSynced { get; private set; }

    public bool HasSnapshotToRestore => _writtenSnapshot is not null;

    /// <summary>Whether <see cref="Take"/> would return a write.</summary>
    public bool HasChanges(HardState state) => state != _state || log.HasUnqueued || _unqueuedSnapshot is not null;

    /// <summary>Whether the term and the vote would survive a power cut.</summary>
    public bool IsTermSynced(HardState state) => !ChangesTerm(state) && LastSynced >= _lastWithTerm;

    /// <summary>Records a snapshot that has replaced the log.</summary>
    public void Add(SnapshotMetadata snapshot) => _unqueuedSnapshot = snapshot;

    /// <summary>Returns what has changed since the last write, or null.</summary>
    public LogWrite? Take(HardState state)
    {
        if (!HasChanges(state))
        {
            return null;
        }

        // A member that forgot the commit of a removal would wait for the vote of a member that is gone.
        _count++;
        var change = log.FindConfChange(after: _state.Commit);
        if (change is { } index)
        {
            _unsyncedChanges.Enqueue((_count, index));
        }

        var write = new LogWrite
        {
            Number = _count,
            MustSync = ChangesTerm(state) || log.HasUnqueued || _unqueuedSnapshot is not null || change is not null,
            Snapshot = _unqueuedSnapshot,
            Entries = log.TakeUnqueued(),
            HardState = state,
            Last = log.Last,
        };
        _lastWithTerm = ChangesTerm(state) ? write.Number : _lastWithTerm;
        LastToSync = write.MustSync ? write.Number : LastToSync;
        _state = state;
        _unqueuedSnapshot = null;
        return write;
    }

    public void OnWritten(LogWrite write)
    {
        _writtenSnapshot = write.Snapshot ?? _writtenSnapshot;
        AllowApplying(write, syncedWrite: write.Snapshot is null ? LastSynced : write.Number); // A snapshot's write ends with a sync.
    }

    public void OnSynced(LogWrite write)
    {
        Invariant.Holds(write.Number > LastSynced);
        LastSynced = write.Number;
        log.StableTo(write.Last);
        if (_unsyncedChanges.Count > 0)
        {
            AllowApplying(write, syncedWrite: write.Number);
        }
    }

    /// <summary>Returns the newest written snapshot that was not returned before, or null.</summary>
    public SnapshotMetadata? TakeSnapshotToRestore()
    {
        var snapshot = _writtenSnapshot;
        _writtenSnapshot = null;
        return snapshot;
    }

    /// <summary>An entry may be applied once its commit is written; a configuration change only once that is synced.</summary>
    private void AllowApplying(LogWrite write, long syncedWrite)
    {
        while (_unsyncedChanges.TryPeek(out var first) && first.Write <= syncedWrite)
        {
            _unsyncedChanges.Dequeue();
        }

        _writtenCommit = Math.Max(_writtenCommit, write.HardState.Commit);
        log.CommitWrittenTo(_unsyncedChanges.TryPeek(out var change) ? Math.Min(_writtenCommit, change.Index - 1) : _writtenCommit);
    }

    private bool ChangesTerm(HardState state) => state.Term != _state.Term || state.Vote != _state.Vote;
}
