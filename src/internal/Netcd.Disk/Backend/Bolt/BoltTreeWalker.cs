using Netcd.Wire.Buckets;

namespace Netcd.Disk.Backend.Bolt;

/// <summary>Visits all key-value pairs of a bbolt tree. It verifies each node against its checksum and its parent.</summary>
internal sealed class BoltTreeWalker(BoltReader reader, PairVisitor visit)
{
    private readonly NodeReader _node = new(reader);
    private long _nodesLeft = (reader.File.Length / reader.PageBytes) + 1;
    private long _bytes;

    /// <summary>If not empty, only greater keys are visited.</summary>
    public byte[] After { get; init; } = [];

    /// <summary>The walk ends with the page in which the visited pairs reach this size.</summary>
    public long BytesMax { get; init; } = long.MaxValue;

    /// <summary>Called for each verified node, before its pairs or children.</summary>
    public Action<NodeReader>? OnNode { get; init; }

    /// <summary>Called before each node is read. If it returns true, the walk goes on after that node's subtree.</summary>
    public Func<BoltSubtree, bool>? Skips { get; init; }

    /// <summary>If set, it gets each damaged node, and the walk goes on after that node's subtree.</summary>
    public Action<BoltSubtree, Damage>? OnDamage { get; init; }

    /// <returns>False if it has ended at <see cref="BytesMax"/>.</returns>
    /// <exception cref="DataDirectoryException">A node is damaged.</exception>
    public bool Read(NodePlace root) => Read(new BoltSubtree(root, FirstKey: [], NextKey: null));

    /// <inheritdoc cref="Read(NodePlace)"/>
    public bool Read(BoltSubtree tree) => Read(tree, depth: 0);

    /// <summary>Lists the children of the branch that was read last.</summary>
    public static List<BoltSubtree> ChildrenOf(NodeReader branch, byte[]? nextKey)
    {
        var children = new List<BoltSubtree>(branch.Count);
        for (var i = branch.Count - 1; i >= 0; i--)
        {
            children.Add(new BoltSubtree(branch.ChildAt(i), branch.KeyAt(i).ToArray(), nextKey));
            nextKey = children[^1].FirstKey;
        }

        children.Reverse();
        return children;
    }

    private bool Read(BoltSubtree tree, int depth)
    {
        if (--_nodesLeft < 0 || depth > BoltReader.DepthMax) // A cycle must not overflow the stack.
        {
            throw reader.Malformed(tree.Root.Offset, $"the page at byte {tree.Root.Offset} is in its tree twice");
        }

        if (Skips?.Invoke(tree) == true)
        {
            return true;
        }

        try
        {
            _node.Read(tree.Root);
        }
        catch (IOException failure) when (OnDamage is not null && Damage.Of(failure) is { } damage)
        {
            OnDamage(tree, damage);
            return true;
        }

        OnNode?.Invoke(_node);
        if (!_node.IsLeaf)
        {
            var children = ChildrenOf(_node, tree.NextKey);
            var first = Math.Max(0, children.FindLastIndex(child => IsSkipped(child.FirstKey)));
            return children.Skip(first).All(child => Read(child, depth + 1));
        }

        for (var i = 0; i < _node.Count; i++)
        {
            var key = _node.KeyAt(i);
            if (!IsSkipped(key))
            {
                var value = _node.ValueAt(i);
                _bytes += key.Length + value.Length;
                visit(key, value);
            }
        }

        return _bytes < BytesMax;
    }

    private bool IsSkipped(ReadOnlySpan<byte> key) => After.Length > 0 && key.SequenceCompareTo(After) <= 0;
}

/// <summary>A node, and the keys that its parents place below it.</summary>
/// <param name="Root">The node.</param>
/// <param name="FirstKey">The first key; empty for the root of a bucket.</param>
/// <param name="NextKey">The first key after the subtree; null if there is none.</param>
internal readonly record struct BoltSubtree(NodePlace Root, byte[] FirstKey, byte[]? NextKey);
