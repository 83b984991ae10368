using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.Keys;

/// <summary>Counts the keys of a range at a revision without visiting all of them. Any thread.</summary>
/// <remarks>
/// The count of a node holds back to its last change. If many leaves have changed since the revision, it is cheaper to count at the
/// current revision and undo the creations and deletions in between.
/// </remarks>
internal readonly struct RangeCounter(MvccView view, KeyRange keys)
{
    /// <summary>The leaves at both ends of a range are always counted key by key.</summary>
    private const int KeysAtEndsMax = 2 * KeyLeaf.Capacity;

    private KeyIndex Index => view.Data.Index;

    public long Count(long revision) =>
        FindCostOfUndo(revision) is null ? CountInIndex(revision) : CountInIndex(view.Current) - SumChangesAfter(revision);

    /// <summary>Returns an upper bound on the number of keys and changes that <see cref="Count"/> scans.</summary>
    public long CountScannedAtMost(long revision) =>
        revision >= view.Current ? KeysAtEndsMax : FindCostOfUndo(revision) ?? CountScannedInIndex(revision, stopAbove: long.MaxValue);

    /// <summary>Returns the number of keys and changes that undoing scans, or null if that is not the cheaper way.</summary>
    private long? FindCostOfUndo(long revision)
    {
        if (revision >= view.Current)
        {
            return null;
        }

        var cost = view.Data.Log.CountLiveKeyChangesAtMost(revision) + KeysAtEndsMax;
        return CountScannedInIndex(revision, stopAbove: cost) > cost ? cost : null;
    }

    private long CountScannedInIndex(long revision, long stopAbove)
    {
        var scanned = 0L;
        foreach (var (node, liveKeys) in Index.Cover(keys, revision))
        {
            if (liveKeys is null && (scanned += node.Count) > stopAbove)
            {
                break;
            }
        }

        return scanned;
    }

    private long CountInIndex(long revision)
    {
        Span<long> slots = stackalloc long[KeyLeaf.Capacity];
        var count = 0L;
        foreach (var (node, liveKeys) in Index.Cover(keys, revision))
        {
            count += liveKeys ?? CountInLeaf(slots[..((KeyLeaf)node).CopyTo(slots)], revision);
        }

        return count;
    }

    private int CountInLeaf(ReadOnlySpan<long> leaf, long revision)
    {
        var end = keys.IsOpen ? leaf.Length : Index.Search(leaf, keys.End.Span, out _);
        var count = 0;
        for (var slot = Index.Search(leaf, keys.Key.Span, out _); slot < end; slot++)
        {
            count += view.TryFindAt(view.Data.Log.At(leaf[slot]), revision, out _) ? 1 : 0;
        }

        return count;
    }

    /// <summary>Returns the keys created after a revision, less those deleted.</summary>
    private long SumChangesAfter(long revision)
    {
        var (blocks, isOpen, sum) = (view.Data.Log.Blocks, keys.IsOpen, 0L);
        var first = keys.Key.Span;
        var end = keys.End.Span;
        for (var position = blocks.Find(revision + 1); position < blocks.Count; position++)
        {
            var block = blocks[position];
            foreach (var start in block.LiveKeyChanges)
            {
                var record = block.At(start);
                if (record.Main > revision && record.Main <= view.Current && record.Key is var key
                    && key.SequenceCompareTo(first) >= 0 && (isOpen || key.SequenceCompareTo(end) < 0))
                {
                    sum += record.IsTombstone ? -1 : 1;
                }
            }
        }

        return sum;
    }
}
