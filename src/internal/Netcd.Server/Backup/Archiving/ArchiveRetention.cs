using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Backup.Archiving;

/// <summary>Deletes the objects of one history that no kept moment needs. It leaves other histories and unknown names.</summary>
internal static class ArchiveRetention
{
    /// <summary>After this time, nobody is still writing a base.</summary>
    private const long AbandonedAfterMs = 24 * 3600 * 1000;

    /// <param name="archive">The archive.</param>
    /// <param name="current">The chain that is being written.</param>
    /// <param name="oldestMs">The oldest moment to keep.</param>
    /// <param name="nowMs">The current time.</param>
    /// <param name="cancellationToken">Ends the work early, which leaves every kept moment whole.</param>
    /// <returns>False if someone has deleted all bases of the current chain.</returns>
    public static bool Run(ArchiveStore archive, ChainName current, long oldestMs, long nowMs, CancellationToken cancellationToken)
    {
        var all = archive.ListBases();
        if (!all.Any(name => name.Chain == current))
        {
            return false;
        }

        var own = all.Where(name => IsOwn(name.Chain) && name.Chain.StartMs <= current.StartMs).ToList();
        var expired = own[..Math.Max(0, own.FindLastIndex(name => name.TakenMs <= oldestMs))].ToHashSet();
        var (oldest, kept) = (own[expired.Count], all.Except(expired).ToHashSet());
        var (firstIndex, keptChains) = (archive.ReadManifest(oldest).Head.NextIndex, kept.Select(static name => name.Chain).ToHashSet());

        // Manifests go first, so that no listed base lacks an object.
        Delete(expired.Select(static name => name.ManifestName));
        Delete(archive.Objects.List(ArchiveStore.PartFolder, after: "").Where(part => BaseName.Parse(part) is { } name
            && !kept.Contains(name) && (expired.Contains(name) || IsAbandoned(name.Chain, name.TakenMs))));
        Delete(archive.Objects.List(ArchiveStore.LogFolder, after: "").Where(name => ChainName.ParseSegment(name) is var (chain, index)
            && (chain == oldest.Chain ? index < firstIndex
                : !keptChains.Contains(chain)
                    && ((IsOwn(chain) && chain.StartMs < oldest.Chain.StartMs) || IsAbandoned(chain, chain.StartMs)))));
        return true;

        bool IsOwn(ChainName chain) => (chain.Cluster, chain.History) == (current.Cluster, current.History);

        // The first base of a history may never have been finished.
        bool IsAbandoned(ChainName chain, long startMs) => chain.Cluster == current.Cluster && nowMs - startMs > AbandonedAfterMs
            && (IsOwn(chain) || !all.Any(name => name.Chain.History == chain.History));

        void Delete(IEnumerable<string> names)
        {
            foreach (var name in names)
            {
                cancellationToken.ThrowIfCancellationRequested();
                archive.Objects.Delete(name);
            }
        }
    }
}
