using Netcd.Raft.Wire;

namespace Netcd.Raft.Log;

/// <summary>The in-memory part of the log, with its stable (synced on the local disk), committed and applied indexes.</summary>
/// <remarks>
/// Invariants: applied ≤ written commit index ≤ committed ≤ last; stable ≤ queued ≤ last; and compacted ≤ applied unless
/// <see cref="IsRestoring"/>. Not thread-safe.
/// </remarks>
internal sealed class RaftLog
{
    private readonly List<Entry> _entries = [];
    private ulong _queued; // The highest index that was handed to the disk.
    private ulong _writtenCommit; // The commit index in the file, where it survives a kill.

    public RaftLog(EntryId snapshot, IReadOnlyList<Entry> entries)
    {
        Compacted = snapshot;
        OnDisk = new CompactedLog(snapshot);
        LastApplied = snapshot;
        Committed = _writtenCommit = snapshot.Index;
        foreach (var entry in entries)
        {
            Append(entry);
        }

        Stable = _queued = LastIndex;
    }

    /// <summary>The entry just before the first one in memory.</summary>
    public EntryId Compacted { get; private set; }

    /// <summary>The entries up to <see cref="Compacted"/> that a follower may still get.</summary>
    public CompactedLog OnDisk { get; private set; }

    /// <summary>The highest index known to be replicated on a majority (Raft §5.3).</summary>
    public ulong Committed { get; private set; }

    /// <summary>The last entry applied to the state machine.</summary>
    public EntryId LastApplied { get; private set; }

    public ulong Applied => LastApplied.Index;

    /// <summary>The highest index synced on this member's disk.</summary>
    public ulong Stable { get; private set; }

    /// <summary>The total data size of the entries in memory.</summary>
    public long Bytes { get; private set; }

    public ulong FirstIndex => Compacted.Index + 1;

    public EntryId Last => _entries.Count == 0 ? Compacted : _entries[^1].Id;

    public ulong LastIndex => Last.Index;

    /// <summary>Whether there are entries that were not handed to the disk yet.</summary>
    public bool HasUnqueued => _queued < LastIndex;

    public StateWait Wait { get; set; }

    /// <summary>Whether the next entry could not be applied, and waits for another try.</summary>
    public bool IsPostponed { get; set; }

    /// <summary>Whether the state machine is about to be replaced by a snapshot.</summary>
    public bool IsRestoring => Applied < Compacted.Index || Wait != StateWait.None;

    /// <summary>Whether there are committed, written entries that are not yet applied.</summary>
    public bool HasApplicable => !IsRestoring && !IsPostponed && Applied < _writtenCommit;

    /// <summary>The term of the entry at <paramref name="index"/>, which must be in memory or be the last compacted one.</summary>
    public ulong TermAt(ulong index) => index == Compacted.Index ? Compacted.Term : At(index).Term;

    /// <summary>Whether this entry is in memory or is the last compacted one.</summary>
    public bool Contains(EntryId entry) =>
        entry.Index >= Compacted.Index && entry.Index <= LastIndex && TermAt(entry.Index) == entry.Term;

    /// <summary>Whether a different entry is committed at this entry's index.</summary>
    public bool ContradictsCommitted(EntryId entry) =>
        entry.Index >= Compacted.Index && entry.Index <= Committed && TermAt(entry.Index) != entry.Term;

    public void Append(Entry entry)
    {
        Invariant.Holds(entry.Index == LastIndex + 1);
        Invariant.Holds(entry.Term >= Last.Term);
        _entries.Add(entry);
        Bytes += entry.Data.Length;
    }

    /// <summary>
    /// Appends a leader's entries, which must not start before the commit index. Keeps matching entries and what follows them, and
    /// truncates the log at the first conflict (Raft §5.3).
    /// </summary>
    public void AppendFromLeader(IReadOnlyList<Entry> entries)
    {
        foreach (var entry in entries)
        {
            if (Contains(entry.Id))
            {
                continue;
            }

            Truncate(entry.Index);
            Append(entry);
        }
    }

    /// <summary>
    /// Returns the entries from <paramref name="first"/> on that fit in <paramref name="bytesMax"/>, but at least one if any exists.
    /// </summary>
    public IReadOnlyList<Entry> EntriesFrom(ulong first, int bytesMax)
    {
        var position = PositionOf(first);
        var count = 0;
        for (long bytes = 0; position + count < _entries.Count; count++)
        {
            bytes += EntryCodec.SizeBytes(_entries[position + count]);
            if (count > 0 && bytes > bytesMax)
            {
                break;
            }
        }

        return count == 0 ? [] : _entries.GetRange(position, count);
    }

    /// <summary>Returns the entries to hand to the disk, each of them once.</summary>
    public IReadOnlyList<Entry> TakeUnqueued()
    {
        IReadOnlyList<Entry> entries = HasUnqueued ? Slice(_queued + 1, LastIndex) : [];
        _queued = LastIndex;
        return entries;
    }

    public IReadOnlyList<Entry> Applicable() => HasApplicable ? Slice(Applied + 1, _writtenCommit) : [];

    /// <summary>Whether a configuration change may be committed but not yet applied.</summary>
    public bool HasUnappliedConfChange() => IsRestoring || FindConfChange(after: Applied) is not null;

    /// <summary>Returns the index of the first committed configuration change in memory after an index, or null.</summary>
    public ulong? FindConfChange(ulong after)
    {
        for (var index = Math.Max(after + 1, FirstIndex); index <= Committed; index++)
        {
            if (At(index).Type == EntryType.ConfChange)
            {
                return index;
            }
        }

        return null;
    }

