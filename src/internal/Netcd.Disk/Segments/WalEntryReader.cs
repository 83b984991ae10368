using Netcd.Disk.Files;
using Netcd.Raft.Log;
using Netcd.Raft.Wire;

namespace Netcd.Disk.Segments;

/// <summary>Reads entries from the WAL of a running member, for its followers. Thread-safe.</summary>
/// <remarks>It keeps no file open, and never reads past the last entry that is asked for, so it meets no write in progress.</remarks>
internal sealed class WalEntryReader(IFileSystem fileSystem, string directory)
{
    /// <summary>Enough to go back by a window of appends, for each of a few followers.</summary>
    private const int BookmarksMax = 128;

    private readonly Lock _gate = new();
    private readonly Queue<Bookmark> _bookmarks = [];

    /// <summary>Returns at least the first entry.</summary>
    /// <exception cref="WalCorruptException">A segment is damaged.</exception>
    /// <exception cref="FileNotFoundException">The first entry is purged.</exception>
    /// <exception cref="IOException">A segment cannot be read.</exception>
    public List<Entry> Read(LogRead read)
    {
        var segments = fileSystem.List(directory).Select(SegmentName.Parse).OfType<SegmentName>().ToList();
        var at = FindStart(segments, read.First.Index);
        var batch = new Batch(read);
        (string Path, long Offset, uint? Crc)? previous = null;
        while (true)
        {
            var path = Path.Combine(directory, at.Segment.ToString());
            using var file = fileSystem.Open(path, FileOpenMode.Observe);
            var reader = new SegmentReader(file, at.Crc);
            reader.Seek(at.Offset);
            for (var position = at.Offset == 0 ? 0 : 2; reader.Next(); position++)
            {
                if (RecordValidator.FindProblem(reader.Type, reader.Data, position) is { } problem)
                {
                    throw new WalCorruptException(path, reader.FrameOffset, problem); // The checksum does not cover the type.
                }

                if (position == 0 && previous is { } before && before.Crc != reader.Crc)
                {
                    throw new WalCorruptException(before.Path, before.Offset, "the next segment does not continue it");
                }

                if (reader.Type == RecordType.Entry && Take(batch, EntryCodec.Decode(reader.Data), at))
                {
                    return batch.Entries;
                }

                at = at with { Offset = reader.Offset, Crc = reader.Crc };
            }

            var next = segments.FindIndex(segment => segment.Sequence == at.Segment.Sequence + 1);
            if (reader.Problem is not null || reader.Offset == 0 || next < 0)
            {
                throw new WalCorruptException(path, reader.Offset, reader.Problem ?? "records that were written here are missing");
            }

            previous = (path, reader.Offset, reader.Crc);
            at = Bookmark.AtStartOf(segments[next]);
        }
    }

    /// <summary>An entry was last written in or after the newest segment that began without it.</summary>
    private Bookmark FindStart(List<SegmentName> segments, ulong index)
    {
        var first = segments.FindLastIndex(segment => segment.Index <= index);
        if (first < 0)
        {
            throw new FileNotFoundException($"the segment with entry {index} is purged");
        }

        using var scope = _gate.EnterScope();
        return _bookmarks.Where(mark => mark.Index <= index && mark.Segment.Sequence >= segments[first].Sequence)
            .MaxBy(static mark => mark.Index) ?? Bookmark.AtStartOf(segments[first]);
    }

    /// <summary>Adds an entry if it is the next one. Returns whether the batch is complete.</summary>
    private bool Take(Batch batch, Entry entry, Bookmark at)
    {
        var read = batch.Read;
        if (entry.Term != read.First.Term || entry.Index != read.First.Index + (ulong)batch.Entries.Count)
        {
            return false;
        }

        batch.Bytes += EntryCodec.SizeBytes(entry);
        var fits = batch.Entries.Count == 0 || batch.Bytes <= read.BytesMax;
        var isComplete = !fits || entry.Index == read.LastIndex;
        if (batch.Entries.Count == 0 || isComplete)
        {
            Remember(at with { Index = entry.Index });
        }

        if (fits)
        {
            batch.Entries.Add(entry);
        }

        return isComplete;
    }

    private void Remember(Bookmark mark)
    {
        using var scope = _gate.EnterScope();
        if (!_bookmarks.Contains(mark))
        {
            _bookmarks.Enqueue(mark);
        }

        if (_bookmarks.Count > BookmarksMax)
        {
            _bookmarks.Dequeue();
        }
    }

    /// <summary>A place between two records, with the running CRC. The committed entries from the index on come after it.</summary>
    private sealed record Bookmark(SegmentName Segment, long Offset, uint? Crc, ulong Index)
    {
        public static Bookmark AtStartOf(SegmentName segment) => new(segment, Offset: 0, Crc: null, segment.Index);
    }

    private sealed record Batch(LogRead Read)
    {
        public List<Entry> Entries { get; } = [];

        public long Bytes { get; set; }
    }
}
