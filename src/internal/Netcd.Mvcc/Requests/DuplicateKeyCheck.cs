using System.Collections.Immutable;

namespace Netcd.Mvcc.Requests;

/// <summary>
/// Finds a key that a transaction would put twice, or put and delete. Deletes may overlap, and so may the two branches of a
/// transaction, since only one of them runs.
/// </summary>
/// <remarks>
/// etcd's check has two gaps, and clients rely on them: a delete without an upper bound covers nothing, and a nested transaction
/// may delete what an earlier one puts. The keys of all puts are sorted once. A Fenwick tree over their ranks counts the writes
/// that cover each, so an operation costs O(log n).
/// </remarks>
public sealed class DuplicateKeyCheck
{
    private static readonly Comparer<ReadOnlyMemory<byte>> KeyOrder =
        Comparer<ReadOnlyMemory<byte>>.Create(static (left, right) => left.Span.SequenceCompareTo(right.Span));

    private readonly List<ReadOnlyMemory<byte>> _putKeys;
    private readonly int[] _tree;
    private readonly List<(int Start, int End)> _writes = []; // Rank intervals, in the order in which they were added.

    private DuplicateKeyCheck(List<ReadOnlyMemory<byte>> sortedPutKeys) =>
        (_putKeys, _tree) = (sortedPutKeys, new int[sortedPutKeys.Count + 1]);

    public static bool HasDuplicate(TxnRequest txn)
    {
        if (TxnRequest.CountOperations(txn.Success) <= 1 && TxnRequest.CountOperations(txn.Failure) <= 1)
        {
            return false;
        }

        List<ReadOnlyMemory<byte>> keys = [];
        CollectPutKeys(txn, keys);
        keys.Sort(KeyOrder);
        return !new DuplicateKeyCheck(keys).TryAdd(txn);
    }

    private static void CollectPutKeys(TxnRequest txn, List<ReadOnlyMemory<byte>> keys)
    {
        foreach (var operation in txn.Success.Concat(txn.Failure))
        {
            if (operation is PutRequest put)
            {
                keys.Add(put.Key);
            }
            else if (operation is TxnRequest nested)
            {
                CollectPutKeys(nested, keys);
            }
        }
    }

    /// <summary>Hides the smaller branch while the larger is checked, so a write is hidden at most log n times.</summary>
    private bool TryAdd(TxnRequest txn)
    {
        var isSuccessSmaller = TxnRequest.CountOperations(txn.Success) <= TxnRequest.CountOperations(txn.Failure);
        var (smaller, larger) = isSuccessSmaller ? (txn.Success, txn.Failure) : (txn.Failure, txn.Success);
        var first = _writes.Count;
        if (!TryAdd(smaller))
        {
            return false;
        }

        var end = _writes.Count;
        Cover(first, end, delta: -1);
        var isValid = TryAdd(larger);
        Cover(first, end, delta: 1);
        return isValid;
    }

    /// <summary>Adds a branch in etcd's order: deletes, nested transactions, puts.</summary>
    private bool TryAdd(ImmutableArray<MvccRequest> branch)
    {
        foreach (var (key, end) in branch.OfType<DeleteRangeRequest>().Select(static delete => delete.Keys))
        {
            var start = RankOf(key.Span);
            var isPut = start < _putKeys.Count && key.Span.SequenceEqual(_putKeys[start].Span);
            AddWrite(start, end.IsEmpty ? start + (isPut ? 1 : 0) : RankOf(end.Span));
        }

        return branch.OfType<TxnRequest>().All(TryAdd) && branch.OfType<PutRequest>().All(TryAdd);
    }

    private bool TryAdd(PutRequest put)
    {
        var rank = RankOf(put.Key.Span);
        var writes = 0;
        for (var node = rank + 1; node > 0; node -= node & -node)
        {
            writes += _tree[node];
        }

        AddWrite(rank, rank + 1);
        return writes == 0;
    }

    private void AddWrite(int start, int end)
    {
        if (start < end)
        {
            _writes.Add((start, end));
            Cover(_writes.Count - 1, _writes.Count, delta: 1);
        }
    }

    private void Cover(int firstWrite, int endWrite, int delta)
    {
        for (var i = firstWrite; i < endWrite; i++)
        {
            AddFrom(_writes[i].Start, delta);
            AddFrom(_writes[i].End, -delta);
        }
    }

    private void AddFrom(int rank, int delta)
    {
        for (var node = rank + 1; node < _tree.Length; node += node & -node)
        {
            _tree[node] += delta;
        }
    }

    /// <summary>The number of put keys below <paramref name="key"/>.</summary>
    private int RankOf(ReadOnlySpan<byte> key)
    {
        var (low, high) = (0, _putKeys.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = _putKeys[middle].Span.SequenceCompareTo(key) < 0 ? (middle + 1, high) : (low, middle);
        }

        return low;
    }
}
