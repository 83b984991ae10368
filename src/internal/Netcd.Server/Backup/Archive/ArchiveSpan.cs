namespace Netcd.Server.Backup.Archive;

/// <summary>A chain as its readers see it: every point in time from the first to the last can be restored.</summary>
/// <param name="Bases">Its bases, oldest first.</param>
/// <param name="First">The oldest point in time.</param>
/// <param name="Last">The newest point in time.</param>
public sealed record ArchiveSpan(IReadOnlyList<BaseName> Bases, ArchivePoint First, ArchivePoint Last)
{
    public ChainName Chain => Bases[0].Chain;

    /// <summary>Whether a backup agent has written it, which learns of users and roles only from snapshots.</summary>
    public bool IsByAgent => Bases[0].IsByAgent;

    /// <inheritdoc cref="BaseName.KeptAs"/>
    public string? KeptAs => Bases[0].KeptAs;

    /// <summary>Whether its last write was timed by a clock that is not believed, so that it may be much older.</summary>
    public bool EndsInDoubt => Clocks.Doubts(Last.Id.Index);

    /// <summary>When its timeline began. Unlike <see cref="First"/>, the retention does not move that.</summary>
    public DateTimeOffset HistoryStart { get; private init; }

    /// <summary>The fault of an object with later writes, if there is one.</summary>
    public string? Damage { get; private init; }

    /// <summary>Whether the chain before it has a key that the reader lacks.</summary>
    public bool IsAfterOtherKey { get; private init; }

    /// <summary>Where its segments end.</summary>
    internal ChainHead End { get; private init; } = new(Last, Segments: 0, LogBytes: 0);

    /// <summary>The listing by which that end was found; null for a kept point.</summary>
    internal SegmentListing? Newest { get; private init; }

    /// <summary>The span before it in its timeline. Its last points may also be the first of this one.</summary>
    internal ArchiveSpan? Previous { get; private init; }

    /// <summary>The clocks of its whole timeline.</summary>
    internal TimelineClocks Clocks { get; private init; } = new([], nowMs: 0);

    /// <summary>Returns the last point with the time until which nothing else was written, as far as the backup knows.</summary>
    public ArchivePoint VouchedEnd(Heartbeat? heartbeat) => Last with { TimeMs = Math.Max(Last.TimeMs, heartbeat?.TimeMs ?? 0) };

    /// <summary>Reads the spans of an archive, oldest first. A damaged object takes only the points in time that need it.</summary>
    /// <param name="archive">The archive.</param>
    /// <param name="bases">Those of its bases to consider.</param>
    /// <param name="onFault">Gets the fault of each object that was skipped. A key that a later chain has replaced is none.</param>
    /// <exception cref="ArchiveException">No base can be used, as with a wrong key.</exception>
    public static IReadOnlyList<ArchiveSpan> Read(ArchiveStore archive, IEnumerable<BaseName> bases, Action<string>? onFault = null)
    {
        var faults = new List<ArchiveException>();
        var spans = bases.GroupBy(static name => name.Chain.History).SelectMany(timeline => ReadTimeline(archive, timeline, faults))
            .OrderBy(static span => span.Chain.StartMs).ToList();
        if (spans.Count == 0 && faults.Count > 0)
        {
            throw new ArchiveException(faults[0].Message);
        }

        foreach (var fault in faults.Select(static fault => fault.Message).Distinct())
        {
            onFault?.Invoke(fault);
        }

        return spans;
    }

    /// <summary>Reads a kept point, as a span that ends where it begins.</summary>
    /// <exception cref="ArchiveException">Its manifest cannot be used.</exception>
    public static ArchiveSpan ReadKept(ArchiveStore archive, BaseName kept)
    {
        var manifest = archive.ReadManifest(kept);
        var clocks = new TimelineClocks(manifest.Head.Clocks, archive.NowMs);
        var point = clocks.Correct(manifest.Point);
        return new ArchiveSpan([kept], point, point)
        {
            HistoryStart = DateTimeOffset.FromUnixTimeMilliseconds(manifest.HistoryStartMs),
            End = manifest.Head,
            Clocks = clocks,
        };
    }

