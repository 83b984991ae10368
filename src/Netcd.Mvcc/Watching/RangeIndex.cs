using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.Watching;

/// <summary>Finds the items whose ranges contain a key, without looking at the others. One thread at a time.</summary>
/// <remarks>An AVL tree of ranges in the order of their first keys. Each node knows the farthest end below it.</remarks>
public sealed class RangeIndex<T>
{
    private Node? _root;

    public bool IsEmpty => _root is null;

    internal int Height => HeightOf(_root);

    /// <returns>Whether the range had no item yet.</returns>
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

    /// <returns>Whether that was the last item of the range.</returns>
    public bool Remove(KeyRange keys, T item)
    {
        if (_root is null || Search(new Node(keys)) is not { } node || !node.Items.Remove(item) || node.Items.Count > 0)
        {
            return false;
        }

        _root = Delete(_root, node);
        return true;
    }

    /// <summary>Adds the items of each range that contains the key to <paramref name="found"/>: always the same set for one range.</summary>
    public void Find(ReadOnlySpan<byte> key, ICollection<HashSet<T>> found) => Find(_root, key, key, found);

    /// <summary>The same for all keys from <paramref name="lowest"/> to <paramref name="highest"/>, both included.</summary>
    public void Find(ReadOnlySpan<byte> lowest, ReadOnlySpan<byte> highest, ICollection<HashSet<T>> found) => Find(_root, lowest, highest, found);

    private static void Find(Node? node, ReadOnlySpan<byte> lowest, ReadOnlySpan<byte> highest, ICollection<HashSet<T>> found)
    {
        for (; node is not null && IsBefore(lowest, node.FarthestEnd); node = node.Right)
        {
            Find(node.Left, lowest, highest, found);
            if (highest.SequenceCompareTo(node.First.Span) < 0)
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

    private static Node Insert(Node? top, Node added) =>
        top is null ? Join(left: null, added, right: null)
        : Compare(added, top) < 0 ? Balance(Insert(top.Left, added), top, top.Right)
        : Balance(top.Left, top, Insert(top.Right, added));

    private static Node? Delete(Node top, Node gone)
    {
        if (top != gone)
        {
            // The node is in the tree, so the side that leads to it is there.
            return Compare(gone, top) < 0 ? Balance(Delete(top.Left!, gone), top, top.Right) : Balance(top.Left, top, Delete(top.Right!, gone));
        }

        if (top.Right is not { } next)
        {
            return top.Left;
        }

        while (next.Left is not null)
        {
            next = next.Left;
        }

        return Balance(top.Left, next, Delete(top.Right, next));
    }

    /// <summary>Joins two sides whose heights differ by two at most, and rotates them if they do.</summary>
    private static Node Balance(Node? left, Node top, Node? right)
    {
        if (left is not null && left.Height > HeightOf(right) + 1)
        {
            return left.Right is { } inner && inner.Height > HeightOf(left.Left)
                ? Join(Join(left.Left, left, inner.Left), inner, Join(inner.Right, top, right))
                : Join(left.Left, left, Join(left.Right, top, right));
        }

        if (right is not null && right.Height > HeightOf(left) + 1)
        {
            return right.Left is { } inner && inner.Height > HeightOf(right.Right)
                ? Join(Join(left, top, inner.Left), inner, Join(inner.Right, right, right.Right))
                : Join(Join(left, top, right.Left), right, right.Right);
        }

        return Join(left, top, right);
    }

    private static Node Join(Node? left, Node top, Node? right)
    {
        (top.Left, top.Right, top.Height) = (left, right, 1 + Math.Max(HeightOf(left), HeightOf(right)));
        top.FarthestEnd = Farther(Farther(top.End, left), right);
        return top;
    }

    private static byte[]? Farther(byte[]? end, Node? side) =>
        side is not null && end is not null && IsBefore(end, side.FarthestEnd) ? side.FarthestEnd : end;

    private static int HeightOf(Node? node) => node?.Height ?? 0;

    private static bool IsBefore(ReadOnlySpan<byte> key, byte[]? end) => end is null || key.SequenceCompareTo(end) < 0;

    private static int Compare(Node one, Node other) =>
        one.First.Span.SequenceCompareTo(other.First.Span) is not 0 and var order ? order : one.End.AsSpan().SequenceCompareTo(other.End);

    private sealed class Node(KeyRange keys)
    {
        public ReadOnlyMemory<byte> First { get; } = keys.Key;

        /// <summary>The first key behind the range; null if it has no end.</summary>
        public byte[]? End { get; } = keys.IsOpen ? null : keys.IsOneKey ? [.. keys.Key.Span, 0] : keys.End.ToArray();

        public HashSet<T> Items => field ??= [];

        public Node? Left { get; set; }

        public Node? Right { get; set; }

        public int Height { get; set; }

        public byte[]? FarthestEnd { get; set; }
    }
}
