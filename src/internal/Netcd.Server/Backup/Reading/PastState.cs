using System.Diagnostics.CodeAnalysis;
using Netcd.Disk;
using Netcd.Mvcc;
using Netcd.Mvcc.Records;
using Netcd.Mvcc.Requests;
using Netcd.Raft;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Indexing;
using Netcd.Store.V2;
using Netcd.Store.V2.Tree;

namespace Netcd.Server.Backup.Reading;

/// <summary>The keys of both APIs at a point in time, with what the backup covers. Only a <see cref="PastReader"/> makes one.</summary>
/// <remarks>It answers by the index for as long as that can. Anything else starts the replay, which then gives all answers.</remarks>
public sealed class PastState : IDisposable
{
    private const int PageKeys = 1000;

    private readonly PastReader _reader;
    private PointInTime _asked;
    private IndexedState? _indexed;
    private ArchiveReplay? _replay;

    /// <param name="reader">The backup, and its timeline.</param>
    /// <param name="span">Its part with the point in time.</param>
    /// <param name="asked">The point in time, as it was asked for.</param>
    /// <param name="indexed">The point in time by the index; null to replay it at once.</param>
    internal PastState(PastReader reader, ArchiveSpan span, PointInTime asked, IndexedState? indexed)
    {
        (_reader, Coverage, Span, _asked, _indexed) = (reader, reader.Coverage, span, asked, indexed);
        _replay = indexed is null ? reader.OpenReplay(span, asked) : null;
    }

    public Coverage Coverage { get; }

    public ArchiveSpan Span { get; }

    /// <summary>The whole stores. After <see cref="PastReader.Find"/>, its first use may take as long as a restore, and may fail.</summary>
    public ArchiveReplay Replay
    {
        get
        {
            _replay ??= _reader.OpenReplay(Span, _asked);
            _indexed = null;
            return _replay;
        }
    }

    public ArchivePoint Point => _indexed?.Point ?? Replay.Point;

    /// <summary>Whether it is the end of a timeline, and no chosen point.</summary>
    public bool IsLatest => !_asked.IsChosen && Span.KeptAs is null;

    /// <summary>Whether all answers so far came from the index.</summary>
    internal bool IsIndexed => _indexed is not null;

    /// <summary>Returns a v2 key or directory; null if it does not exist.</summary>
    /// <exception cref="ArchiveException">The backup says nothing of v2.</exception>
    public StoreNode? FindV2(ReadOnlySpan<byte> key) => Coverage.HasV2
        ? (_indexed?.V2Store ?? Replay.V2Store).Peek(KeySpaces.Client.Append(KeyPath.Parse(key).Span))
        : throw new ArchiveException(Coverage.WithoutV2);

    /// <summary>Whether a range has a v3 key at a revision that the replay has passed.</summary>
    public bool HasKeys(KeyRange range, long revision) => TryIndex(revision, index => index.HasKeys(range), out var hasKeys)
        ? hasKeys
        : Replay.V3Store.Range(new(range) { CountOnly = true, Revision = revision }) is V3Result.Found { Count: > 0 };

    /// <summary>Reads v3 keys in order. The values of many keys stay on disk.</summary>
    /// <param name="range">The keys.</param>
    /// <param name="revision">One that the replay has passed, and not compacted.</param>
    /// <param name="seek">Gets the last key of a page, and returns where to continue; null for the next key.</param>
    /// <param name="filter">What the caller will use; null for all.</param>
    public IEnumerable<KeyRecord> ReadKeys(
        KeyRange range, long revision, Func<byte[], ReadOnlyMemory<byte>>? seek, KeyFilter? filter = null) =>
        TryIndex(revision, index => index.Read(range, seek, filter ?? KeyFilter.All), out var records)
            ? records
            : ReadReplayed(range, revision, seek);

    /// <summary>Moves to a later point in time of its span by the index, and returns both sides of the keys that were written.</summary>
    /// <returns>Null if that takes <see cref="ReadChanges"/>. Then it has not moved.</returns>
    public (List<KeyRecord> Before, List<KeyRecord> After)? TryCompare(
        IReadOnlyList<KeyRange> ranges, Func<byte[], ReadOnlyMemory<byte>>? seek, KeyFilter filter, PointInTime later)
    {
        if (_indexed is null || _reader.TryIndex(Span, later) is not { } second || second.Point.Id.Index < Point.Id.Index
            || !TryIndex(Point.Revision, index => index.Compare(second, ranges, seek, filter), out var sides))
        {
            return null;
        }

        (_indexed, _asked) = (second, later);
        return sides;
    }

