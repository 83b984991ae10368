using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Backup.Reading;

/// <summary>The timelines of a backup, as of the first call, and the rules that choose one. Every call blocks.</summary>
public sealed class TimelineList(ArchiveStore archive)
{
    public ArchiveStore Archive => archive;

    /// <summary>The bases of every timeline, oldest timeline first.</summary>
    public IReadOnlyList<IGrouping<string, BaseName>> All => field ??=
        [.. archive.ListBases().GroupBy(static name => name.Chain.TimelineId)];

    /// <summary>Those that nobody has dismissed, unless that leaves none.</summary>
    public IReadOnlyList<IGrouping<string, BaseName>> Candidates => field ??= All is [_] ? All
        : All.ExceptBy(new LeftTimelines(archive).ListDismissed(), static one => one.Key).ToList() is [_, ..] kept ? kept
        : All;

    /// <exception cref="TimelineChoiceException">There is none with that ID.</exception>
    public IGrouping<string, BaseName> Find(string id) => All.FirstOrDefault(one => one.Key.Equals(id, StringComparison.OrdinalIgnoreCase))
        ?? throw new TimelineChoiceException($"the backup has no history {id}, but {JoinIds(", ")}.");

    public static TimelineChoiceException NoKeptPoint(string name) =>
        new($"the backup has no kept point \"{name}\"; \"netcdctl archive list\" shows those that it has.");

    /// <summary>Reads the spans of a timeline, oldest first. Except for a kept point, there must be a timeline.</summary>
    /// <exception cref="IOException">The choice is not unique, or the timeline cannot be read.</exception>
    public IReadOnlyList<ArchiveSpan> Read(TimelineChoice choice) => choice switch
    {
        TimelineChoice.Named named => ArchiveSpan.Read(archive, Find(named.Id)),
        TimelineChoice.Kept kept => [ReadKept(kept)],
        TimelineChoice.AtThatTime at => ReadAt(at.Point),
        TimelineChoice.TheOnlyOne only => ArchiveSpan.Read(
            archive,
            All.FirstOrDefault(one => one.Key == only.Own) ?? (Candidates is [var bases] ? bases : throw new TimelineChoiceException(
                $"several clusters have written there. Choose with --history {JoinIds(" or ")}; \"netcdctl archive list\" shows their "
                    + "times."))),
    };

    private string JoinIds(string separator) => string.Join(separator, All.Select(static one => one.Key));

    /// <summary>Neither of two points of one name is the default: the older was deleted, and the newer may be an intruder's.</summary>
    private ArchiveSpan ReadKept(TimelineChoice.Kept kept)
    {
        var named = archive.ListKept().Where(point => point.KeptAs == kept.Name).ToList();
        var points = named.FindAll(point => kept.TimelineId?.Equals(point.Chain.TimelineId, StringComparison.OrdinalIgnoreCase) != false);
        if (points.Count <= 1)
        {
            return points is [var only] ? ArchiveSpan.ReadKept(archive, only)
                : named is [] ? throw NoKeptPoint(kept.Name)
                : throw new TimelineChoiceException(
                    $"the kept point {kept.Name} is of history {named[0].Chain.TimelineId}. Leave out --history.");
        }

        var spans = points.Where(point => archive.FindUsable([point], onFault: static _ => { }) is not null)
            .Select(point => ArchiveSpan.ReadKept(archive, point)).ToList();
        return spans.Where(span => span.Last.Revision == kept.Point.Revision || span.Last.V2Index == kept.Point.V2Index)
            .DistinctBy(static span => (span.Chain.History, span.Last.Revision, span.Last.V2Index)).ToList() is [var chosen]
            ? chosen
            : throw new TimelineChoiceException(
                $"the backup has {points.Count} kept points named {kept.Name}. Choose one with --revision, --v2-index or --history:"
                    + string.Concat(spans.Select(static span => $"\n  {span.Last} of history {span.Chain.TimelineId}")));
    }

    /// <summary>Each restore begins a timeline, so it is the newest that had begun. Its spans may no longer have the point.</summary>
    /// <remarks>A clone or a restore drill begins one too, while the original keeps writing. Only a person can tell those apart.</remarks>
    private IReadOnlyList<ArchiveSpan> ReadAt(PointInTime point)
    {
        var dismissed = new LeftTimelines(archive).ListDismissed();
        var begun = All.Select(bases => (Bases: bases, Id: bases.Key, Spans: ArchiveSpan.TryRead(archive, bases)))
            .Where((one, position) => position == 0 || !BeginsLater(one.Spans)).ToList();
        var kept = begun.FindAll(one => !dismissed.Contains(one.Id));
        if (kept is [] || (begun.Exists(one => Lasts(one.Spans)) && !kept.Exists(one => Lasts(one.Spans))))
        {
            kept = begun; // A dismissed timeline still has its own times.
        }

        var newest = ArchiveSpan.Read(archive, kept[^1].Bases);
        var rivals = kept[..^1].FindAll(
            older => older.Spans is [.., var end] && end.VouchedEnd(Heartbeat.Read(archive, end)).Time > newest[0].HistoryStart);
        return rivals is [] ? newest : throw new ArchiveException(
            $"the histories {string.Join(", ", rivals.Select(static one => one.Id))} and {kept[^1].Id} were written at "
            + "the same time, so one of them is of a copy. \"netcdctl archive list\" shows their times. Stop the copy, and give up "
            + "its history with \"netcdctl archive dismiss --history ID\"");

        bool BeginsLater(IReadOnlyList<ArchiveSpan> spans) =>
            spans is [var first, ..] && point.IsBefore(first.First) && point.Time < first.HistoryStart;

        bool Lasts(IReadOnlyList<ArchiveSpan> spans) => spans is [.., var end] && point.Time <= end.Last.Time;
    }
}
