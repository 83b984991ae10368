namespace Netcd.Server.Backup.Archive;

/// <summary>A moment that a user asks for. At most one property is set; none for the latest.</summary>
public sealed record ArchiveMoment
{
    public DateTimeOffset? Time { get; init; }

    public long? Revision { get; init; }

    public ulong? V2Index { get; init; }

    /// <summary>Whether a replay may stop before writes that could be older than <see cref="Time"/>, instead of refusing it.</summary>
    public bool MayBeEarly { get; init; }

    public override string ToString() => Time is { } time ? new ArchivePoint { TimeMs = time.ToUnixTimeMilliseconds() }.TimeText
        : Revision is { } revision ? $"revision {revision}"
        : V2Index is { } index ? $"v2 index {index}"
        : "the latest moment";

    /// <summary>Whether a point is later than this moment.</summary>
    public bool IsBefore(ArchivePoint point) => Time < point.Time || Revision < point.Revision || V2Index < point.V2Index;

    /// <summary>Whether a replay from a point reaches this moment. A point with its very revision may have later leases.</summary>
    internal bool Follows(ArchivePoint point) => !IsBefore(point) && Revision != point.Revision && V2Index != point.V2Index;

    /// <summary>Reads the history that clients used at this time. Each restore begins one, so it is the newest that had begun.</summary>
    /// <remarks>A clone or a restore drill begins one too. It has not replaced an older history that has outlived it.</remarks>
    /// <param name="archive">The archive.</param>
    /// <param name="histories">The bases of each history, oldest history first; at least one.</param>
    /// <returns>Its spans, which may no longer have this moment.</returns>
    public IReadOnlyList<ArchiveSpan> ChooseHistory(ArchiveStore archive, IReadOnlyList<IEnumerable<BaseName>> histories)
    {
        var position = histories.Count - 1;
        var history = ArchiveSpan.Read(archive, histories[position]);
        while (position > 0 && BeginsLater(history))
        {
            history = ArchiveSpan.Read(archive, histories[--position]);
        }

        foreach (var older in histories.Take(position).Select(bases => ArchiveSpan.TryRead(archive, bases)))
        {
            if (older is [.., var end] && end.Last.Time > history[^1].Last.Time && !end.Clocks.Doubts(end.Last.Id.Index)
                && !BeginsLater(older))
            {
                history = older;
            }
        }

        return history;

        bool BeginsLater(IReadOnlyList<ArchiveSpan> spans) => IsBefore(spans[0].First) && Time < spans[0].HistoryStart;
    }

    /// <summary>Finds the span that has this moment.</summary>
    /// <param name="history">The spans of one history, oldest first.</param>
    /// <exception cref="ArchiveException">There is none. The message names the nearest moments.</exception>
    public ArchiveSpan FindIn(IReadOnlyList<ArchiveSpan> history)
    {
        var count = history.TakeWhile(span => !IsBefore(span.First)).Count();
        if (count == 0)
        {
            throw new ArchiveException($"The backup does not go back to {this}. It starts at {history[0].First}."
                + DescribeStart(history[0]));
        }

        // After the last write, an idle cluster stays as it is. Before a gap or a damaged object, it is known to have changed.
        var (found, isLast) = (history[count - 1], count == history.Count);
        var isLater = Revision > found.Last.Revision || (found.Last.V2Index > 0 && V2Index > found.Last.V2Index)
            || ((Time > found.Last.Time || this == new ArchiveMoment()) && (!isLast || found.Damage is not null));
        return !isLater ? found : throw new ArchiveException($"The backup does not have {this}. " + (
            !isLast ? $"It has a gap between {found.Last} and {history[count].First}.{DescribeStart(history[count])}"
            : found.Damage is { } damage ? $"{damage} For the last moment before it, give --at {found.Last.TimeText}."
            : $"It ends at {found.Last}."));
    }

    private static string DescribeStart(ArchiveSpan span) =>
        span.IsAfterOtherKey
            ? " Earlier moments have another key: add it to --backup-key-file as a further line. If they have none, leave out that flag."
        : span.Clocks.Doubts(span.First.Id.Index) ? " The clock of its first writes may be wrong: give --revision or --v2-index."
        : "";
}