    /// <summary>Moves on, and yields the changes. Only a replay shows what a transaction or a lease has done.</summary>
    /// <param name="range">The v3 keys; null for none.</param>
    /// <param name="v2Key">The v2 key or directory; null for none.</param>
    /// <param name="after">The v3 changes begin after this revision, which the replay must still have.</param>
    /// <param name="until">Where it stops.</param>
    public IEnumerable<ReplayedChange> ReadChanges(KeyRange? range, byte[]? v2Key, long after, PointInTime until)
    {
        var replay = Replay;
        var (before, tree) = (Point, v2Key is null ? null : FindV2(v2Key));
        do
        {
            while (range is { } keys && after < replay.V3Store.CurrentRevision
                && replay.V3Store.ReadChanges(keys, after + 1, revisionsMax: 1, withPrevious: true) is { } batch)
            {
                after = batch.Next - 1;
                foreach (var (record, previous) in batch.Changes)
                {
                    yield return new ReplayedChange.OfV3(before, this, record, previous);
                }
            }

            var oldTree = tree;
            tree = v2Key is null ? null : FindV2(v2Key);
            foreach (var (old, now) in (tree ?? oldTree) is null ? [] : Compare(oldTree, tree))
            {
                yield return new ReplayedChange.OfV2(before, this, now, old);
            }

            before = Point;
        }
        while (replay.MoveNext(until));
    }

    /// <summary>Returns by how much a restore raises the revisions, what it inherits, and the clusters that have written there.</summary>
    /// <remarks>An earlier restore has a timeline of its own, with higher revisions. Who chooses a point gives up later writes.</remarks>
    public (ulong Bump, ParentTimeline Parent, ClusterId[] RestoredFrom) PlanRestore(ulong margin)
    {
        var timelines = _reader.Timelines;
        var archive = timelines.Archive;
        var spans = timelines.All.Where(other => other.Key != Coverage.TimelineId || Span.KeptAs is not null)
            .SelectMany(other => ArchiveSpan.TryRead(archive, [other.Last()])).Concat(Coverage.Spans);
        var kept = archive.ListKept().GroupBy(static name => name.Chain.History) // They outlive their timeline.
            .Select(points => archive.FindUsable(points.OrderByDescending(static name => name.Index), onFault: static _ => { }))
            .Select(static found => found?.Manifest.Point).OfType<ArchivePoint>();
        var clusters = timelines.All.Select(static bases => bases.First().Chain).Concat(Span.KeptAs is null ? [] : [Span.Chain]);
        return (
            RestoreBump.Of(Point, spans.Select(static one => one.Last).Concat(kept), margin),
            Replay.AsParent with { IsDismissed = !IsLatest },
            [.. clusters.Select(static chain => new ClusterId(chain.Cluster))]);
    }

    public void Dispose() => _replay?.Dispose();

    private bool TryIndex<T>(long revision, Func<IndexedState, T> read, [MaybeNullWhen(false)] out T result)
    {
        try
        {
            if (_indexed?.Point.Revision == revision)
            {
                result = read(_indexed);
                return true;
            }
        }
        catch (ArchiveException)
        {
            // The replay answers, or says why the backup cannot.
        }

        result = default;
        return false;
    }

    private IEnumerable<KeyRecord> ReadReplayed(KeyRange range, long revision, Func<byte[], ReadOnlyMemory<byte>>? seek)
    {
        while (true)
        {
            var page = (V3Result.Found)Replay.V3Store.Range(new(range) { Limit = PageKeys, Revision = revision });
            foreach (var record in page.Keys)
            {
                yield return record;
            }

            if (!page.HasMore)
            {
                yield break;
            }

            var last = page.Keys[^1].Key.ToArray();
            range = range with { Key = seek?.Invoke(last) ?? (byte[])[.. last, 0] };
        }
    }

    /// <summary>Yields the nodes that differ between two versions of a tree. It skips what they share.</summary>
    private static IEnumerable<(StoreNode? Old, StoreNode? New)> Compare(StoreNode? before, StoreNode? after)
    {
        for (var pending = new Stack<(StoreNode? Old, StoreNode? New)>([(before, after)]); pending.TryPop(out var pair);)
        {
            var (old, now) = pair;
            if (old is { } left && now is { } right && left.IsSameVersionAs(right))
            {
                continue;
            }

            if (old?.ModifiedIndex != now?.ModifiedIndex || old?.ExpirationNs != now?.ExpirationNs) // A directory's TTL keeps its index.
            {
                yield return pair;
            }

            var removed = (old?.Children ?? []).Where(child => now?.Child(child.Path.Name) is null);
            removed.Reverse().ToList().ForEach(child => pending.Push((child, null)));
            (now?.Children ?? []).Reverse().ToList().ForEach(child => pending.Push((old?.Child(child.Path.Name), child)));
        }
    }
}
