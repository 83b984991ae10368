using System.Buffers;
using System.Buffers.Binary;
using Netcd.Disk.Segments;

namespace Netcd.Disk.Backend;

/// <summary>Bulk-loads a bbolt tree from sorted keys: first full leaves, then the branches above them.</summary>
internal sealed class BoltTreeBuilder(IBoltPages pages, bool hasChecksums)
{
    /// <summary>bbolt stores a bucket of up to a quarter of a page inline in its parent's leaf.</summary>
    private const int InlineBytesMax = BoltLayout.PageBytes / 4;

    /// <summary>Where nodes are reused, one key in this many begins a leaf. A change then does not shift the later leaves.</summary>
    private const int KeysPerBoundary = 32;

    private readonly BoltNode _leaf = new(BoltLayout.LeafFlag, pages.PageBytes, hasChecksums) { IsMeasured = pages.IsMeasuring };
    private readonly List<Child> _leaves = [];

    /// <summary>
    /// The first keys of all leaves, in one buffer. With an array per key, the GC paused all writes for 40 ms at a million keys.
    /// </summary>
    private readonly ArrayBufferWriter<byte> _keys = new();
    private Range _firstKey;

    public void Add(uint flags, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (_leaf.IsFullFor(key.Length + value.Length)
            || (pages.ReusesNodes && flags == 0 && _leaf.Bytes > InlineBytesMax && Crc32C.Update(0, key) % KeysPerBoundary == 0))
        {
            FinishLeaf();
        }

        if (_leaf.Count == 0)
        {
            _firstKey = _keys.WrittenCount..(_keys.WrittenCount + key.Length);
            _keys.Write(key);
        }

        _leaf.AddPair(flags, key, value);
    }

    /// <summary>Adds a subtree that is written already. A tree gets either pairs or subtrees, all of one height.</summary>
    public void AddChild(ReadOnlySpan<byte> firstKey, ulong page)
    {
        _leaves.Add(new Child(_keys.WrittenCount..(_keys.WrittenCount + firstKey.Length), page));
        _keys.Write(firstKey);
    }

    /// <summary>Writes the remaining nodes and returns the bucket value that refers to this tree.</summary>
    public byte[] FinishBucket()
    {
        if (_leaves.Count > 0 || _leaf.InlineBytes > InlineBytesMax)
        {
            var value = new byte[BoltLayout.BucketHeaderBytes];
            BinaryPrimitives.WriteUInt64LittleEndian(value, Finish());
            return value;
        }

        var inline = new byte[BoltLayout.BucketHeaderBytes + _leaf.InlineBytes];
        _leaf.WriteInlineTo(inline.AsSpan(BoltLayout.BucketHeaderBytes));
        return inline;
    }

    /// <summary>Writes the remaining nodes and returns the root page.</summary>
    public ulong Finish()
    {
        if (_leaf.Count > 0 || _leaves.Count == 0)
        {
            FinishLeaf();
        }

        var level = _leaves;
        while (level.Count > 1)
        {
            level = AddBranches(level);
        }

        return level[0].Page;
    }

    private void FinishLeaf()
    {
        _leaves.Add(new Child(_firstKey, pages.Add(_leaf)));
        _leaf.Clear();
    }

    private List<Child> AddBranches(List<Child> children)
    {
        var branch = new BoltNode(BoltLayout.BranchFlag, pages.PageBytes, hasChecksums);
        var branches = new List<Child>();
        var keys = _keys.WrittenSpan;
        var first = children[0].Key;
        for (var i = 0; i < children.Count; i++)
        {
            var key = keys[children[i].Key];

            // Split early if the last child would be alone in its branch, which bbolt never produces.
            var isBeforeLast = i == children.Count - 2
                && !branch.HasRoomFor(key.Length + BoltLayout.ElementBytes + keys[children[i + 1].Key].Length);
            if (branch.Count > 1 && (isBeforeLast || !branch.HasRoomFor(key.Length)))
            {
                branches.Add(new Child(first, pages.Add(branch)));
                branch.Clear();
                first = children[i].Key;
            }

            branch.AddChild(key, children[i].Page);
        }

        branches.Add(new Child(first, pages.Add(branch)));
        return branches;
    }

    private readonly record struct Child(Range Key, ulong Page);
}
