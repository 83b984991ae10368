namespace Netcd.Store.V2.Tree;

/// <summary>One B+ tree block of a <see cref="NodeMap"/>: a leaf that holds nodes or a branch that holds blocks. Never empty.</summary>
internal abstract class NodeBlock(int count)
{
    /// <summary>A block with more items is split in two.</summary>
    public const int WidthMax = 16;

    /// <summary>A block with fewer items is merged with its neighbor if both fit into one.</summary>
    protected const int WidthMin = WidthMax / 4;

    /// <summary>The number of nodes in this subtree.</summary>
    public int Count { get; } = count;

    /// <summary>The lowest name in this subtree.</summary>
    public abstract byte[] MinName { get; }

    /// <summary>The number of nodes or blocks directly in this block.</summary>
    public abstract int Width { get; }

    /// <summary>Returns a copy that contains <paramref name="node"/>, and a second block if it had to be split.</summary>
    public abstract (NodeBlock First, NodeBlock? Second) With(Node node);

    /// <summary>Returns a copy without the node named <paramref name="name"/>, or null if it would be empty.</summary>
    public abstract NodeBlock? Without(ReadOnlySpan<byte> name);

    /// <summary>Merges this block with its right neighbor <paramref name="next"/>, which is of the same kind.</summary>
    public abstract NodeBlock MergeWith(NodeBlock next);
}
