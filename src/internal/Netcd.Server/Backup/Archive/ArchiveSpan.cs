namespace Netcd.Server.Backup.Archive;

/// <summary>A chain as its readers see it: every moment from the first to the last can be restored.</summary>
/// <param name="Bases">Its bases, oldest first.</param>
/// <param name="First">The oldest moment.</param>
/// <param name="Last">The newest moment.</param>
public sealed record ArchiveSpan(IReadOnlyList<BaseName> Bases, ArchivePoint First, ArchivePoint Last)
{
    public ChainName Chain => Bases[0].Chain;

    /// <summary>Reads the spans of an archive, oldest first.</summary>
    /// <param name="archive">The archive.</param>
    /// <param name="bases">Those of its bases to consider.</param>
    public static IReadOnlyList<ArchiveSpan> Read(ArchiveStore archive, IEnumerable<BaseName> bases) =>
    [
        .. bases.GroupBy(static name => name.Chain).Select(chain =>
        {
            var (first, newest) = (archive.ReadManifest(chain.First()).Point, archive.ReadManifest(chain.Last()));
            var head = archive.ReadHead(chain.Key, newest.Head).Last;

            // A base may be complete before the segments that lead to it.
            var reached = chain.Where((name, position) => position == 0 || name.Index <= head.Id.Index
                || archive.ReadManifest(name).Point.Id.Index <= head.Id.Index);
            return new ArchiveSpan([.. reached], first, head.Id.Index > first.Id.Index ? head : first);
        }),
    ];
}
