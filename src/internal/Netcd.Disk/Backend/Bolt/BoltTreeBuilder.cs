using System.Buffers.Binary;
using Netcd.Disk.Segments;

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

    public void Add(uint flags, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (_leaf.IsFullFor(key.Length + value.Length)
            || (pages.ReusesNodes && flags == 0 && _leaf.Bytes > InlineBytesMax && Crc32C.Update(0, key) % KeysPerBoundary == 0))
        {
            FinishLeaf();
        }

        if (_leaf.Count == 0)
        {
            _firstKey = key.ToArray();
        }

        _leaf.AddPair(flags, key, value);
    }

    /// <summary>Adds a subtree that is written already. A tree gets either pairs or subtrees, all of one height.</summary>
    public void AddChild(ReadOnlySpan<byte> firstKey, ulong page) => _branches.Add(firstKey.ToArray(), page);

    /// <summary>Writes the remaining nodes and returns the bucket value that refers to this tree.</summary>
    public byte[] FinishBucket()
    {
        if (!_branches.IsEmpty || _leaf.InlineBytes > InlineBytesMax)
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
        if (_leaf.Count > 0 || _branches.IsEmpty)
        {
            FinishLeaf();
        }

        return _branches.Finish();
    }

    private void FinishLeaf()
    {
        _branches.Add(_firstKey, pages.Add(_leaf));
        _leaf.Clear();
    }
}