    public void CommitTo(ulong index)
    {
        // If the leader believes that this member has entries it lacks, the disk must have lost them.
        Invariant.Holds(index <= LastIndex);
        Committed = Math.Max(Committed, index);
    }

    /// <summary>Records that the file has this commit index, and with it the entries up to there. They may be applied now.</summary>
    public void CommitWrittenTo(ulong index)
    {
        Invariant.Holds(index <= Committed);
        _writtenCommit = Math.Max(_writtenCommit, index);
    }

    /// <summary>Marks the log as synced up to <paramref name="last"/>, unless that entry was overwritten meanwhile.</summary>
    public void StableTo(EntryId last)
    {
        if (Contains(last))
        {
            Stable = Math.Max(Stable, last.Index);
        }
    }

    public void AppliedTo(EntryId last)
    {
        Invariant.Holds(last.Index <= _writtenCommit);
        Invariant.Holds(last.Index >= Applied);
        LastApplied = last;
    }

    /// <summary>Returns the lowest compaction index that leaves at most the given bytes in memory. Never past the applied index.</summary>
    public ulong CompactionIndexFor(long bytesMax)
    {
        var index = Compacted.Index;
        for (var bytes = Bytes; bytes > bytesMax && index < Applied; index++)
        {
            bytes -= At(index + 1).Data.Length;
        }

        return index;
    }

    /// <summary>Discards the entries up to <paramref name="index"/>, which must be applied.</summary>
    public void CompactTo(ulong index)
    {
        if (index < FirstIndex)
        {
            return;
        }

        Invariant.Holds(index <= Applied);
        var term = TermAt(index);
        var count = (int)(index - Compacted.Index);
        Compacted = new EntryId(term, index);
        if (OnDisk.BytesMax == 0)
        {
            OnDisk.RestartAfter(Compacted);
        }
        else
        {
            for (var i = 0; i < count; i++)
            {
                OnDisk.Add(_entries[i]);
            }
        }

        Remove(position: 0, count);
        LimitCatchUp(OnDisk.BytesMax);
    }

    /// <summary>Sets which entries of an earlier process may be read from the disk (decision 76).</summary>
    public void RecoverOnDisk(IReadOnlyList<LogRun> runs)
    {
        if (runs is [.., var last] && last.Last == Compacted)
        {
            OnDisk = CompactedLog.Of(runs);
        }

        // --force-new-cluster overwrites entries with its changes in the same term, so there the term does not tell the records apart.
        OnDisk.RaiseFloor(_entries.Where(static entry => entry.Type == EntryType.ConfChange).Max(static entry => (ulong?)entry.Index) ?? 0);
    }

    /// <inheritdoc cref="RaftNode.ListRuns"/>
    public IReadOnlyList<LogRun> ListRuns(ulong after) =>
        OnDisk.BytesMax == 0 ? [] : OnDisk.ListRuns(_entries.Take((int)(Applied - Compacted.Index)), after);

    /// <inheritdoc cref="RaftNode.LimitCatchUp"/>
    public void LimitCatchUp(long bytesMax)
    {
        OnDisk.BytesMax = bytesMax;
        OnDisk.Trim(newerBytes: CompactedLog.BytesOf(Bytes, _entries.Count));
    }

    /// <summary>
    /// Replaces the whole log with a snapshot that ends at <paramref name="snapshot"/>. It counts as applied only after
    /// <see cref="AppliedTo"/>.
    /// </summary>
    public void Restore(EntryId snapshot)
    {
        Invariant.Holds(snapshot.Index > Committed);
        Remove(position: 0, _entries.Count);
        Compacted = snapshot;
        OnDisk.RestartAfter(snapshot);
        Committed = Stable = _queued = snapshot.Index;
    }

    /// <summary>Records that the state machine is empty, although the log begins after a snapshot.</summary>
    public void LoseState()
    {
        LastApplied = EntryId.Zero;
        Wait = StateWait.ForSnapshot;
    }

    /// <summary>Like <see cref="Restore"/> for an entry of this log. The entries after it stay: they may be acknowledged.</summary>
    public void RestoreWithin(EntryId snapshot)
    {
        Invariant.Holds(Contains(snapshot));
        Invariant.Holds(snapshot.Index >= Applied);
        CommitTo(snapshot.Index);
        Remove(position: 0, (int)(snapshot.Index - Compacted.Index));
        Compacted = snapshot;
        OnDisk.RestartAfter(snapshot);
        _queued = Math.Max(_queued, snapshot.Index);
    }

    private void Truncate(ulong first)
    {
        if (first > LastIndex)
        {
            return;
        }

        Invariant.Holds(first > Committed);
        var position = PositionOf(first);
        Remove(position, _entries.Count - position);
        Stable = Math.Min(Stable, LastIndex);
        _queued = Math.Min(_queued, LastIndex);
    }

    private void Remove(int position, int count)
    {
        for (var i = position; i < position + count; i++)
        {
            Bytes -= _entries[i].Data.Length;
        }

        _entries.RemoveRange(position, count);
    }

    public Entry At(ulong index)
    {
        Invariant.Holds(index >= FirstIndex);
        Invariant.Holds(index <= LastIndex);
        return _entries[PositionOf(index)];
    }

    private List<Entry> Slice(ulong first, ulong last) =>
        _entries.GetRange(PositionOf(first), (int)(last - first + 1));

    private int PositionOf(ulong index) => (int)(index - FirstIndex);
}
