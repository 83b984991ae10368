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

    /// <summary>Finds the span that has this point in time.</summary>
    /// <param name="timeline">The spans of one timeline, oldest first.</param>
    /// <param name="timeFlag">The setting that advice names for a time.</param>
    /// <param name="olderAdvice">Ends the message for a point in time before the timeline.</param>
    /// <exception cref="ArchiveException">There is none. The message names the nearest points in time.</exception>
    public ArchiveSpan FindIn(IReadOnlyList<ArchiveSpan> timeline, string timeFlag = "--at", string olderAdvice = "")
    {
        if (timeline is [{ KeptAs: { } name } kept] && (Time is not null || IsBefore(kept.Last) || Revision > kept.Last.Revision))
        {
            throw new ArchiveException($"The kept point {name} is only {kept.Last}, and says nothing of {this}. Leave out that flag.");
        }

        var count = timeline.TakeWhile(span => !IsBefore(span.First)).Count();
        if (count == 0)
        {
            throw new ArchiveException($"The backup does not go back to {this}. It starts at {timeline[0].First}."
                + DescribeStart(timeline[0]) + olderAdvice);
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

    private static string DescribeStart(ArchiveSpan span) =>
        span.IsAfterOtherKey
            ? " Earlier moments have another key: add it to --backup-key-file as a further line. If they have none, leave out that flag."
        : span.Clocks.Doubts(span.First.Id.Index) ? " The clock of its first writes may be wrong: give --revision or --v2-index."
        : "";
}
