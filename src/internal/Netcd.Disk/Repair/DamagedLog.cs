using Netcd.Disk.Files;
using Netcd.Disk.Segments;
using Netcd.Raft.Log;
using Netcd.Raft.Wire;

namespace Netcd.Disk.Repair;

/// <summary>Reads a WAL that may be damaged anywhere, as records and gaps. The segments are paths, oldest first.</summary>
internal sealed class DamagedLog(IFileSystem fileSystem, IReadOnlyList<string> segments)
{
    /// <summary>Whether a torn last write ends the log, as at a start. Otherwise it is a gap.</summary>
    public bool EndsAtTornWrite { get; init; }

    /// <summary>Whether an etcd wrote the last records that were read.</summary>
    public bool IsFromEtcd { get; private set; }

    /// <summary>Adds the entry of a record to those of the records before it.</summary>
    public static void Append(List<Entry> entries, Entry entry)
    {
        var kept = entries.FindLastIndex(earlier => earlier.Index < entry.Index) + 1;
        kept = kept > 0 && entries[kept - 1].Index + 1 < entry.Index ? 0 : kept; // A snapshot may lie between.
        entries.RemoveRange(kept, entries.Count - kept); // A new leader overwrote the end of the log (Raft §5.3).
        entries.Add(entry);
    }

    /// <summary>Writes a log as one segment that needs no other. The members are for the marker, from cluster version 3.5 on.</summary>
    public static void Write(
        IFile file, WalMetadata identity, EntryId start, SnapshotMetadata? members, IEnumerable<Entry> entries, HardState state)
    {
        const int WriteBytes = 1 << 20;
        var records = new RecordWriter();
        records.AddCrc();
        records.AddMetadata(identity);
        records.AddSnapshotMarker(start, members);
        foreach (var entry in entries.Where(entry => entry.Index > start.Index))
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
            records.AddState(state); // As sync marks, which prove that no damage before them is a torn write.
        }

        file.Write(file.Length, records.Frames);
    }

    /// <summary>Yields each intact <see cref="WalMetadata"/>, <see cref="Entry"/>, <see cref="HardState"/> and marker, and gaps.</summary>
    public IEnumerable<object> Read()
    {
        uint? crc = null;
        foreach (var path in segments)
        {
            using var file = new TolerantFile(fileSystem.Open(path, FileOpenMode.Observe));
            var reader = new SegmentReader(file, crc: null);
            var lastSave = new LastSaveTracker();
            var intactEnd = 0L;
            long? end = null;
            do
            {
                while (reader.Next())
                {
                    lastSave.Add(reader);
                    var position = reader.FrameOffset == 0 ? 0 : reader.FrameOffset <= SegmentReader.CrcFrameBytesMax ? 1 : 2;
                    if (RecordValidator.FindProblem(reader.Type, reader.Data, position) is not null)
                    {
                        continue; // No checksum covers the type.
                    }

                    if (reader.FrameOffset > intactEnd || (position == 0 && crc is not null && crc != reader.Crc))
                    {
                        yield return new Gap(file, intactEnd, reader.FrameOffset);
                    }

                    intactEnd = reader.Offset;
                    if (position > 0)
                    {
                        yield return Decode(reader);
                    }
                }

                end ??= TailExaminer.FindLastNonZero(file, reader.Offset);
                if (EndsAtTornWrite && path == segments[^1] && reader.Offset == intactEnd && intactEnd < end
                    && TailExaminer.Examine(file, reader, lastSave.HasMarks).Verdict == TailVerdict.Torn
                    && file.UnreadableEnd <= intactEnd) // An unreadable page may hide later writes.
                {
                    end = intactEnd;
                }
            }
            while (reader.Offset < end && reader.TrySkipDamage());

            IsFromEtcd = reader.EndsPadded ?? IsFromEtcd;
            crc = intactEnd > 0 && intactEnd >= end ? reader.Crc : null;
            if (crc is null)
            {
                yield return new Gap(file, intactEnd, end.Value);
            }
        }
    }

    private static object Decode(SegmentReader reader) => reader.Type switch
    {
        RecordType.Metadata => WalMetadataCodec.Decode(reader.Data),
        RecordType.Entry => EntryCodec.Decode(reader.Data),
        RecordType.State => HardStateCodec.Decode(reader.Data),
        _ => new Marker(SnapshotMarkerCodec.Decode(reader.Data), SnapshotMarkerCodec.HasMembers(reader.Data)),
    };

    public sealed record Marker(EntryId Snapshot, bool HasMembers);

    /// <summary>Records are lost between two offsets. They are equal if a segment is empty, or does not continue the one before.</summary>
    public sealed record Gap(IFile Segment, long Start, long End);
}
