namespace Netcd.Mvcc.Keys;

/// <summary>An inner node of the index: leaves in key order. Only its counts change, so splitting a leaf creates a new branch.</summary>
internal sealed class KeyBranch : KeyIndexNode
{
    public const int Capacity = 256;

    private int _count;

    public KeyBranch(KeyLeaf[] leaves)
        : base(leaves[0].Low)
    {
        Leaves = leaves;
        foreach (var leaf in leaves)
        {
            _count += leaf.Count;
            AddLiveKeys(leaf.LiveKeys, leaf.LiveKeysSince);
        }
    }

    public KeyLeaf[] Leaves { get; }

    public override int Count => Volatile.Read(ref _count);

    /// <summary>Counts keys that were inserted into a leaf, or removed if <paramref name="count"/> is negative.</summary>
    public void AddKeys(int count) => Volatile.Write(ref _count, _count + count);
}
