using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.Keys;

/// <summary>An inner node of the index: leaves in key order. Immutable, so splitting a leaf creates a new branch.</summary>
internal sealed class KeyBranch(KeyLeaf[] leaves) : KeyIndexNode(leaves[0].Low)
{
    public const int Capacity = 256;

    public KeyLeaf[] Leaves => leaves;

    /// <summary>The leaves that may hold keys of a range, given that the range overlaps this branch.</summary>
    public ReadOnlySpan<KeyLeaf> LeavesOf(KeyRange keys)
    {
        var end = keys.IsOpen ? leaves.Length : Find(leaves, keys.End.Span) + 1;
        return leaves.AsSpan(Math.Min(Find(leaves, keys.Key.Span), end)..end);
    }
}
