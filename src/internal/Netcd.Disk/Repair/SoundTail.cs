using Netcd.Disk.Files;
using Netcd.Disk.Segments;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Wire;

namespace Netcd.Disk.Repair;

/// <summary>The records after the last damage in a log. If they begin with a committed entry, they hold all of its promises.</summary>
/// <remarks>Later records replace earlier ones, so the vote and the entries from that one on are exactly those of the whole log.</remarks>
public sealed class SoundTail
{
    private const int WriteBytes = 1 << 20;

    private readonly List<Entry> _entries = [];
    private readonly long _bytesMax;
    private HardState _state;
    private SnapshotMetadata? _members; // For the marker of the start.
    private ulong _floor; // The tail must begin after this index.

    private SoundTail(long bytesMax) => _bytesMax = bytesMax;

    /// <summary>A committed entry. Any snapshot from here on replaces all that is lost.</summary>
    public EntryId Start => _entries[0].Id;

    /// <summary>Whether an etcd wrote the last records. A log that is written again no longer shows that.</summary>
    internal bool IsFromEtcd { get; private set; }

    internal ulong Commit => _state.Commit;

    internal IReadOnlyList<Entry> Entries => _entries;

    /// <summary>Returns null if the damage is too near the end.</summary>
    /// <param name="segments">The last segments of the log, oldest first.</param>
    /// <param name="bytesMax">If the entries take more, the tail begins at a later snapshot.</param>
    internal static SoundTail? Find(IReadOnlyList<LockedSegment> segments, long bytesMax)
    {
        var tail = new SoundTail(bytesMax);
        uint? crc = null;
        foreach (var segment in segments)
        {
            crc = tail.ReadSegment(new TolerantFile(segment.File), crc, isNewest: segment == segments[^1]);
        }

        tail._entries.RemoveAll(entry => entry.Index <= tail._floor);
        var commit = tail._state.Commit;
        return crc is not null && tail._entries is [var first, ..] && first.Index <= commit && commit <= tail._entries[^1].Index
            ? tail
            : null;
    }

    /// <summary>Adds the entry of a record to those of the records before it.</summary>
    internal static void Append(List<Entry> entries, Entry entry)
    {
        var kept = entries.FindLastIndex(earlier => earlier.Index < entry.Index) + 1;
        if (kept > 0 && entries[kept - 1].Index + 1 < entry.Index)
        {
            kept = 0; // A snapshot lies between.
        }

        entries.RemoveRange(kept, entries.Count - kept); // A new leader overwrote the end of the log (Raft §5.3).
        entries.Add(entry);
    }

    /// <summary>Returns the tail that begins at a snapshot instead.</summary>
    /// <param name="snapshot">A committed entry.</param>
    /// <param name="members">Its members in a cluster of version 3.5 or later, otherwise null.</param>
    /// <param name="between">The entries after it and before <see cref="Start"/>.</param>
    internal SoundTail From(EntryId snapshot, SnapshotMetadata? members, IEnumerable<Entry> between)
    {
        var longer = new SoundTail(_bytesMax) { _state = _state, _members = members };
        longer._entries.Add(new Entry { Type = EntryType.Normal, Id = snapshot });
        longer._entries.AddRange(between.Concat(_entries.Where(entry => entry.Index > snapshot.Index)));
        Invariant.Holds(longer._entries.Index().All(next => next.Item.Index == snapshot.Index + (ulong)next.Index));
        return longer;
    }

    /// <summary>Writes it as a segment that needs no other.</summary>
    internal void WriteTo(IFile file, WalMetadata identity)
    {
        var records = new RecordWriter();
        records.AddCrc();
        records.AddMetadata(identity);
        records.AddSnapshotMarker(Start, _members);
        foreach (var entry in _entries.Skip(1))
        {
            records.AddEntry(entry);
            if (records.Frames.Length >= WriteBytes)
            {
                file.Write(file.Length, records.Frames);
                records.Reset(records.Crc);
            }
        }

        for (var i = 0; i < 4; i++)
        {
            records.AddState(_state); // As sync marks, which prove that no damage before them is a torn write.
        }

        file.Write(file.Length, records.Frames);
    }

    /// <summary>Returns the checksum at the end of the segment, or null if that is damaged. A missing segment breaks the chain.</summary>
    private uint? ReadSegment(TolerantFile file, uint? crc, bool isNewest)
    {
        var reader = new SegmentReader(file, crc);
        var lastSave = new LastSaveTracker();
        do
        {
            while (reader.Next())
            {
                Accept(reader);
                lastSave.Add(reader);
            }

            IsFromEtcd = reader.EndsPadded ?? IsFromEtcd;
            var (verdict, _) = TailExaminer.Examine(file, reader, lastSave.HasMarks);
            var isTorn = verdict == TailVerdict.Torn && isNewest && file.UnreadableEnd <= reader.Offset; // That may hide later writes.
            if (reader.Offset > 0 && (verdict == TailVerdict.Clean || isTorn))
            {
                return reader.Crc;
            }

            Restart();
        }
        while (reader.TrySkipDamage());

        return null;
    }

    /// <summary>A misdirected write repeats old records, which look like a tail. But they commit nothing new.</summary>
    private void Restart()
    {
        _floor = Math.Max(_floor, _state.Commit);
        _entries.Clear();
        _state = default;
    }

    private void Accept(SegmentReader reader)
    {
        if (reader.IsHeadRecord)
        {
            return;
        }

        if (RecordValidator.FindProblem(reader.Type, reader.Data, position: 2) is not null)
        {
            Restart();
        }
        else if (reader.Type == RecordType.State)
        {
            _state = HardStateCodec.Decode(reader.Data);
        }
        else if (reader.Type == RecordType.Entry)
        {
            Append(_entries, EntryCodec.Decode(reader.Data));
        }
        else if (SnapshotMarkerCodec.Decode(reader.Data) is var marker && !_entries.Exists(entry => entry.Id == marker))
        {
            _floor = Math.Max(_floor, marker.Index); // A leader's snapshot may have replaced the entries up to there.
        }
        else if (_entries.Sum(static entry => (long)entry.Data.Length) > _bytesMax)
        {
            _entries.RemoveAll(entry => entry.Index < Math.Min(marker.Index, _state.Commit));
        }
    }
}