    /// <summary>Reads the spans of another timeline. There are none if it has another key.</summary>
    public static IReadOnlyList<ArchiveSpan> TryRead(ArchiveStore archive, IEnumerable<BaseName> bases)
    {
        try
        {
            return Read(archive, bases);
        }
        catch (ArchiveException)
        {
            return [];
        }
    }

    /// <summary>Yields the bases from which a replay reaches a point in time, newest first. The last is the span's first base.</summary>
    /// <exception cref="ArchiveException">The manifest of that one cannot be used.</exception>
    internal IEnumerable<(BaseName Name, BaseManifest Manifest)> ListStarts(ArchiveStore archive, PointInTime pointInTime)
    {
        foreach (var name in Bases.Skip(1).Reverse())
        {
            if (archive.FindUsable([name], onFault: static _ => { }) is { } found
                && pointInTime.Follows(Clocks.Correct(found.Manifest.Point)))
            {
                yield return found;
            }
        }

        yield return (Bases[0], archive.ReadManifest(Bases[0]));
    }

    private static List<ArchiveSpan> ReadTimeline(ArchiveStore archive, IEnumerable<BaseName> bases, List<ArchiveException> faults)
    {
        var spans = new List<ArchiveSpan>();
        var skipped = new List<ArchiveException>(); // The faults of the chains since the last that could be read.
        foreach (var chain in bases.GroupBy(static name => name.Chain))
        {
            var found = new List<ArchiveException>();
            if (ReadChain(archive, [.. chain], found.Add) is not { } span)
            {
                skipped.AddRange(found);
                continue;
            }

            var isAfterOtherKey = skipped.RemoveAll(static fault => fault.HasOtherKey) > 0;
            ReportSkipped();
            faults.AddRange(found);

            // A deposed leader may finish the first base of a chain that its successor never needed.
            if (spans is not [.., var previous] || previous.Last.Id.Index <= span.Last.Id.Index)
            {
                spans.Add(span with { IsAfterOtherKey = isAfterOtherKey });
            }
        }

        ReportSkipped();
        var clocks = new TimelineClocks([.. spans.SelectMany(static span => span.End.Clocks)], archive.NowMs);
        for (var i = 0; i < spans.Count; i++)
        {
            spans[i] = spans[i] with
            {
                First = clocks.Correct(spans[i].First),
                Last = clocks.Correct(spans[i].Last),
                Clocks = clocks,
                Previous = spans.ElementAtOrDefault(i - 1),
            };
        }

        return spans;

        void ReportSkipped()
        {
            if (spans.Count > 0 && skipped.Count > 0)
            {
                spans[^1] = spans[^1] with { Damage = skipped[^1].Message };
            }

            faults.AddRange(skipped);
            skipped.Clear();
        }
    }

    private static ArchiveSpan? ReadChain(ArchiveStore archive, BaseName[] bases, Action<ArchiveException> onFault)
    {
        if (archive.FindUsable(bases, onFault) is not var (oldest, first))
        {
            return null;
        }

        var later = bases[(Array.IndexOf(bases, oldest) + 1)..];
        var newest = archive.FindUsable(Enumerable.Reverse(later), onFault)?.Manifest ?? first;
        var listing = new SegmentListing(archive, oldest.Chain, newest.Head);
        var (end, damage) = archive.ReadHead(oldest.Chain, newest.Head, listing);
        if (damage is not null)
        {
            onFault(new ArchiveException(damage));
        }

        // A base may be complete before the segments that lead to it.
        var lastIndex = end.Last.Id.Index;
        var reached = later.Where(name =>
            name.Index <= lastIndex || archive.FindUsable([name], onFault)?.Manifest.Point.Id.Index <= lastIndex);
        var hasSegments = lastIndex > first.Point.Id.Index;
        return new ArchiveSpan([oldest, .. reached], first.Point, hasSegments ? end.Last : first.Point)
        {
            Damage = damage,
            Newest = listing,
            HistoryStart = DateTimeOffset.FromUnixTimeMilliseconds(first.HistoryStartMs),
            End = hasSegments ? end : first.Head,
        };
    }
}
