using Netcd.Disk.Backend.Bolt;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Backend.InPlace;

/// <summary>The leaves below one branch page. Immutable.</summary>
/// <remarks>They share two arrays. With large values, an object for each leaf would double the memory and slow each collection.</remarks>
internal sealed class LeafGroup
{
    private const int OwnBytes = 184;

    private readonly Place[] _leaves;
    private readonly StoredValue[] _values;

    /// <param name="leaves">In order.</param>
    /// <param name="branch">The branch; null if it is not written.</param>
    public LeafGroup(IReadOnlyList<StoredLeaf> leaves, BoltPointer? branch)
    {
        Branch = branch;
        _leaves = new Place[leaves.Count];
        _values = new StoredValue[leaves.Sum(static leaf => leaf.Values.Length)];
        var end = 0;
        for (var i = 0; i < leaves.Count; i++)
        {
            var leaf = leaves[i];
            Invariant.Holds(end == 0 || _values[end - 1].Id.IsBefore(leaf.Values[0].Id));
            leaf.Values.CopyTo(_values.AsSpan(end));
            end += leaf.Values.Length;
            _leaves[i] = new Place(leaf.Offset, leaf.Pages, end, leaf.Sum, leaf.HasChecksum);
            HasChecksums &= leaf.HasChecksum;
        }

        (First, Last) = end == 0 ? default : (_values[0], _values[^1]);
        MemoryBytes = OwnBytes + ((long)_leaves.Length * Place.MemoryBytes) + ((long)_values.Length * StoredValue.MemoryBytes);
    }

    public BoltPointer? Branch { get; }

    public int LeafCount => _leaves.Length;

    /// <summary>The revisions of all leaves, in order.</summary>
    public ReadOnlySpan<StoredValue> Values => _values;

    /// <summary>The ends of <see cref="Values"/>. Each commit passes over all groups, and so touches none of their arrays.</summary>
    public StoredValue First { get; }

    /// <inheritdoc cref="First"/>
    public StoredValue Last { get; }

    public long MemoryBytes { get; }

    public bool HasChecksums { get; } = true;

    /// <summary>Returns how many leaves a branch of one page holds.</summary>
    public static int LeavesMaxIn(int pageBytes) => (pageBytes - BoltLayout.PageHeaderBytes - NodeChecksum.Bytes)
        / (BoltLayout.ElementBytes + RevisionKey.BytesMax + NodeChecksum.Bytes);

    public StoredLeaf LeafAt(int position)
    {
        var leaf = _leaves[position];
        var start = position == 0 ? 0 : _leaves[position - 1].End;
        return new StoredLeaf(leaf.Offset, leaf.Pages, leaf.HasChecksum, leaf.Sum, _values.AsMemory(start..leaf.End));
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

    /// <summary>A <see cref="StoredLeaf"/> with the position after its last value.</summary>
    private readonly record struct Place(long Offset, int Pages, int End, uint Sum, bool HasChecksum)
    {
        public const int MemoryBytes = 24;
    }
}
