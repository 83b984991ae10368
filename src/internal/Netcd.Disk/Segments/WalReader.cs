using System.Diagnostics;
using Netcd.Raft.Log;
using Netcd.Raft.Wire;

namespace Netcd.Disk.Segments;

/// <summary>Reads the WAL segments from the snapshot that the member starts from.</summary>
/// <param name="segments">All existing segments, oldest first.</param>
/// <param name="start">The snapshot; <see cref="EntryId.Zero"/> if there is none.</param>
internal sealed class WalReader(IReadOnlyList<LockedSegment> segments, EntryId start)
{
    private const int LargeObjectBytesMin = 84_000; // A little below the runtime's threshold, which includes the header.

    private readonly WalContents _contents = new();

    /// <summary>Whether the read has failed at missing entries, which a later snapshot may cover.</summary>
    public bool HasGap { get; private set; }

    /// <summary>
    /// Reads the WAL. Reports a torn last write in the result, and throws <see cref="WalCorruptException"/> for any other damage.
    /// </summary>
    public WalContents Read()
    {
        var first = FindFirst();
        uint? crc = segments[first].Name.Sequence == 0 ? 0 : null; // The CRC chain starts at 0 in the first segment.
        for (var i = first; i < segments.Count; i++)
        {
            crc = ReadSegment(i, crc);
        }

        return _contents;
    }

    /// <summary>Finds the newest segment that starts at or before the snapshot's index, and checks that no later one is missing.</summary>
    private int FindFirst()
    {
        var first = segments.Count - 1;
        while (first >= 0 && segments[first].Name.Index > start.Index)
        {
            first--;
        }

        if (first < 0)
        {
            var oldest = segments[0];
            throw new WalCorruptException(oldest.File.Path, offset: 0, $"the log begins at index {oldest.Name.Index}, " +
                $"but the newest usable snapshot ends at index {start.Index}");
        }

        for (var i = first + 1; i < segments.Count; i++)
        {
            if (segments[i].Name.Sequence != segments[i - 1].Name.Sequence + 1)
            {
                throw new WalCorruptException(segments[i].File.Path, offset: 0,
                    $"the segment before it (sequence {segments[i].Name.Sequence - 1:x16}) is missing");
            }
        }

        return first;
    }

    private uint ReadSegment(int number, uint? previousCrc)
    {
        var segment = segments[number];
        var reader = new SegmentReader(segment.File, previousCrc);
        var isNewest = number == segments.Count - 1;
        var lastSave = new LastSaveTracker();
        for (var position = 0; reader.Next() || (isNewest && TryRecoverHeader(segment, reader)); position++)
        {
            Accept(segment, reader, position);
            lastSave.Add(reader);
        }

        _contents.LastSaveOffset = lastSave.Offset;
        _contents.IsFromEtcd = reader.EndsPadded ?? _contents.IsFromEtcd;

        Finish(segment, reader, isNewest, lastSave.HasMarks);
        return _contents.TailCrc;
    }

    private bool TryRecoverHeader(LockedSegment segment, SegmentReader reader)
    {
        if (TailExaminer.FindLostHeader(segment.File, reader) is not { } header || !reader.TryReadWithHeader(header))
        {
            return false;
        }

        _contents.LostHeaders.Add((reader.FrameOffset, header));
        return true;
    }

    private void Finish(LockedSegment segment, SegmentReader reader, bool isNewest, bool hasMarks)
    {
        var (verdict, problem) = TailExaminer.Examine(segment.File, reader, hasMarks);

        // A segment gets its name only once its head is synced.
        if (verdict == TailVerdict.Damaged || (verdict == TailVerdict.Torn && (!isNewest || reader.Offset == 0)))
        {
            throw Corrupt(segment, reader.Offset, problem);
        }

        if (reader.Crc is not { } crc || _contents.Metadata is null)
        {
            throw Corrupt(segment, reader.Offset, "its head (checksum and metadata records) is missing");
        }

        (_contents.TailOffset, _contents.TailCrc) = (reader.Offset, crc);
        _contents.TornTail = verdict == TailVerdict.Torn ? problem : null;
    }

