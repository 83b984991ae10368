using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Backup.Archiving;

/// <summary>Deletes the objects of one timeline that no kept point in time needs, under whichever key. It blocks.</summary>
/// <param name="archive">The archive.</param>
/// <param name="chain">The chain that is being written.</param>
/// <param name="held">For how long the member has had that chain.</param>
/// <param name="cancellationToken">Ends the work early, which leaves every kept point in time whole.</param>
internal sealed class ArchiveRetention(ArchiveStore archive, OpenChain chain, TimeSpan held, CancellationToken cancellationToken)
{
    public static readonly TimeSpan Interval = TimeSpan.FromHours(1);

    /// <summary>After this time, no former writer still works on a base. This member runs one job at a time.</summary>
    private const long AbandonedAfterMs = 24 * 3600 * 1000;

    private readonly ChainName _current = chain.Name;

    /// <summary>A clock that has jumped ahead must not expire the backup, so only time that the member has seen pass counts.</summary>
    private readonly long _nowMs = Math.Min(archive.NowMs, chain.FromMs + (long)held.TotalMilliseconds);

    /// <param name="retention">How far back points in time are kept.</param>
    /// <param name="ownIndex">The latest write in the member's claim; 0 if it has none.</param>
    public void Run(TimeSpan retention, ulong ownIndex)
    {
        Invariant.Holds(retention > TimeSpan.Zero);
        var oldestMs = _nowMs - (long)retention.TotalMilliseconds;
        var listed = archive.ListAllBases().Where(name => IsOfTimeline(name.Chain)).ToList();
        var all = archive.ListBases().Where(name => IsOfTimeline(name.Chain)).ToList();
        var own = all.FindAll(name => name.Chain.StartMs <= _current.StartMs);
        if (own.Count == 0)
        {
            return;
        }

        // A base of a wrong clock may seem old or yet to come. Neither decides about the bases before it.
        var notKept = own.TakeWhile(name => name.TakenMs <= oldestMs || name.TakenMs > archive.NowMs).ToList();
        var oldest = notKept.Skip(1).Reverse().Where(name => name.TakenMs <= oldestMs && !LacksParts(name)).FirstOrDefault(own[0]);
        var expired = own[..own.IndexOf(oldest)].Concat(listed.Except(all)).ToHashSet();
        var kept = all.Except(expired).ToHashSet();
        Invariant.Holds(kept.Contains(oldest));
        Invariant.Holds(kept.Contains(own[^1]));
        var keptChains = kept.Select(static name => name.Chain).Append(_current).ToHashSet();
        var manifest = archive.FindUsable([oldest], onFault: static _ => { })?.Manifest;
        var firstIndex = manifest?.Head.NextIndex ?? 0;

        // Manifests go first, so that no listed base lacks an object.
        Delete(listed.Where(expired.Contains).Select(static name => name.ManifestName));
        Delete(archive.Objects.List(ArchiveStore.PartFolder, after: "").Where(part => BaseName.Parse(part) is { } name
            && IsOfTimeline(name.Chain) && !kept.Contains(name) && (expired.Contains(name) || IsAbandoned(name.TakenMs))));
        Delete(archive.ListSegments(ArchiveStore.LogFolder, after: "").Where(IsExpired).Select(static name => $"{name}"));

        // The writers of kept bases keep their claims. A void stays for ever: its clone may write again.
        var claims = archive.ListClaims(WriterClaim.FolderOf(_current.Cluster, _current.History));
        var claimedIndex = Math.Min(ownIndex, claims.Find(other => other.Writer == manifest?.Writer).Latest.Index);
        Delete(claims.Where(other => !other.IsVoid && other.Latest.Index < claimedIndex).Select(static other => $"{other}"));
        Delete(Heartbeat.ListReplaced(archive, _current, oldestMs));

        bool IsExpired(LogSegmentName name) => name.Chain == oldest.Chain
            ? name.Last < firstIndex
            : IsOfTimeline(name.Chain) && !keptChains.Contains(name.Chain)
                && (name.Chain.StartMs < oldest.Chain.StartMs || IsAbandoned(name.Chain.StartMs));
    }

    private bool IsOfTimeline(ChainName other) => other.Cluster == _current.Cluster && other.History == _current.History;

    /// <summary>The points in time after such a base restore only from the one before it.</summary>
    private bool LacksParts(BaseName name) => NameCheck.FindInBase(archive, name) is (not null, not null);

    private bool IsAbandoned(long startMs) => _nowMs - startMs > AbandonedAfterMs;

    private void Delete(IEnumerable<string> names)
    {
        foreach (var name in names)
        {
            cancellationToken.ThrowIfCancellationRequested();
            archive.Objects.Delete(name);
        }
    }
}
