using Netcd.Disk.Backend.Bolt;
using Netcd.Wire;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Backend.InPlace;

/// <summary>Packs revisions into new leaves, in order.</summary>
/// <param name="batch">Gets the leaves.</param>
/// <param name="onDamage">Gets each damaged value that is moved, and its old offset. It stays damaged.</param>
internal sealed class LeafPacker(PageBatch batch, Action<StoredValue, long> onDamage)
{
    /// <summary>A sparse leaf takes in its neighbour up to this size.</summary>
    public const int MergedBytesMax = 64 * 1024;

    private readonly BoltNode _node = new(BoltLayout.LeafFlag, batch.PageBytes, hasChecksum: true);
    private readonly List<StoredValue> _values = [];
    private byte[] _old = [];

    /// <summary>The finished leaves. The caller takes them out.</summary>
    public List<StoredLeaf> Leaves { get; } = [];

    public void Add(RevisionId id, bool isTombstone, ReadOnlySpan<byte> value) =>
        Add(new StoredValue(id, isTombstone, offset: 0, value.Length, Crc32C.Update(0, value)), value, maySplit: true);

    /// <summary>Frees a leaf, and adds those of its values that are left.</summary>
    public void Rewrite(in StoredLeaf leaf, ReadOnlySpan<StoredValue> left, bool maySplit = true)
    {
        batch.Free(leaf.Offset / batch.PageBytes, leaf.Pages);
        if (left.IsEmpty)
        {
            return;
        }

        if (_old.Length < leaf.Bytes)
        {
            _old = new byte[leaf.Bytes];
        }

        batch.Read(leaf.Offset + left[0].Offset, _old.AsSpan(left[0].Offset..(left[^1].Offset + left[^1].Bytes)));
        foreach (var value in left)
        {
            var bytes = _old.AsSpan(value.Offset, value.Bytes);
            if (Crc32C.Update(0, bytes) != value.Crc)
            {
                onDamage(value, leaf.Offset + value.Offset);
            }

            Add(value, bytes, maySplit);
        }
    }

    /// <summary>Adds a leaf as it is, unless it can fill up the one before it.</summary>
    public void Keep(in StoredLeaf leaf)
    {
        var isMerged =
            _node.Count > 0 && BoltNode.IsSparse(_node.Bytes, _node.Pages, batch.PageBytes) && _node.Bytes + leaf.Bytes <= MergedBytesMax;
        if (isMerged)
        {
            Rewrite(leaf, leaf.Values, maySplit: false);
        }

        FinishLeaf();
        if (!isMerged)
        {
            Leaves.Add(leaf);
        }
    }

    /// <summary>Writes the leaf that is being filled, if there is one.</summary>
    public void FinishLeaf()
    {
        if (_node.Count == 0)
        {
            return;
        }

        var values = _values.ToArray();
        foreach (ref var value in values.AsSpan())
        {
            value = value with { Offset = _node.DataOffset + value.Offset };
        }

        var written = batch.Add(_node);
        Leaves.Add(new StoredLeaf((long)written.Page * batch.PageBytes, _node.Pages, HasChecksum: true, written.Sum, values));
        _node.Clear();
        _values.Clear();
    }

    private void Add(StoredValue stored, ReadOnlySpan<byte> value, bool maySplit)
    {
        Invariant.Holds(_values.Count == 0 || _values[^1].Id.IsBefore(stored.Id));
        var key = stored.WriteKey(stackalloc byte[RevisionKey.BytesMax]);
        if (maySplit && _node.IsFullFor(key.Length + value.Length))
        {
            FinishLeaf();
        }

        _values.Add(stored with { Offset = _node.DataBytes + key.Length });
        _node.AddPair(key, value, stored.Crc);
    }
}
