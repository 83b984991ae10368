using Netcd.Mvcc.Records;
using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.Keys;

/// <summary>
/// An ordered index from each key to its newest record. It is a three-level B+ tree in which updating a key writes one word.
/// </summary>
/// <remarks>The driver thread writes. Any thread can read with a <see cref="KeyCursor"/>.</remarks>
internal sealed class KeyIndex(RecordLog log)
{
    private KeyBranch[] _branches = [new KeyBranch([new KeyLeaf([])])];

    public KeyBranch[] Branches => Volatile.Read(ref _branches);

    public RecordLog Log => log;

    /// <summary>Fills an empty index with the newest record of each key, in key order.</summary>
    /// <param name="newest">Their addresses.</param>
    /// <param name="visit">Gets each record while it is in the processor's cache.</param>
    public void Load(ReadOnlySpan<long> newest, Action<KeyRecord>? visit)
    {
        var leaves = new List<KeyLeaf>();
        for (var start = 0; start < newest.Length; start += KeyLeaf.Capacity)
        {
            var slots = newest[start..Math.Min(start + KeyLeaf.Capacity, newest.Length)];
            log.Prefetch(slots);
            var leaf = new KeyLeaf(start == 0 ? [] : log.At(slots[0]).Key.ToArray(), slots);
            foreach (var address in slots)
            {
                var record = log.At(address);
                leaf.AddLiveKeys(record.IsTombstone ? 0 : 1, record.Main);
                visit?.Invoke(record);
            }

            leaves.Add(leaf);
        }

        if (leaves.Count > 0)
        {
            _branches = [.. leaves.Chunk(KeyBranch.Capacity).Select(static part => new KeyBranch(part))];
        }
    }

    public KeyPosition Find(ReadOnlySpan<byte> key)
    {
        var branch = KeyIndexNode.Find(_branches, key);
        var leaves = _branches[branch].Leaves;
        var leaf = KeyIndexNode.Find(leaves, key);
        var slot = Search(leaves[leaf].Newest, key, out var isFound);
        return new KeyPosition(branch, leaf, slot, isFound);
    }

    /// <summary>Finds a key that is likely to follow an earlier position directly, which spares the search.</summary>
    public KeyPosition FindAfter(KeyPosition previous, ReadOnlySpan<byte> key)
    {
        var newest = LeafAt(previous).Newest;
        var slot = previous.Slot + 1;
        return slot < newest.Length && log.At(newest[slot]).Key.SequenceEqual(key)
            ? new KeyPosition(previous.Branch, previous.Leaf, slot, IsFound: true)
            : Find(key);
    }

    /// <summary>Returns an upper bound on the number of keys in a range: the total of all leaves it overlaps. Any thread.</summary>
    public int CountAtMost(KeyRange keys) => Cover(keys, long.MaxValue).Sum(static part => part.Node.Count);

    /// <summary>
    /// Returns the fewest nodes that cover a range, each with its number of keys at a revision. That number is null for a leaf whose keys
    /// must be counted one by one: it is at an end of the range, or has changed since. Any thread.
    /// </summary>
    public IEnumerable<(KeyIndexNode Node, int? LiveKeys)> Cover(KeyRange keys, long revision)
    {
        var branches = Branches;
        var (firstBranch, lastBranch) = Overlapping(branches, keys);
        for (var branch = firstBranch; branch <= lastBranch; branch++)
        {
            if (branch != firstBranch && branch != lastBranch && branches[branch].LiveKeysAt(revision) is { } count)
            {
                yield return (branches[branch], count);
                continue;
            }

            var leaves = branches[branch].Leaves;
            var (first, last) = Overlapping(leaves, keys);
            for (var leaf = first; leaf <= last; leaf++)
            {
                var isAtEnd = (branch == firstBranch && leaf == first) || (branch == lastBranch && leaf == last);
                yield return (leaves[leaf], isAtEnd ? null : leaves[leaf].LiveKeysAt(revision));
            }
        }
    }

    /// <summary>The address of a key's newest record.</summary>
    public long this[KeyPosition position]
    {
        get => LeafAt(position).Newest[position.Slot];
        set => LeafAt(position).Set(position.Slot, value);
    }

    /// <summary>Counts a key of the index that a revision creates again (1) or deletes (-1).</summary>
    public void AddLiveKeys(KeyPosition position, int count, long revision)
    {
        LeafAt(position).AddLiveKeys(count, revision);
        _branches[position.Branch].AddLiveKeys(count, revision);
    }