    private void Accept(LockedSegment segment, SegmentReader reader, int position)
    {
        if (RecordValidator.FindProblem(reader.Type, reader.Data, position) is { } problem)
        {
            // The data has passed its checksum, so it is what its writer meant.
            throw RecordValidator.IsKnown(reader.Data)
                ? Corrupt(segment, reader.FrameOffset, problem)
                : new UnknownFormatException(segment.File.Path, $"the record at byte {reader.FrameOffset} is whole, but {problem}");
        }

        switch (reader.Type)
        {
            case RecordType.Crc:
                break;
            case RecordType.Metadata:
                AcceptMetadata(segment, reader);
                break;
            case RecordType.Entry:
                AcceptEntry(segment, reader);
                break;
            case RecordType.State:
                _contents.State = HardStateCodec.Decode(reader.Data);
                break;
            case RecordType.SnapshotMarker:
                AcceptMarker(SnapshotMarkerCodec.Decode(reader.Data));
                break;
            default:
                throw new UnreachableException($"A record of type {reader.Type} passed the validation.");
        }
    }

    private void AcceptMetadata(LockedSegment segment, SegmentReader reader)
    {
        var metadata = WalMetadataCodec.Decode(reader.Data);
        if (_contents.Metadata is { } known && known != metadata)
        {
            throw Corrupt(segment, reader.FrameOffset, $"it is of member {metadata.Member} in cluster " +
                $"{metadata.Cluster}, but the log is of member {known.Member} in cluster {known.Cluster}");
        }

        _contents.Metadata = metadata;
    }

    private void AcceptEntry(LockedSegment segment, SegmentReader reader)
    {
        var entry = EntryCodec.Decode(reader.Data);
        if (entry.Type == EntryType.Normal)
        {
            _contents.OmitsEntryType = reader.Data[0] >> 3 != 1; // The type is field 1.
        }

        _contents.LastIndex = entry.Index;
        var entries = _contents.Entries;
        if (entry.Index <= start.Index)
        {
            entries.Clear(); // A new leader overwrote the log from here on (Raft §5.3).
            _contents.TermAtStart = entry.Index == start.Index ? entry.Term : null;
            return;
        }

        var position = entry.Index - start.Index - 1;
        if (position > (ulong)entries.Count)
        {
            HasGap = true;
            throw Corrupt(segment, reader.FrameOffset, $"entry {entry.Index} follows entry " +
                $"{start.Index + (ulong)entries.Count}: those between are missing");
        }

        entries.RemoveRange((int)position, entries.Count - (int)position); // A new leader overwrote the end of the log (Raft §5.3).
        entries.Add(entry.Data.Length < LargeObjectBytesMin ? entry : entry with { Data = CopyToPinnedHeap(entry.Data.Span) });
    }

    /// <summary>
    /// Keeps large entries apart from the store's blocks. On the large object heap, a block would fill the end of each region of
    /// entries, and keep that region from being returned after the replay.
    /// </summary>
    private static byte[] CopyToPinnedHeap(ReadOnlySpan<byte> data)
    {
        var copy = GC.AllocateUninitializedArray<byte>(data.Length, pinned: true);
        data.CopyTo(copy);
        return copy;
    }

    private void AcceptMarker(EntryId id)
    {
        _contents.LastIndex = Math.Max(_contents.LastIndex, id.Index);
        _contents.LastMarkerIndex = Math.Max(_contents.LastMarkerIndex, id.Index);
        if (start == EntryId.Zero && id.Term == 1 && id.Index <= _contents.State.Commit)
        {
            _contents.RestoredIndex = id.Index; // Term 1 has no leader, so a restore wrote this snapshot.
        }

        if (id != start)
        {
            return;
        }

        _contents.HasMarker = true;
        if (_contents.TermAtStart is { } term && term != start.Term)
        {
            _contents.Entries.Clear(); // The snapshot came from a leader and replaced a log that had diverged.
        }
    }

    private static WalCorruptException Corrupt(LockedSegment segment, long offset, string problem) =>
        new(segment.File.Path, offset, problem);
}
