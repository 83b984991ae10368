namespace Netcd.Raft.Log;

/// <summary>Turns the changes of the log and the hard state into numbered writes, and tracks how far the disk is with them.</summary>
internal sealed class WriteTracker(RaftLog log, HardState recovered)
{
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

        var write = new LogWrite
        {
            Number = ++_count,
            MustSync = ChangesTerm(state) || log.HasUnqueued || _unqueuedSnapshot is not null,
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
        log.CommitWrittenTo(write.HardState.Commit);
    }

    public void OnSynced(LogWrite write)
    {
        Invariant.Holds(write.Number > LastSynced);
        LastSynced = write.Number;
        log.StableTo(write.Last);
    }

    /// <summary>Returns the newest written snapshot that was not returned before, or null.</summary>
    public SnapshotMetadata? TakeSnapshotToRestore()
    {
        var snapshot = _writtenSnapshot;
        _writtenSnapshot = null;
        return snapshot;
    }

    private bool ChangesTerm(HardState state) => state.Term != _state.Term || state.Vote != _state.Vote;
}
