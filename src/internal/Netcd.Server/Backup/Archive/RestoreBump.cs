namespace Netcd.Server.Backup.Archive;

/// <summary>Computes how far a restore raises the revision and the v2 index, so that the new cluster repeats none.</summary>
public static class RestoreBump
{
    /// <summary>More than a cluster can have written that its backup lacks.</summary>
    public const ulong Margin = 1_000_000_000;

    /// <summary>Returns the margin, plus the distance from the restored point to the highest that any timeline has reached.</summary>
    /// <remarks>An earlier restore has a timeline of its own, with higher revisions.</remarks>
    public static ulong Of(ArchiveStore archive, IReadOnlyList<ArchiveSpan> timeline, ArchivePoint point, ulong margin)
    {
        var spans = archive.ListBases().GroupBy(static name => name.Chain.TimelineId)
            .Where(other => other.Key != timeline[0].Chain.TimelineId || timeline[0].KeptAs is not null)
            .SelectMany(other => ArchiveSpan.TryRead(archive, [other.Last()])).Concat(timeline);
        var kept = archive.ListKept().GroupBy(static name => name.Chain.History) // They outlive their timeline.
            .Select(points => archive.FindUsable(points.OrderByDescending(static name => name.Index), onFault: static _ => { }))
            .Select(static found => found?.Manifest.Point).OfType<ArchivePoint>();
        return Of(point, spans.Select(static span => span.Last).Concat(kept), margin);
    }

    /// <summary>Returns the margin, plus the distance from the restored point to the highest of these.</summary>
    public static ulong Of(ArchivePoint point, IEnumerable<ArchivePoint> ends, ulong margin) =>
        margin + (ulong)ends.Append(point).Max(end => Math.Max(end.Revision - point.Revision, (long)end.V2Index - (long)point.V2Index));
}
