using Netcd.Mvcc.Records;
using Netcd.Mvcc.Requests;
using Netcd.Raft.Log;
using Netcd.Server.Backup.Archive;
using Netcd.Store.V2;

namespace Netcd.Server.Backup.Indexing;

/// <summary>A point in time whose v3 keys are looked up in the index and the digests, and not replayed (decision 110).</summary>
/// <remarks>
/// It gives the answer of a replay, or throws an <see cref="ArchiveException"/>. That is never the user's error: the caller replays
/// instead, which answers, or gives the reason why the backup cannot. Every call blocks.
/// </remarks>
internal sealed class IndexedState
{
    private const int KeysMax = 100_000;

    private readonly KeyMerge _keys;
    private readonly IndexedValues _values;

    public IndexedState(IndexedBase start, PointInTime until)
    {
        var manifest = start.Manifest;
        start.Downloads.RequireRoom((long)manifest.V2Parts * BaseManifest.PartBytes);
        var v2Data = Enumerable.Range(0, manifest.V2Parts).Select(number => start.Downloads.Read(start.Name.PartName(number)));
        using var v2 = LogReplay.OpenWithoutV3(v2Data.Select(static part => (ReadOnlyMemory<byte>)part));
        var log = new DigestedLog(start, until);
        Point = Walk(new LogCursor(start.Archive, start.Span, start.Name, manifest, start.Segments, log), v2, until);
        V2Store = v2.V2Store;
        _keys = new KeyMerge(start, log.ListStretches(start.Name.Index, Point.Id.Index));
        _values = new IndexedValues(start, log);
    }

    public ArchivePoint Point { get; }

    public V2Store V2Store { get; }

    /// <inheritdoc cref="KeyMerge.List"/>
    public IEnumerable<IndexedKey> List(KeyRange range, Func<byte[], ReadOnlyMemory<byte>>? seek) => range.Key.IsEmpty
        ? throw new ArchiveException("The index lacks the empty key of a restore.")
        : _keys.List(range, seek);

    public bool HasKeys(KeyRange range) => List(range, seek: null).Select(RequireSure).Any();

    /// <summary>Returns the chosen keys of a range, in order.</summary>
    public List<KeyRecord> Read(KeyRange range, Func<byte[], ReadOnlyMemory<byte>>? seek, KeyFilter filter) =>
        _values.Read(Choose([range], seek, filter), filter);

    /// <summary>Returns the chosen keys that were written up to a later point, as they exist on each side.</summary>
    public (List<KeyRecord> Before, List<KeyRecord> After) Compare(
        IndexedState later, IReadOnlyList<KeyRange> ranges, Func<byte[], ReadOnlyMemory<byte>>? seek, KeyFilter filter)
    {
        var before = Choose(ranges, seek, filter);
        var after = later.Choose(ranges, seek, filter);
        var unchanged = after.Where(key => key.Revision.Main <= Point.Revision).Select(static key => key.Key).ToList();
        unchanged.Sort(Sorted.Keys);
        return (
            _values.Read(before.FindAll(key => unchanged.BinarySearch(key.Key, Sorted.Keys) < 0), filter),
            later._values.Read(after.FindAll(key => key.Revision.Main > Point.Revision), filter));
    }

    private static IndexedKey RequireSure(IndexedKey key) =>
        key.IsUnsure ? throw new ArchiveException("The log does not show what has happened to a key.") : key;

    /// <summary>Stops where <see cref="ArchiveReplay.MoveNext"/> does. The recorded revisions stand in for the v3 store's.</summary>
    private static ArchivePoint Walk(LogCursor log, LogReplay v2, PointInTime until)
    {
        v2.State.Cluster.LearnersMax = int.MaxValue;
        for (var before = log.Point; !IsReached(before) && log.FindNext() is { } next && log.TryPass(next, until); before = log.Point)
        {
            if (LogReplay.ChangesV2Store(next.Entry))
            {
                v2.Apply(next.Entry, next.DefaultRules, next.AppliedNs);

                // A change of the members also depends on the base's db, which is not loaded. So the record has to confirm it.
                Require(next.Point.V2Index == v2.V2Store.CurrentIndex || next is { Point.V2Index: 0, Entry.Type: EntryType.Normal });
            }

            Require(before.Revision != 0 || !(next.Point.Revision >= until.Revision)); // An earlier entry may have reached it.
        }

        Require(log.Point.Revision != 0 && (until.V2Index ?? v2.V2Store.CurrentIndex) == v2.V2Store.CurrentIndex);
        return log.Point with { V2Index = v2.V2Store.CurrentIndex };

        bool IsReached(ArchivePoint point) => point.Revision >= until.Revision || v2.V2Store.CurrentIndex >= until.V2Index;

        static void Require(bool isKnown)
        {
            if (!isKnown)
            {
                throw new ArchiveException("The log does not show where the point in time is.");
            }
        }
    }

    private List<IndexedKey> Choose(IReadOnlyList<KeyRange> ranges, Func<byte[], ReadOnlyMemory<byte>>? seek, KeyFilter filter)
    {
        var keys = ranges.SelectMany(range => List(range, seek)).Where(key => filter.Contains(key.Key)).Select(RequireSure)
            .Take(KeysMax + 1).ToList();
        return keys.Count <= KeysMax ? keys : throw new ArchiveException("The keys are too many for the memory.");
    }
}
