using System.Diagnostics.CodeAnalysis;

namespace Netcd.Store.V2.Tree;

/// <summary>Iterates over the nodes of a <see cref="NodeMap"/> in name order.</summary>
internal struct NodeCursor
{
    private readonly NodeBlock? _root;
    private Node[] _leaf = [];
    private int _indexInLeaf;
    private int _leavesEnd; // The number of nodes up to the end of the current leaf.

    public NodeCursor(NodeBlock? root) => _root = root;

    public bool Next([NotNullWhen(true)] out Node? node)
    {
        if (_indexInLeaf == _leaf.Length && !NextLeaf())
        {
            node = null;
            return false;
        }

        node = _leaf[_indexInLeaf++];
        return true;
    }

    private bool NextLeaf()
    {
        if (_root is null || _leavesEnd == _root.Count)
        {
            return false;
        }

        var block = _root;
        var toSkip = _leavesEnd;
        while (block is NodeBranch branch)
        {
            var at = 0;
            for (; toSkip >= branch.Blocks[at].Count; at++)
            {
                toSkip -= branch.Blocks[at].Count;
            }

            block = branch.Blocks[at];
        }

        _leaf = ((NodeLeaf)block).Nodes;
        _indexInLeaf = 0;
        _leavesEnd += _leaf.Length;
        return true;
    }
}
