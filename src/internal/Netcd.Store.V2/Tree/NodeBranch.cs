namespace Netcd.Store.V2.Tree;

/// <summary>An inner block of the B+ tree. Caches its children's lowest names, so that a search touches few objects.</summary>
internal sealed class NodeBranch : NodeBlock
{
    private readonly byte[][] _minNames;

    public NodeBranch(NodeBlock[] blocks)
        : this(blocks, Array.ConvertAll(blocks, block => block.MinName), blocks.Sum(block => block.Count))
    {
    }

    // Modified copies reuse the unchanged names and count: recomputing them from every block would dominate the cost.
    private NodeBranch(NodeBlock[] blocks, byte[][] minNames, int count)
        : base(count)
    {
        Blocks = blocks;
        _minNames = minNames;
    }

    public NodeBlock[] Blocks { get; }

    public override byte[] MinName => _minNames[0];

    public override int Width => Blocks.Length;

    /// <summary>Returns the index of the only block that can contain <paramref name="name"/>.</summary>
    public int IndexOf(ReadOnlySpan<byte> name)
    {
        int low = 1, high = _minNames.Length - 1;
        while (low <= high)
        {
            var middle = (low + high) / 2;
            if (name.SequenceCompareTo(_minNames[middle]) >= 0)
            {
                low = middle + 1;
            }
            else
            {
                high = middle - 1;
            }
        }

        return high;
    }

    public override (NodeBlock First, NodeBlock? Second) With(Node node)
    {
        var at = IndexOf(node.Name);
        var (first, second) = Blocks[at].With(node);
        if (second is null)
        {
            return (WithBlock(at, first), null);
        }

        var blocks = Blocks.Inserted(at + 1, second);
        blocks[at] = first;
        return blocks.Length <= WidthMax
            ? (new NodeBranch(blocks), null)
            : (new NodeBranch(blocks[..(blocks.Length / 2)]), new NodeBranch(blocks[(blocks.Length / 2)..]));
    }

    public override NodeBlock? Without(ReadOnlySpan<byte> name)
    {
        var at = IndexOf(name);
        var block = Blocks[at].Without(name);
        if (block == Blocks[at])
        {
            return this;
        }

        if (block is null)
        {
            return Blocks.Length == 1 ? null : new NodeBranch(Blocks.Removed(at));
        }

        var changed = WithBlock(at, block);
        return block.Width < WidthMin ? changed.MergeUnderfull(at) : changed;
    }

    public override NodeBlock MergeWith(NodeBlock next) => new NodeBranch([.. Blocks, .. ((NodeBranch)next).Blocks]);

    private NodeBranch WithBlock(int at, NodeBlock block)
    {
        var minNames = ReferenceEquals(block.MinName, _minNames[at]) ? _minNames : _minNames.Replaced(at, block.MinName);
        return new NodeBranch(Blocks.Replaced(at, block), minNames, Count - Blocks[at].Count + block.Count);
    }

    /// <summary>Merges an underfull block with a neighbor if both fit into one.</summary>
    private NodeBranch MergeUnderfull(int underfull)
    {
        var first = underfull > 0 ? underfull - 1 : underfull;
        if (first + 1 == Blocks.Length || Blocks[first].Width + Blocks[first + 1].Width > WidthMax)
        {
            return this;
        }

        var blocks = Blocks.Removed(first + 1);
        blocks[first] = Blocks[first].MergeWith(Blocks[first + 1]);
        return new NodeBranch(blocks);
    }
}
