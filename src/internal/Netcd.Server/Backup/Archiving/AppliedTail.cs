using Netcd.Mvcc.Commands;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Wire;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Compatibility.Versions;
using Netcd.Server.State;
using Netcd.Wire;

namespace Netcd.Server.Backup.Archiving;

/// <summary>The newest writes of a member, with their times. Every member keeps them, so that any can go on with the archive.</summary>
/// <remarks>
/// The driver adds, and never waits for more than a copy of references. The oldest are dropped once the backup has them, or over the
/// limit. It has no entry from before the member forced a new cluster: a clone shares those with its original, so they prove nothing
/// about a backup.
/// </remarks>
/// <param name="state">The stores. Only the driver reads them.</param>
/// <param name="self">This member.</param>
/// <param name="clock">Times the writes.</param>
/// <param name="defaultRulesAt">Returns the rules that the member adds to an entry.</param>
/// <param name="start">The entry after which the member starts to apply.</param>
/// <param name="forcedIndex">The end of the log when the member last forced a new cluster; 0 if it never has.</param>
/// <param name="bytesMax">The limit.</param>
internal sealed class AppliedTail(
    AppliedState state, MemberId self, WriteClock clock, Func<ulong, ApplyRules> defaultRulesAt, EntryId start, ulong forcedIndex,
    long bytesMax)
{
    private const long SegmentBytesMax = 4 * 1024 * 1024;

    private readonly AppliedMarks _marks = new(start.Index, bytesMax / ArchivedEntry.OverheadBytes);
    private readonly Lock _gate = new();
    private readonly List<ArchivedEntry?> _entries = []; // Null before _first.
    private int _first;
    private long _bytes;
    private EntryId _start = start;
    private ulong _v2Index = state.V2Store.CurrentIndex;
    private volatile bool _isMember = state.Cluster.View.Members.ContainsKey(self);

    public WriteClock Clock => clock;

    /// <summary>The last entry that a clone may share with its original.</summary>
    public ulong InheritedIndex => forcedIndex;

    public long BytesMax => bytesMax;

    public long FreeBytes => bytesMax - Volatile.Read(ref _bytes);

    /// <summary>The entry after which it has every write.</summary>
    public EntryId Start
    {
        get
        {
            using var scope = _gate.EnterScope();
            return _start;
        }
    }

    /// <summary>The last write; null if it has none.</summary>
    public ArchivedEntry? Last
    {
        get
        {
            using var scope = _gate.EnterScope();
            return _entries is [.., { } last] ? last : null;
        }
    }

    /// <summary>Keeps an entry that was just applied, unless it cannot have changed anything. Driver thread only.</summary>
    public void Add(Entry entry)
    {
        if (entry.Index <= InheritedIndex)
        {
            StartAfter(entry.Id);
            return;
        }

        var v2Index = state.V2Store.CurrentIndex;
        var (requestId, _, isV3Write) = Classify(entry);
        if (v2Index == _v2Index && !isV3Write)
        {
            return;
        }

        _v2Index = v2Index;
        var (earliestMs, latestMs, clockId) = clock.Read(entry);
        var point = new ArchivePoint(
            entry.Id, requestId, latestMs,
            Revision: entry.Index < state.ConsistentIndex ? 0 : state.V3Store.CurrentRevision, // After a restart, db is ahead.
            V2Index: IsV2IndexShared ? v2Index : 0);
        var added = new ArchivedEntry(entry, point, defaultRulesAt(entry.Index)) { EarliestMs = earliestMs, Clock = clockId };
        using var scope = _gate.EnterScope();
        Invariant.Holds(entry.Index > (_entries is [.., { } last] ? last.Entry.Index : _start.Index)); // The search needs the order.
        _entries.Add(added);
        _marks.Add(point.Mark);
        _bytes += added.Bytes;
        if (entry.Type != EntryType.Normal)
        {
            _isMember = state.Cluster.View.Members.ContainsKey(self);
        }

        DropOldest(before: entry.Index, bytesMax);
        Invariant.Holds(_first < _entries.Count - 1 || _bytes == added.Bytes);
    }

    /// <summary>Frees the writes that the backup has, down to one segment. Its last write stays, for the next writer.</summary>
    public void DropSaved(ulong savedIndex)
    {
        using var scope = _gate.EnterScope();
        DropOldest(before: savedIndex, SegmentBytes);
    }

    /// <summary>Starts anew, as after a leader's snapshot. Driver thread only.</summary>
    public void StartAfter(EntryId last)
    {
        using var scope = _gate.EnterScope();
        _entries.Clear();
        _marks.StartAfter(last.Index);
        _first = 0;
        _bytes = 0;
        _start = last;
        _v2Index = state.V2Store.CurrentIndex;
        _isMember = state.Cluster.View.Members.ContainsKey(self);
    }

    /// <summary>Adds older entries from the WAL, which end at <see cref="Start"/>. They were made before the next one.</summary>
    public void Prepend(IReadOnlyList<Entry> older)
    {
        var writes = older.Select(static entry => (Entry: entry, Class: Classify(entry)))
            .Where(static found => found.Class.MayWriteV2 || found.Class.IsV3Write).ToList();
        var isInherited = older[0].Index <= InheritedIndex;
        using var scope = _gate.EnterScope();
        if (isInherited || older[^1].Id != _start || _first == _entries.Count)
        {
            return;
        }

        var next = At(_first);
        var added = writes.ConvertAll(found => new ArchivedEntry(
            found.Entry, new ArchivePoint(found.Entry.Id, found.Class.RequestId, next.Point.TimeMs, Revision: 0, V2Index: 0),
            defaultRulesAt(found.Entry.Index))
        {
            EarliestMs = 0,
            Clock = next.Clock,
            MayBeNoWrite = !found.Class.IsV3Write,
        });
        _entries.InsertRange(_first, added);
        _bytes += added.Sum(static entry => entry.Bytes);
        _start = new EntryId(Term: 0, older[0].Index - 1);
    }

    /// <summary>Whether a write is in this member's log. Null if it is older than <see cref="Start"/>.</summary>
    public bool? Contains(EntryMark mark)
    {
        using var scope = _gate.EnterScope();
        if (mark.Index <= _start.Index)
        {
            return null;
        }

        var at = FindAfter(mark.Index - 1);
        return at < _entries.Count && At(at).Point.Mark == mark;
    }

    /// <summary>Like <see cref="Contains"/>, but also for a write that was dropped not long ago.</summary>
    public bool? HasApplied(EntryMark mark)
    {
        using var scope = _gate.EnterScope();
        return Contains(mark) ?? _marks.Contains(mark);
    }

    /// <summary>Whether this member had joined by an index. The entries before that may be those of a clone's original.</summary>
    public bool WasMemberAt(ulong index)
    {
        using var scope = _gate.EnterScope();
        return _isMember && index > _start.Index && !_entries.Skip(FindAfter(index)).Any(later => AddsSelf(later!.Entry)); // See At.

        bool AddsSelf(Entry entry) => entry.Type != EntryType.Normal
            && ConfChangeCodec.Decode(entry.Data.Span) is { Type: ConfChangeType.AddMember or ConfChangeType.AddLearner } change
            && change.Member == self;
    }

    public bool HasAllAfter(ulong index) => index >= Start.Index;

    /// <summary>Returns the first write after an index that it still has; null if there is none.</summary>
    public ArchivePoint? FindFirstAfter(ulong index)
    {
        using var scope = _gate.EnterScope();
        var at = FindAfter(index);
        return at < _entries.Count ? At(at).Point : null;
    }

    /// <summary>Returns the writes after an index, as many as fit in a segment. Null if the first ones were dropped.</summary>
    /// <remarks>The last is one that every member has in its tail, so that any can go on from it.</remarks>
    public List<ArchivedEntry>? ReadSegmentAfter(ulong index)
    {
        using var scope = _gate.EnterScope();
        if (index < _start.Index)
        {
            return null;
        }

        var found = new List<ArchivedEntry>();
        var room = SegmentBytes;
        for (var at = FindAfter(index); at < _entries.Count && (room > 0 || found[^1].MayBeNoWrite); at++)
        {
            found.Add(At(at));
            room -= At(at).Bytes;
        }

        return found;
    }

    public bool FillsSegment(List<ArchivedEntry> entries) => entries.Sum(static entry => entry.Bytes) >= SegmentBytes;

    private long SegmentBytes => Math.Min(SegmentBytesMax, bytesMax / 4);

    /// <summary>etcd 3.6 makes the store anew for each snapshot, so the members agree on its index only while v2 is in use.</summary>
    private bool IsV2IndexShared => !state.Cluster.View.Features.HasStorageVersion || V2Rollback.IsClosed(state.V2Store);

    private ArchivedEntry At(int position) => _entries[position]!; // Only those before _first are null.

    private void DropOldest(ulong before, long keptBytes)
    {
        while (_bytes > keptBytes && _first < _entries.Count - 1 && At(_first).Entry.Index < before)
        {
            _bytes -= At(_first).Bytes;
            _start = At(_first).Entry.Id;
            _entries[_first++] = null;
        }

        if (_first > _entries.Count / 2)
        {
            _entries.RemoveRange(0, _first);
            _first = 0;
        }
    }

    private int FindAfter(ulong index)
    {
        var (low, high) = (_first, _entries.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = At(middle).Entry.Index <= index ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    /// <summary>Logins are no writes here, so neither their passwords nor their tokens reach the archive.</summary>
    private static (ulong RequestId, bool MayWriteV2, bool IsV3Write) Classify(Entry entry)
    {
        if (entry.Type != EntryType.Normal)
        {
            return (ConfChangeCodec.Decode(entry.Data.Span).RequestId, MayWriteV2: true, IsV3Write: false);
        }

        var envelope = EntryEnvelope.Decode(entry.Data);
        var isV3Write = envelope.Kind == EntryKind.Alarm
            ? V3CommandCodec.Decode(envelope) is V3Command.AlarmCommand { Action: not AlarmAction.Get }
            : envelope.Kind is >= EntryKind.Put and <= EntryKind.LeaseCheckpoint || V3CommandCodec.IsAuthChange(envelope.Kind);
        var mayWriteV2 = envelope.Kind is EntryKind.V2 or EntryKind.ClusterVersionSet or EntryKind.ClusterMemberAttrSet;
        return (envelope.Header.RequestId, mayWriteV2, isV3Write);
    }
}
