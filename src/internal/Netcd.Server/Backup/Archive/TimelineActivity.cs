namespace Netcd.Server.Backup.Archive;

/// <summary>When each timeline was last known to run, by its writer's clock. Every call blocks.</summary>
internal sealed class TimelineActivity(ArchiveStore archive)
{
    public IReadOnlyList<BaseName> Bases => field ??= [.. archive.ListBases()];

    private IReadOnlyList<BaseName> Parts => field ??=
        [.. archive.Objects.List(ArchiveStore.PartFolder, after: "").Select(BaseName.Parse).OfType<BaseName>().Distinct()];

    /// <summary>Returns the time of its last base, entry or heartbeat; null if it has none.</summary>
    public long? FindLastMs(string timeline) => Bases.Concat(Parts).Where(name => name.Chain.TimelineId == timeline)
        .Select(static name => name.TakenMs)
        .Concat(Heartbeat.ListAll(archive, timeline).Select(static heartbeat => heartbeat.TimeMs))
        .Concat(ArchiveSpan.TryRead(archive, Bases.Where(name => name.Chain.TimelineId == timeline).TakeLast(1))
            .Select(static span => span.End.Last.TimeMs))
        .Max(static timeMs => (long?)timeMs);
}
