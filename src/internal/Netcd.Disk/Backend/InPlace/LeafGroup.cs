using Netcd.Disk.Backend.Bolt;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Backend.InPlace;

/// <summary>The leaves below one branch page. Immutable.</summary>
/// <remarks>They share two arrays. With large values, an object for each leaf would double the memory and slow each collection.</remarks>
internal sealed class LeafGroup
{
    /// <summary>As many as a branch of the smallest usual page size holds.</summary>
    public const int LeavesMax =
        (BoltLayout.PageBytes - BoltLayout.PageHeaderBytes - NodeChecksum.Bytes) / (BoltLayout.ElementBytes + RevisionKey.BytesMax);

    private const int OwnBytes = 128;

    private readonly Place[] _leaves;
    private readonly StoredValue[] _values;

    /// <param name="leaves">In order.</param>
    /// <param name="page">The branch; 0 if it is not written yet.</param>
    public LeafGroup(IReadOnlyList<StoredLeaf> leaves, ulong page)
    {
        (_leaves, _values, Page) = (new Place[leaves.Count], new StoredValue[leaves.Sum(static leaf => leaf.Values.Length)], page);
        for (var (i, end) = (0, 0); i < leaves.Count; i++)
        {
            var leaf = leaves[i];
            leaf.Values.CopyTo(_values.AsSpan(end));
            end += leaf.Values.Length;
            _leaves[i] = new Place(leaf.Offset, leaf.HasChecksum ? leaf.Pages : ~leaf.Pages, end);
            HasChecksums &= leaf.HasChecksum;
        }
    }

    public ulong Page { get; }

    public int LeafCount => _leaves.Length;

    /// <summary>The revisions of all leaves, in order.</summary>
    public ReadOnlySpan<StoredValue> Values => _values;

    public long MemoryBytes => OwnBytes + ((long)_leaves.Length * Place.MemoryBytes) + ((long)_values.Length * StoredValue.MemoryBytes);

    public bool HasChecksums { get; } = true;

    public StoredLeaf LeafAt(int position)
    {
        var (leaf, start) = (_leaves[position], position == 0 ? 0 : _leaves[position - 1].End);
        return new StoredLeaf(leaf.Offset, Math.Max(leaf.Pages, ~leaf.Pages), leaf.Pages >= 0, _values.AsMemory(start..leaf.End));
    }

    public StoredLeaf[] ListLeaves()
    {
        var leaves = new StoredLeaf[_leaves.Length];
        for (var i = 0; i < leaves.Length; i++)
        {
            leaves[i] = LeafAt(i);
        }

        return leaves;
    }

    /// <summary>Returns the offset in the file of one of <see cref="Values"/>.</summary>
    /// <param name="value">Its position.</param>
    /// <param name="leaf">A leaf that is not after its own. On return, its own.</param>
    public long OffsetOf(int value, ref int leaf)
    {
        for (var high = _leaves.Length - 1; _leaves[leaf].End <= value;)
        {
            var middle = (++leaf + high) / 2;
            (leaf, high) = _leaves[middle].End <= value ? (middle, high) : (leaf, middle);
        }

        return _leaves[leaf].Offset + _values[value].Offset;
    }

    /// <param name="Offset">The leaf's place in the file.</param>
    /// <param name="Pages">Its pages, inverted if it has no checksum.</param>
    /// <param name="End">The position after its last value.</param>
    private readonly record struct Place(long Offset, int Pages, int End)
    {
        public const int MemoryBytes = 16;
    }
}
