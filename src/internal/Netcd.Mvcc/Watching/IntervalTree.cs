using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.Watching;

/// <summary>An interval tree that finds the items whose ranges contain a key. Not thread-safe.</summary>
/// <remarks>An AVL tree of ranges ordered by start key. Each node stores the maximum end in its subtree.</remarks>
public sealed class IntervalTree<T>
{
    private Node? _root;

    public bool IsEmpty => _root is null;

    internal int Height => HeightOf(_root);

    /// <returns>Whether this is the range's first item.</returns>
    public bool Add(KeyRange keys, T item)
    {
        var wanted = new Node(keys);
        var node = Search(wanted);
        if (node is null)
        {
            _root = Insert(_root, wanted);
        }

        (node ?? wanted).Items.Add(item);
        return node is null;
    }

    /// <returns>Whether this was the range's last item.</returns>
    public bool Remove(KeyRange keys, T item)
    {
        if (_root is null || Search(new Node(keys)) is not { } node || !node.Items.Remove(item) || node.Items.Count > 0)
        {
            return false;
        }

        _root = Delete(_root, node);
        return true;
    }

    /// <summary>
    /// Adds the item set of each range that contains the key to <paramref name="found"/>. A range always yields the same set instance.
    /// </summary>
    public void Find(ReadOnlySpan<byte> key, ICollection<HashSet<T>> found) => Find(_root, key, key, found);

    /// <summary>Does the same for all keys from <paramref name="lowest"/> to <paramref name="highest"/>, inclusive.</summary>
    public void Find(ReadOnlySpan<byte> lowest, ReadOnlySpan<byte> highest, ICollection<HashSet<T>> found) =>
        Find(_root, lowest, highest, found);

    private static void Find(Node? node, ReadOnlySpan<byte> lowest, ReadOnlySpan<byte> highest, ICollection<HashSet<T>> found)
    {
        for (; node is not null && IsBefore(lowest, node.MaxEnd); node = node.Right)
        {
            Find(node.Left, lowest, highest, found);
            if (highest.SequenceCompareTo(node.Start.Span) < 0)
            {
                return;
            }

            if (IsBefore(lowest, node.End))
            {
                found.Add(node.Items);
            }
        }
    }

    private Node? Search(Node wanted)
    {
        var node = _root;
        while (node is not null && Compare(wanted, node) is not 0 and var order)
        {
            node = order < 0 ? node.Left : node.Right;
        }

        return node;
    }

    private static Node Insert(Node? root, Node added) =>
        root is null ? Join(left: null, added, right: null)
        : Compare(added, root) < 0 ? Balance(Insert(root.Left, added), root, root.Right)
        : Balance(root.Left, root, Insert(root.Right, added));

    private static Node? Delete(Node root, Node removed)
    {
        if (root != removed)
        {
            // The node is in the tree, so the subtree that leads to it is not null.
            return Compare(removed, root) < 0
                ? Balance(Delete(root.Left!, removed), root, root.Right)
                : Balance(root.Left, root, Delete(root.Right!, removed));
        }

        if (root.Right is not { } next)
        {
            return root.Left;
        }

        while (next.Left is not null)
        {
            next = next.Left;
        }

        return Balance(root.Left, next, Delete(root.Right, next));
    }

    /// <summary>Joins two subtrees whose heights differ by at most two, and rotates if they differ by two.</summary>
    private static Node Balance(Node? left, Node root, Node? right)
    {
        if (left is not null && left.Height > HeightOf(right) + 1)
        {
            return left.Right is { } inner && inner.Height > HeightOf(left.Left)
                ? Join(Join(left.Left, left, inner.Left), inner, Join(inner.Right, root, right))
                : Join(left.Left, left, Join(left.Right, root, right));
        }

        if (right is not null && right.Height > HeightOf(left) + 1)
        {
            return right.Left is { } inner && inner.Height > HeightOf(right.Right)
                ? Join(Join(left, root, inner.Left), inner, Join(inner.Right, right, right.Right))
                : Join(Join(left, root, right.Left), right, right.Right);
        }

        return Join(left, root, right);
    }

    private static Node Join(Node? left, Node root, Node? right)
    {
        (root.Left, root.Right, root.Height) = (left, right, 1 + Math.Max(HeightOf(left), HeightOf(right)));
        root.MaxEnd = MaxEndOf(MaxEndOf(root.End, left), right);
        return root;
    }

    private static byte[]? MaxEndOf(byte[]? end, Node? subtree) =>
        subtree is not null && end is not null && IsBefore(end, subtree.MaxEnd) ? subtree.MaxEnd : end;

    private static int HeightOf(Node? node) => node?.Height ?? 0;

    private static bool IsBefore(ReadOnlySpan<byte> key, byte[]? end) => end is null || key.SequenceCompareTo(end) < 0;

    private static int Compare(Node one, Node other) =>
        one.Start.Span.SequenceCompareTo(other.Start.Span) is not 0 and var order ? order : one.End.AsSpan().SequenceCompareTo(other.End);

    private sealed class Node(KeyRange keys)
    {
        public ReadOnlyMemory<byte> Start { get; } = keys.Key;

        /// <summary>The exclusive end of the range, or null if it is unbounded.</summary>
        public byte[]? End { get; } = keys.IsOpen ? null : keys.IsOneKey ? [.. keys.Key.Span, 0] : keys.End.ToArray();

        public HashSet<T> Items => field ??= [];

        public Node? Left { get; set; }

        public Node? Right { get; set; }

        public int Height { get; set; }

        public byte[]? MaxEnd { get; set; }
    }
}
