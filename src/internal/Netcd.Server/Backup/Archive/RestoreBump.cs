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
        var passed = archive.ListBases().GroupBy(static name => name.Chain.TimelineId)
            .Where(other => other.Key != timeline[0].Chain.TimelineId)
            .SelectMany(other => ArchiveSpan.TryRead(archive, [other.Last()])).Concat(timeline)
            .Max(span => Math.Max(span.Last.Revision - point.Revision, (long)span.Last.V2Index - (long)point.V2Index));
        return margin + (ulong)Math.Max(passed, 0);
    }
}
