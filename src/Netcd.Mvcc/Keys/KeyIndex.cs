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

    public KeyPosition Find(ReadOnlySpan<byte> key)
    {
        var branch = KeyIndexNode.Find(_branches, key);
        var leaves = _branches[branch].Leaves;
        var leaf = KeyIndexNode.Find(leaves, key);
        var slot = Search(leaves[leaf].Newest, key, out var isFound);
        return new KeyPosition(branch, leaf, slot, isFound);
    }

    /// <summary>Returns an upper bound on the number of keys in a range: the total of all leaves it overlaps. Any thread.</summary>
    public int CountAtMost(KeyRange keys)
    {
        var branches = Branches;
        var end = keys.IsOpen ? branches.Length - 1 : KeyIndexNode.Find(branches, keys.End.Span);
        var count = 0;
        for (var branch = KeyIndexNode.Find(branches, keys.Key.Span); branch <= end; branch++)
        {
            foreach (var leaf in branches[branch].LeavesOf(keys))
            {
                count += leaf.Count;
            }
        }

        return count;
    }

    /// <summary>The address of a key's newest record.</summary>
    public long this[KeyPosition position]
    {
        get => LeafAt(position).Newest[position.Slot];
        set => LeafAt(position).Set(position.Slot, value);
    }

    /// <summary>Inserts a key that is not in the index.</summary>
    public void Insert(KeyPosition position, ReadOnlySpan<byte> key, long address)
    {
        var leaf = LeafAt(position);
        if (!leaf.IsFull)
        {
            leaf.Insert(position.Slot, address);
            return;
        }

        var newest = leaf.Newest;
        if (position.Slot == newest.Length)
        {
            // Start a new leaf instead of splitting, so sequential inserts leave full leaves.
            ReplaceLeaves(position, 1, [leaf, new KeyLeaf(key.ToArray(), [address])]);
            return;
        }

        var half = newest.Length / 2;
        var (left, right) = (new KeyLeaf(leaf.Low, newest[..half]), new KeyLeaf(log.At(newest[half]).Key.ToArray(), newest[half..]));
        if (position.Slot <= half)
        {
            left.Insert(position.Slot, address);
        }
        else
        {
            right.Insert(position.Slot - half, address);
        }

        ReplaceLeaves(position, 1, [left, right]);
    }

    public void Remove(KeyPosition position)
    {
        var leaf = LeafAt(position);
        leaf.Remove(position.Slot);
        var leaves = _branches[position.Branch].Leaves;
        if (position.Leaf + 1 < leaves.Length
            && leaves[position.Leaf + 1].Newest is var next
            && leaf.Newest.Length + next.Length <= KeyLeaf.Capacity / 2)
        {
            ReplaceLeaves(position, 2, [new KeyLeaf(leaf.Low, [.. leaf.Newest, .. next])]);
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
