using Netcd.Server.Backup.Archive;

namespace Netcd.Ctl.Tools.Past;

/// <summary>A point in time in any source.</summary>
/// <param name="Revision">Its v3 revision.</param>
/// <param name="Archived">The same with its time, which only a backup has.</param>
internal sealed record PastPoint(long Revision, ArchivePoint? Archived)
{
    public DateTimeOffset? Time => Archived?.Time;

    public static PastPoint Of(long revision) => new(revision, Archived: null);

    public static PastPoint Of(ArchivePoint point) => new(point.Revision, point);

    public override string ToString() => Archived?.ToString() ?? $"revision {Revision}";
}
