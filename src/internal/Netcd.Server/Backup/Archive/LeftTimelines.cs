using Netcd.Disk;

namespace Netcd.Server.Backup.Archive;

/// <summary>The notes that a timeline lacks writes of another, which stay until a person dismisses them. Every call blocks.</summary>
public sealed class LeftTimelines(ArchiveStore archive)
{
    internal const string Folder = "left/";

    private const string EndFolder = "dismissed/";
    private const string DismissedSuffix = ".dismissed";

    /// <summary>Returns the timelines that have a note by this one, and that still exist.</summary>
    public IReadOnlyList<string> ListNoted(string timeline)
    {
        var notes = ListNotes(timeline);
        var open = notes.FindAll(
            note => !note.EndsWith(DismissedSuffix, StringComparison.Ordinal) && !notes.Contains(note + DismissedSuffix));
        return open is [] ? [] : [.. open.Intersect(archive.ListAllBases().Select(static name => name.Chain.TimelineId))];
    }

    /// <summary>Returns the timelines whose writes a cluster lacks and nobody has given up, with or without a note.</summary>
    /// <param name="timeline">Its own timeline; null if it has none yet.</param>
    /// <param name="parent">What it has inherited; null for nothing.</param>
    public IReadOnlyList<string> Find(string? timeline, ParentTimeline? parent)
    {
        var ends = archive.ListBases().GroupBy(static name => name.Chain.TimelineId).Select(bases => (
            History: bases.Key, bases.Last().TakenMs,
            Last: ArchiveSpan.TryRead(archive, [bases.Last()]) is [.., var span] ? span.Last : (ArchivePoint?)null)).ToList();
        var latest = ends.OrderBy(static end => end.Last?.TimeMs ?? end.TakenMs).TakeLast(1).Select(static end => end.History);
        string[] related = [.. latest.Union(ends.Select(static end => end.History).Where(id => id == timeline || id == parent?.History))];
        var inherited = ends.Where(end => end.History == parent?.History && (parent.IsDismissed
            || (end.Last?.Id is { } last && last.Index <= parent.Last.Index && last.Term <= parent.Last.Term)))
            .Select(static end => end.History);
        var decided = new[] { timeline, parent?.History }.OfType<string>().SelectMany(ListNotes).ToList();
        return
        [
            .. related.Union(related.SelectMany(ListNoted)).Except(inherited)
                .Where(other => other != timeline && !decided.Contains(other + DismissedSuffix)),
        ];
    }

    /// <summary>Records that none of today's timelines needs the writes of this one. It deletes nothing.</summary>
    public void Dismiss(string timeline)
    {
        AddDismissals(timeline);
        GiveUp(timeline);
    }

    /// <summary>Returns the timelines that a person has given up, that have not run since, and that have ended.</summary>
    /// <remarks>A test copy does not need the original's writes, but that must not make a restore prefer the copy.</remarks>
    public IReadOnlySet<string> ListDismissed()
    {
        var activity = new TimelineActivity(archive);
        var ends = archive.Objects.List(EndFolder, after: "");
        return activity.Bases.Select(static name => name.Chain.TimelineId).Distinct()
            .Where(timeline => ends.LastOrDefault(name => name.StartsWith($"{EndFolder}{timeline}/", StringComparison.Ordinal)) is { } end
                && (activity.FindLastMs(timeline) ?? 0) is var lastMs && string.CompareOrdinal(EndName(timeline, lastMs), end) <= 0
                && HasEnded(timeline, lastMs))
            .ToHashSet();

        // An idle timeline shows that it runs only by its next heartbeat. A later cluster with its ID has taken its members' addresses.
        bool HasEnded(string timeline, long lastMs) => Math.Abs(archive.NowMs - lastMs) > Heartbeat.SilenceMax.TotalMilliseconds
            || (activity.Bases.First(name => name.Chain.TimelineId == timeline).Chain.Cluster is var cluster
                && activity.Bases.Any(name => name.Chain.Cluster == cluster && name.Chain.StartMs > lastMs));
    }

    /// <summary>Records that a timeline need not be restored, as far as it has got.</summary>
    internal void GiveUp(string timeline)
    {
        if (new TimelineActivity(archive).FindLastMs(timeline) is { } lastMs && EndName(timeline, lastMs) is var name
            && !archive.Objects.List(EndFolder, after: "").Contains(name))
        {
            archive.CreateNote(name);
        }
    }

    /// <summary>Lists the notes by and about a timeline that is to be deleted. What it has dismissed stays dismissed.</summary>
    internal IEnumerable<string> HandOver(string timeline)
    {
        foreach (var note in ListNotes(timeline).Where(static note => note.EndsWith(DismissedSuffix, StringComparison.Ordinal)))
        {
            AddDismissals(note[..^DismissedSuffix.Length]);
        }

        return archive.Objects.List(Folder, after: "").Concat(archive.Objects.List(EndFolder, after: ""))
            .Where(name => name.Contains($"/{timeline}", StringComparison.Ordinal));
    }

    /// <summary>A bucket with a retention policy may refuse a second upload.</summary>
    internal void Add(string timeline, IReadOnlyList<string> notes)
    {
        foreach (var name in notes.Except(notes is [] ? [] : ListNotes(timeline)).Select(note => $"{Folder}{timeline}/{note}"))
        {
            archive.CreateNote(name);
        }
    }

    private static string EndName(string timeline, long lastMs) => $"{EndFolder}{timeline}/{lastMs:x16}";

    private void AddDismissals(string timeline)
    {
        var writing = archive.ListClaims(ArchiveStore.ClaimFolder).Select(static claim => $"{claim.History:x8}");
        foreach (var other in archive.ListAllBases().Select(static name => name.Chain.TimelineId).Union(writing).Except([timeline]))
        {
            Add(other, [timeline + DismissedSuffix]);
        }
    }

    private List<string> ListNotes(string timeline) =>
        [.. archive.Objects.List($"{Folder}{timeline}/", after: "").Select(static name => name[(name.LastIndexOf('/') + 1)..])];
}
