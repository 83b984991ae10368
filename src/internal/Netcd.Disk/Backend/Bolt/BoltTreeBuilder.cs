using System.Buffers.Binary;
using Netcd.Wire;

namespace Netcd.Disk.Backend.Bolt;

/// <summary>Bulk-loads a bbolt tree from sorted keys: full leaves, and the branches above them.</summary>
internal sealed class BoltTreeBuilder(IBoltPages pages, bool hasChecksums)
{
    /// <summary>bbolt stores a bucket of up to a quarter of a page inline in its parent's leaf.</summary>
    private const int InlineBytesMax = BoltLayout.PageBytes / 4;

    /// <summary>Where nodes are reused, one key in this many begins a leaf. A change then does not shift the later leaves.</summary>
    private const int KeysPerBoundary = 32;

    private readonly BoltNode _leaf = new(BoltLayout.LeafFlag, pages.PageBytes, hasChecksums) { IsMeasured = pages.IsMeasuring };
    private readonly BoltBranchBuilder _branches = new(pages, hasChecksums);
    private byte[] _firstKey = [];

    public void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var isBoundary = pages.ReusesNodes && _leaf.Bytes > InlineBytesMax && Crc32C.Update(0, key) % KeysPerBoundary == 0;
        MakeRoom(key, value.Length, isBoundary);
        _leaf.AddPair(key, value);
    }

    /// <summary>Adds a subtree that is written already. A tree gets pairs, buckets, or subtrees that are all of one height.</summary>
    public void AddChild(ReadOnlySpan<byte> firstKey, BoltPointer child) => _branches.Add(firstKey.ToArray(), child);

    /// <summary>Finishes another tree, and adds it as a bucket.</summary>
    public void AddBucket(ReadOnlySpan<byte> name, BoltTreeBuilder bucket)
    {
        var isInline = bucket._branches.IsEmpty && bucket._leaf.InlineBytes <= InlineBytesMax;
        var value = new byte[BoltLayout.BucketHeaderBytes + (isInline ? bucket._leaf.InlineBytes : 0)];
        var root = isInline ? default : bucket.Finish();
        BinaryPrimitives.WriteUInt64LittleEndian(value, root.Page);
        if (isInline)
        {
            bucket._leaf.WriteInlineTo(value.AsSpan(BoltLayout.BucketHeaderBytes));
        }

        MakeRoom(name, value.Length, isBoundary: false);
        _leaf.AddBucket(name, value, root.Sum);
    }

    /// <summary>Writes the remaining nodes and returns the root.</summary>
    public BoltPointer Finish()
    {
        if (_leaf.Count > 0 || _branches.IsEmpty)
        {
            FinishLeaf();
        }

        return _branches.Finish();
    }

    private void MakeRoom(ReadOnlySpan<byte> key, int valueBytes, bool isBoundary)
    {
        if (isBoundary || _leaf.IsFullFor(key.Length + valueBytes))
        {
            FinishLeaf();
        }

        if (_leaf.Count == 0)
        {
            _firstKey = key.ToArray();
        }
    }

    private void FinishLeaf()
    {
        _branches.Add(_firstKey, pages.Add(_leaf));
        _leaf.Clear();
    }
}