    /// <summary>Inserts a key that is not in the index.</summary>
    public void Insert(KeyPosition position, ReadOnlySpan<byte> key, long address)
    {
        var leaf = LeafAt(position);
        var record = log.At(address);
        var (live, revision) = (record.IsTombstone ? 0 : 1, record.Main);
        if (!leaf.IsFull)
        {
            leaf.Insert(position.Slot, address);
            _branches[position.Branch].AddKeys(1);
            AddLiveKeys(position, live, revision);
            return;
        }

        // At the end, start a new leaf instead of splitting, so sequential inserts leave full leaves.
        var isAtEnd = position.Slot == leaf.Count;
        var half = isAtEnd ? leaf.Count : leaf.Count / 2;
        var left = isAtEnd ? leaf : Slice(leaf, ..half, leaf.Low);
        var right = Slice(leaf, half.., (isAtEnd ? key : log.At(leaf.Newest[half]).Key).ToArray());
        var (target, slot) = !isAtEnd && position.Slot <= half ? (left, position.Slot) : (right, position.Slot - half);
        target.Insert(slot, address);
        target.AddLiveKeys(live, revision);
        ReplaceLeaves(position, 1, [left, right]);
    }

    /// <summary>Removes a key whose tombstone is compacted.</summary>
    public void Remove(KeyPosition position)
    {
        var leaf = LeafAt(position);
        leaf.Remove(position.Slot);
        _branches[position.Branch].AddKeys(-1);
        var leaves = _branches[position.Branch].Leaves;
        if (position.Leaf + 1 < leaves.Length && leaves[position.Leaf + 1] is var next && leaf.Count + next.Count <= KeyLeaf.Capacity / 2)
        {
            var merged = new KeyLeaf(leaf.Low, [.. leaf.Newest, .. next.Newest]);
            merged.AddLiveKeys(leaf.LiveKeys + next.LiveKeys, Math.Max(leaf.LiveKeysSince, next.LiveKeysSince));
            ReplaceLeaves(position, 2, [merged]);
        }
        else if (leaf.Newest.IsEmpty && (leaves.Length > 1 || _branches.Length > 1))
        {
            ReplaceLeaves(position, 1, []);
        }
    }

    /// <summary>Binary search in a leaf. Returns the key's slot, or its insertion point.</summary>
    public int Search(ReadOnlySpan<long> newest, ReadOnlySpan<byte> key, out bool isFound)
    {
        var (low, high) = (0, newest.Length);
        while (low < high)
        {
            var middle = (low + high) / 2;
            var order = key.SequenceCompareTo(log.At(newest[middle]).Key);
            if (order == 0)
            {
                isFound = true;
                return middle;
            }

            (low, high) = order < 0 ? (low, middle) : (middle + 1, high);
        }

        isFound = false;
        return low;
    }

    private static (int First, int Last) Overlapping(ReadOnlySpan<KeyIndexNode> nodes, KeyRange keys) =>
        (KeyIndexNode.Find(nodes, keys.Key.Span), keys.IsOpen ? nodes.Length - 1 : KeyIndexNode.Find(nodes, keys.End.Span));

    /// <summary>Copies some slots of a leaf into a new one.</summary>
    private KeyLeaf Slice(KeyLeaf leaf, Range slots, byte[] low)
    {
        var slice = new KeyLeaf(low, leaf.Newest[slots]);
        var live = slice.Count;
        if (leaf.LiveKeys != leaf.Count)
        {
            foreach (var address in slice.Newest)
            {
                live -= log.At(address).IsTombstone ? 1 : 0;
            }
        }

        slice.AddLiveKeys(live, leaf.LiveKeysSince);
        return slice;
    }

    private KeyLeaf LeafAt(KeyPosition position) => _branches[position.Branch].Leaves[position.Leaf];

    /// <summary>Copy-on-write: the replaced nodes stay intact for readers that have reached them.</summary>
    private void ReplaceLeaves(KeyPosition position, int count, ReadOnlySpan<KeyLeaf> replacements)
    {
        var old = _branches[position.Branch].Leaves;
        KeyLeaf[] leaves = [.. old[..position.Leaf], .. replacements, .. old[(position.Leaf + count)..]];
        KeyBranch[] branches = leaves.Length switch
        {
            0 => [],
            <= KeyBranch.Capacity => [new KeyBranch(leaves)],
            _ when position.Leaf == old.Length - 1 => [new KeyBranch(leaves[..^1]), new KeyBranch(leaves[^1..])],
            _ => [new KeyBranch(leaves[..(leaves.Length / 2)]), new KeyBranch(leaves[(leaves.Length / 2)..])],
        };
        Volatile.Write(ref _branches, [.. _branches[..position.Branch], .. branches, .. _branches[(position.Branch + 1)..]]);
    }
}
