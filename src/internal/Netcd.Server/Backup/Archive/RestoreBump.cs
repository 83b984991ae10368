namespace Netcd.Server.Backup.Archive;

/// <summary>Computes how far a restore raises the revision and the v2 index, so that the new cluster repeats none.</summary>
public static class RestoreBump
{
    /// <summary>More than a cluster can have written that its backup lacks.</summary>
    public const ulong Margin = 1_000_000_000;

    /// <summary>Returns the margin, plus the distance from the restored point to the highest of these.</summary>
    public static ulong Of(ArchivePoint point, IEnumerable<ArchivePoint> ends, ulong margin) =>
        margin + (ulong)ends.Append(point).Max(end => Math.Max(end.Revision - point.Revision, (long)end.V2Index - (long)point.V2Index));
}
