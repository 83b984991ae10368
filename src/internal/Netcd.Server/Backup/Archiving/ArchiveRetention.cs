using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Backup.Archiving;

/// <summary>Deletes the objects of one history that no kept moment needs. It leaves other histories and unknown names.</summary>
internal static class ArchiveRetention
{
    /// <summary>After this time, no former writer still works on a base. This member runs one job at a time.</summary>
    private const long AbandonedAfterMs = 24 * 3600 * 1000;

    /// <param name="archive">The archive.</param>
    /// <param name="current">The chain that is being written.</param>
    /// <param name="isOwn">Returns whether a chain is known to be this cluster's.</param>
    /// <param name="oldestMs">The oldest moment to keep.</param>
    /// <param name="nowMs">The current time.</param>
    /// <param name="cancellationToken">Ends the work early, which leaves every kept moment whole.</param>
    /// <returns>Whether the current chain has a base.</returns>
    public static bool Run(
        ArchiveStore archive, ChainName current, Func<ChainName, bool> isOwn, long oldestMs, long nowMs,
        CancellationToken cancellationToken)
    {
        var all = archive.ListBases();
        var own = all.Where(name => IsOfHistory(name.Chain) && name.Chain.StartMs <= current.StartMs).ToList();
        if (own.Count == 0)
        {
            return false;
        }

        var expired = own[..Math.Max(0, own.FindLastIndex(name => name.TakenMs <= oldestMs))].ToHashSet();
        var (oldest, kept) = (own[expired.Count], all.Except(expired).ToHashSet());
        var firstIndex = archive.ReadManifest(oldest).Head.NextIndex;
        var keptChains = kept.Select(static name => name.Chain).Append(current).ToHashSet();

        // Manifests go first, so that no listed base lacks an object.
        Delete(expired.Select(static name => name.ManifestName));
        Delete(archive.Objects.List(ArchiveStore.PartFolder, after: "").Where(part => BaseName.Parse(part) is { } name
            && !kept.Contains(name) && (expired.Contains(name) || IsAbandoned(name.Chain, name.TakenMs))));
        Delete(archive.Objects.List(ArchiveStore.LogFolder, after: "").Where(name => ChainName.ParseSegment(name) is var (chain, index)
            && (chain == oldest.Chain ? index < firstIndex
                : !keptChains.Contains(chain)
                    && ((IsOfHistory(chain) && chain.StartMs < oldest.Chain.StartMs) || IsAbandoned(chain, chain.StartMs)))));
        return own[^1].Chain == current;

        bool IsOfHistory(ChainName chain) => (chain.Cluster, chain.History) == (current.Cluster, current.History);

        // The first base of a history may never have been finished.
        bool IsAbandoned(ChainName chain, long startMs) => nowMs - startMs > AbandonedAfterMs
            && (IsOfHistory(chain) || (!all.Any(name => name.Chain.History == chain.History) && isOwn(chain)));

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
