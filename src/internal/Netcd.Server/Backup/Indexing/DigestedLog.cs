using Netcd.Disk.Objects;
using Netcd.Mvcc.Commands;
using Netcd.Raft.Log;
using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Backup.Indexing;

/// <summary>Supplies a walk to a point in time with as few segments as possible, and notes where the writes of each are.</summary>
/// <remarks>In place of a segment that has a digest, and that the walk will pass as a whole, it gives only the last point.</remarks>
internal sealed class DigestedLog(IndexedBase start, PointInTime until) : ISegmentSource
{
    private const int PrefetchedMax = 64;
    private const long PrefetchedBytesMax = 4 * 1024 * 1024;

    /// <summary>The memory for the writes of segments without a digest.</summary>
    private const long LooseBytesMax = 32 * 1024 * 1024;

    private readonly List<(LogSegmentName Name, ulong After)> _passed = [];
    private readonly List<Stretch> _stretches = [];
    private readonly List<SegmentWrites> _loose = [];
    private Queue<ListedObject> _expected = [];
    private long _looseBytes;

    public void Expect(IEnumerable<ListedObject> segments) => _expected = new(segments);

    public LogSegment Read(LogSegmentName name, EntryMark previous)
    {
        var found = start.FindDigest(name);
        var segment = found is (_, { } summary) && summary.Previous.Mark == previous && IsPassed(summary)
            ? Abridge(name, summary)
            : Download(name);
        _expected.Dequeue();
        _passed.Add((name, previous.Index));
        var last = segment.Head.Last.Id.Index;
        if (found is not var (digest, _))
        {
            AddLoose(segment, previous.Index);
        }
        else if (_stretches is [.., var open] && ReferenceEquals(open.Digest, digest) && open.Last == previous.Index)
        {
            _stretches[^1] = open with { Last = last };
        }
        else
        {
            _stretches.Add(new Stretch(digest, previous.Index, last));
        }

        return segment;
    }

    /// <summary>Returns where the writes are that a replay applies, after one entry and up to another.</summary>
    public List<Stretch> ListStretches(ulong after, ulong last) =>
    [
        .. from stretch in _stretches.Append(new Stretch(LogDigest.Of(_loose), after, last))
           let cut = stretch with { After = Math.Max(stretch.After, after), Last = Math.Min(stretch.Last, last) }
           where cut.After < cut.Last
           select cut,
    ];

    /// <summary>Returns the segment from which the walk has taken an entry.</summary>
    public LogSegmentName FindSegment(ulong entry) => _passed[Sorted.CountWhile(_passed, one => one.After < entry) - 1].Name;

    private static LogSegment Abridge(LogSegmentName name, SegmentSummary summary) => new(
        new ChainHead(summary.Last, name.Number, LogBytes: 0) { Writer = name.Writer }, summary.Previous, ChangeHash: 0,
        [new ArchivedEntry(new Entry { Type = EntryType.Normal, Id = summary.Last.Id }, summary.Last, ApplyRules.None)]);

    /// <summary>Whether none of its entries can end the walk. The one with the base's last write is needed to compare that.</summary>
    private bool IsPassed(SegmentSummary summary)
    {
        var (_, first, last) = summary.Id;
        var isEarlier = until.Time is not { } time
            || (DateTimeOffset.FromUnixTimeMilliseconds(summary.LatestMs) <= time && !start.Span.Clocks.DoubtsAny(first, last));
        return last < start.Manifest.Point.Id.Index
            || (first > start.Name.Index && isEarlier && summary is { ChangesV2: false, Last.Revision: > 0 and var revision }
                && !(revision >= until.Revision));
    }

    private LogSegment Download(LogSegmentName name)
    {
        if (!start.Downloads.Has($"{name}"))
        {
            var bytes = 0L;
            var needed = _expected.Take(PrefetchedMax).TakeWhile(IsWantedAhead);
            start.Downloads.Prefetch([.. needed.TakeWhile(next => (bytes += next.Bytes) <= PrefetchedBytesMax)]);
        }

        return ArchiveStore.DecodeSegment(name, start.Downloads.Read($"{name}"));

        bool IsWantedAhead(ListedObject next) =>
            LogSegmentName.Parse(next.Name) is { } other && start.FindDigest(other)?.Summary.ChangesV2 != false;
    }

    /// <summary>Another writer may have cut the log in the middle of the segment.</summary>
    private void AddLoose(LogSegment segment, ulong after)
    {
        var (summary, writes) = SegmentWrites.Of(segment);
        _loose.Add(new SegmentWrites(summary, [.. writes.Where(write => write.Entry > after)]));
        _looseBytes += _loose[^1].Bytes;
        if (_looseBytes > LooseBytesMax)
        {
            throw new ArchiveException("Too many segments have no digest.");
        }
    }
}

/// <summary>The writes of a digest after one entry and up to another.</summary>
internal sealed record Stretch(LogDigest Digest, ulong After, ulong Last)
{
    public bool Has(KeyWrite write) => write.Entry > After && write.Entry <= Last;
}
