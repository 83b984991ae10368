using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Backup.Indexing;

/// <summary>Holds the writes of one writer's newest segments, and decides which digests they get. One thread at a time.</summary>
/// <remarks>
/// A reader downloads the segments after the last digest, so digests must be frequent. It also makes two requests for each digest, so
/// they must be few. Therefore every eighth digest includes the seven before it, and every 64th the 63 before it.
/// </remarks>
internal sealed class DigestQueue
{
    /// <summary>The size of new segments after which a digest is due.</summary>
    private const long LogBytesPerDigest = 8 * 1024 * 1024;

    /// <summary>At this size, a digest includes all segments, and the queue starts anew.</summary>
    private const long FullBytes = 8 * 1024 * 1024;

    /// <summary>Beyond this size, as during a long base, the oldest segments get no digest.</summary>
    private const long MemoryBytesMax = 2 * FullBytes;

    private const int Fanout = 8;

    private readonly List<(long Number, SegmentWrites Writes)> _segments = [];
    private readonly List<long> _starts = []; // The first new segment of each digest since the queue was empty.
    private long _memoryBytes;
    private int _newSegments;
    private long _newLogBytes;

    public bool IsDue(int segmentsPerDigest) => _newSegments >= segmentsPerDigest || _newLogBytes >= LogBytesPerDigest;

    /// <summary>Adds the segment after the last.</summary>
    public void Add(LogSegment segment)
    {
        _segments.Add((segment.Head.Segments, SegmentWrites.Of(segment)));
        _memoryBytes += _segments[^1].Writes.Bytes;
        _newSegments++;
        _newLogBytes += segment.Entries.Sum(static entry => entry.Bytes);
        while (_segments.Count > DigestName.CountMax || (_memoryBytes > MemoryBytesMax && _segments.Count > 1))
        {
            _memoryBytes -= _segments[0].Writes.Bytes;
            _segments.RemoveAt(0);
        }
    }

    /// <summary>Takes the digest that is due. Returns null if the base precedes none of its segments, or far too many.</summary>
    /// <param name="newest">The newest base.</param>
    /// <param name="head">The number of the last segment before it.</param>
    public (DigestName Name, List<SegmentWrites> Segments)? Take(BaseName newest, long head)
    {
        var last = _segments[^1].Number;
        _starts.Add(last - _newSegments + 1);
        var isFull = _starts.Count == Fanout * Fanout || _memoryBytes >= FullBytes || _segments.Count > DigestName.CountMax / 2;
        var first = Math.Max(head + 1, isFull ? 0 : _starts.Count % Fanout == 0 ? _starts[^Fanout] : _starts[^1]);
        var taken = _segments.Where(one => one.Number >= first).Select(static one => one.Writes).ToList();
        (_newSegments, _newLogBytes) = (0, 0);
        if (isFull)
        {
            _segments.Clear();
            _starts.Clear();
            _memoryBytes = 0;
        }

        return taken is [] || last - head > DigestName.LastMax ? null : (new DigestName(newest, (int)(last - head), taken.Count), taken);
    }
}
