using Netcd.Raft.Log;

namespace Netcd.Disk.Repair;

/// <summary>Collects the committed entries between a member's snapshot and the intact tail of its log, from the newest back.</summary>
public sealed class LogPatch
{
    private readonly IntactTail _tail;
    private readonly EntryId _snapshot;
    private readonly SnapshotMetadata? _members;
    private readonly Dictionary<ulong, Entry> _own = [];
    private readonly Stack<Entry> _found = [];
    private long _bytesLeft;

    private LogPatch(IntactTail tail, EntryId snapshot, SnapshotMetadata? members, long bytesMax) =>
        (_tail, _snapshot, _members, _bytesLeft) = (tail, snapshot, members, bytesMax);

    /// <summary>The newest entries that are missing, and the one after them; null if none is.</summary>
    public (ulong First, ulong Last)? Wanted => Oldest.Index <= _snapshot.Index + 1
        ? null
        : (_own.Keys.Where(index => index < Oldest.Index).DefaultIfEmpty(_snapshot.Index).Max() + 1, Oldest.Index);

    private Entry Oldest => _found.TryPeek(out var entry) ? entry : _tail.Entries[0];

    /// <summary>Returns null if the log cannot be made whole in this way.</summary>
    /// <param name="tail">The end of the log.</param>
    /// <param name="snapshot">The newest intact snapshot.</param>
    /// <param name="members">Its members in a cluster of version 3.5 or later, otherwise null.</param>
    /// <param name="own">Has the rest of the log.</param>
    /// <param name="bytesMax">It collects no more than about this.</param>
    public static LogPatch? Begin(IntactTail tail, EntryId snapshot, SnapshotMetadata? members, IntactPieces own, long bytesMax)
    {
        ArgumentNullException.ThrowIfNull(tail);
        ArgumentNullException.ThrowIfNull(own);
        if (tail.IsFromEtcd || snapshot.Index > tail.Commit)
        {
            return null;
        }

        var patch = new LogPatch(tail, snapshot, members, bytesMax);
        foreach (var entry in own.ReadCommitted(snapshot.Index + 1).Where(entry => entry.Index < tail.Start.Index))
        {
            patch._own[entry.Index] = entry;
            patch._bytesLeft -= entry.Data.Length;
            if (patch._bytesLeft < 0)
            {
                return null; // Newer snapshots are lost.
            }
        }

        patch.AddOwn();
        return patch;
    }

    /// <summary>Takes entries of another member. Returns false unless they end with one of this log, which vouches for them.</summary>
    public bool TryAdd(IReadOnlyList<Entry> entries)
    {
        ArgumentNullException.ThrowIfNull(entries);
        if (_bytesLeft < 0 || entries is not [var first, .., var last] || first.Index <= _snapshot.Index || first.Term < _snapshot.Term
            || last.Id != Oldest.Id || !last.Data.Span.SequenceEqual(Oldest.Data.Span)
            || entries.Zip(entries.Skip(1)).Any(static two => two.First.Index + 1 != two.Second.Index || two.First.Term > two.Second.Term))
        {
            return false;
        }

        foreach (var entry in entries.SkipLast(1).Reverse())
        {
            _found.Push(entry);
            _bytesLeft -= entry.Data.Length;
        }

        AddOwn();
        return true;
    }

    /// <summary>Returns the whole log from the snapshot on. Nothing may be <see cref="Wanted"/>.</summary>
    public IntactTail Finish() => _tail.From(_snapshot, _members, _found);

    private void AddOwn()
    {
        while (_own.Remove(Oldest.Index - 1, out var entry))
        {
            _found.Push(entry);
        }
    }
}
