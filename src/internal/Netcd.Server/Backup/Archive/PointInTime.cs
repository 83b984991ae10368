namespace Netcd.Server.Backup.Archive;

/// <summary>A point in time that a user asks for. At most one property is set; none for the latest.</summary>
public sealed record PointInTime
{
    public DateTimeOffset? Time { get; init; }

    public long? Revision { get; init; }

    public ulong? V2Index { get; init; }

    /// <summary>Whether a replay may stop before writes that could be older than <see cref="Time"/>, instead of refusing it.</summary>
    public bool MayBeEarly { get; init; }

    /// <summary>Whether it is any other than the latest.</summary>
    public bool IsChosen => Time is not null || Revision is not null || V2Index is not null;

    public override string ToString() => Time is { } time ? new ArchivePoint { TimeMs = time.ToUnixTimeMilliseconds() }.TimeText
        : Revision is { } revision ? $"revision {revision}"
        : V2Index is { } index ? $"v2 index {index}"
        : "the latest moment";

    /// <summary>Whether a point is later than this point in time.</summary>
    public bool IsBefore(ArchivePoint point) => Time < point.Time || Revision < point.Revision || V2Index < point.V2Index;

    /// <summary>Whether a replay from a point reaches this point in time. A point with its very revision may have later leases.</summary>
    internal bool Follows(ArchivePoint point) => !IsBefore(point) && Revision != point.Revision && V2Index != point.V2Index;

    /// <summary>Reads the timeline that clients used at this time. Each restore begins one, so it is the newest that had begun.</summary>
    /// <remarks>A clone or a restore drill begins one too, while the original keeps writing. Only a person can tell those apart.</remarks>
    /// <param name="archive">The archive.</param>
    /// <param name="timelines">The bases of each timeline, oldest timeline first; at least one.</param>
    /// <returns>Its spans, which may no longer have this point in time.</returns>
    /// <exception cref="ArchiveException">An older timeline has written beside that one, and neither is dismissed.</exception>
    public IReadOnlyList<ArchiveSpan> ChooseTimeline(ArchiveStore archive, IReadOnlyList<IEnumerable<BaseName>> timelines)
    {
        var dismissed = new LeftTimelines(archive).ListDismissed();
        var all = timelines.Select(bases => (Bases: bases, bases.First().Chain.TimelineId, Spans: ArchiveSpan.TryRead(archive, bases)));
        var begun = all.Where((one, position) => position == 0 || !BeginsLater(one.Spans)).ToList();
        var kept = begun.FindAll(one => !dismissed.Contains(one.TimelineId));
        if (kept is [] || (begun.Exists(one => Lasts(one.Spans)) && !kept.Exists(one => Lasts(one.Spans))))
        {
            kept = begun; // A dismissed timeline still has its own times.
        }

        var newest = ArchiveSpan.Read(archive, kept[^1].Bases);
        var rivals = kept[..^1].FindAll(
            older => older.Spans is [.., var end] && end.VouchedEnd(Heartbeat.Read(archive, end)).Time > newest[0].HistoryStart);
        return rivals is [] ? newest : throw new ArchiveException(
            $"the histories {string.Join(", ", rivals.Select(static one => one.TimelineId))} and {kept[^1].TimelineId} were written at "
            + "the same time, so one of them is of a copy. \"netcdctl archive list\" shows their times. Stop the copy, and give up "
            + "its history with \"netcdctl archive dismiss --history ID\"");

        bool BeginsLater(IReadOnlyList<ArchiveSpan> spans) =>
            spans is [var first, ..] && IsBefore(first.First) && Time < first.HistoryStart;

        bool Lasts(IReadOnlyList<ArchiveSpan> spans) => spans is [.., var end] && Time <= end.Last.Time;
    }

    /// <summary>Finds the span that has this point in time.</summary>
    /// <param name="timeline">The spans of one timeline, oldest first.</param>
    /// <param name="timeFlag">The setting that advice names for a time.</param>
    /// <exception cref="ArchiveException">There is none. The message names the nearest points in time.</exception>
    public ArchiveSpan FindIn(IReadOnlyList<ArchiveSpan> timeline, string timeFlag = "--at")
    {
        if (timeline is [{ KeptAs: { } name } kept] && (Time is not null || IsBefore(kept.Last) || Revision > kept.Last.Revision))
        {
            throw new ArchiveException($"The kept point {name} is only {kept.Last}, and says nothing of {this}. Leave out that flag.");
        }

        var count = timeline.TakeWhile(span => !IsBefore(span.First)).Count();
        if (count == 0)
        {
            throw new ArchiveException($"The backup does not go back to {this}. It starts at {timeline[0].First}."
                + DescribeStart(timeline[0]));
        }

        // After the last write, an idle cluster stays as it is. Before a gap or a damaged object, it is known to have changed.
        var (found, isLast) = (timeline[count - 1], count == timeline.Count);
        var isLater = Revision > found.Last.Revision || (found.Last.V2Index > 0 && V2Index > found.Last.V2Index)
            || ((Time > found.Last.Time || this == new PointInTime()) && (!isLast || found.Damage is not null));
        return !isLater ? found : throw new ArchiveException($"The backup does not have {this}. " + (
            !isLast ? $"It has a gap between {found.Last} and {timeline[count].First}.{DescribeStart(timeline[count])}"
            : found.Damage is { } damage ? $"{damage} For the last moment before it, give {timeFlag} {found.Last.TimeText}."
            : $"It ends at {found.Last}."));
    }

    /// <summary>Like <see cref="FindIn"/>, for a reader that cannot ask the cluster what it has written since.</summary>
    /// <exception cref="ArchiveException">Also if the backup has fallen silent before this time.</exception>
    public ArchiveSpan FindVouchedIn(ArchiveStore archive, IReadOnlyList<ArchiveSpan> timeline, string timeFlag = "--at")
    {
        var span = FindIn(timeline, timeFlag);
        return IsAfter(span.Last) && span.VouchedEnd(Heartbeat.Read(archive, span)) is var end && IsAfter(end)
            ? throw new ArchiveException(
                $"The backup cannot vouch for {this}: it is complete only until {end}. For that moment, give {timeFlag} {end.TimeText}. "
                + "A running backup of 0.10.0 or later has this time within a minute.")
            : span;

        bool IsAfter(ArchivePoint point) => Time?.ToUnixTimeMilliseconds() > point.TimeMs + ClockRun.ToleranceMs;
    }

    private static string DescribeStart(ArchiveSpan span) =>
        span.IsAfterOtherKey
            ? " Earlier moments have another key: add it to --backup-key-file as a further line. If they have none, leave out that flag."
        : span.Clocks.Doubts(span.First.Id.Index) ? " The clock of its first writes may be wrong: give --revision or --v2-index."
        : "";
}
