using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.Watching;

/// <summary>An interval tree that finds the items whose ranges contain a key. Not thread-safe.</summary>
/// <remarks>An AVL tree of ranges ordered by start key. Each node stores the maximum end in its subtree.</remarks>
public sealed class IntervalTree<T>
    where T : class
{
    private RangeItems<T>? _root;

    public bool IsEmpty => _root is null;

    internal int Height => HeightOf(_root);

    /// <returns>Whether this is the range's first item.</returns>
    public bool Add(KeyRange keys, T item)
    {
        if (Search(keys) is { } found)
        {
            found.Add(item);
            return false;
        }

        var added = new RangeItems<T>(keys);
        added.Add(item);
        _root = Insert(_root, added);
        return true;
    }

    /// <returns>Whether this was the range's last item.</returns>
    public bool Remove(KeyRange keys, T item)
    {
        var node = Search(keys);
        node?.Remove(item);
        if (_root is null || node is not { IsEmpty: true })
        {
            return false;
        }

        _root = Delete(_root, node);
        return true;
    }

    /// <summary>Adds each range that contains the key to <paramref name="found"/>. A range always yields the same instance.</summary>
    public void Find(ReadOnlySpan<byte> key, ICollection<RangeItems<T>> found) => Find(_root, key, key, found);

    /// <summary>Does the same for all keys from <paramref name="lowest"/> to <paramref name="highest"/>, inclusive.</summary>
    public void Find(ReadOnlySpan<byte> lowest, ReadOnlySpan<byte> highest, ICollection<RangeItems<T>> found) =>
        Find(_root, lowest, highest, found);

    private static void Find(RangeItems<T>? node, ReadOnlySpan<byte> lowest, ReadOnlySpan<byte> highest, ICollection<RangeItems<T>> found)
    {
        for (; node is not null && node.MaxEnd.Range.Reaches(lowest); node = node.Right)
        {
            Find(node.Left, lowest, highest, found);
            if (highest.SequenceCompareTo(node.Keys.Key.Span) < 0)
            {
                return;
            }

            if (node.Range.Reaches(lowest))
            {
                found.Add(node);
            }
        }
    }

    /// <summary>Returns the items of exactly this range, or null.</summary>
    public RangeItems<T>? Search(KeyRange keys)
    {
        var node = _root;
        var key = keys.Key.Span;
        var end = keys.End.Span;
        while (node?.Range.CompareTo(key, end) is { } order and not 0)
        {
            node = order > 0 ? node.Left : node.Right;
        }

        return node;
    }

    private static RangeItems<T> Insert(RangeItems<T>? root, RangeItems<T> added) =>
        root is null ? Join(left: null, added, right: null)
        : added.Range.CompareTo(root.Range) < 0 ? Balance(Insert(root.Left, added), root, root.Right)
        : Balance(root.Left, root, Insert(root.Right, added));

    private static RangeItems<T>? Delete(RangeItems<T> root, RangeItems<T> removed)
    {
        if (root != removed)
        {
            // The node is in the tree, so the subtree that leads to it is not null.
            return removed.Range.CompareTo(root.Range) < 0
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
    private static RangeItems<T> Balance(RangeItems<T>? left, RangeItems<T> root, RangeItems<T>? right)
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

    private static RangeItems<T> Join(RangeItems<T>? left, RangeItems<T> root, RangeItems<T>? right)
    {
        (root.Left, root.Right, root.Height) = (left, right, 1 + Math.Max(HeightOf(left), HeightOf(right)));
        root.MaxEnd = MaxEndOf(MaxEndOf(root, left), right);
        return root;
    }

    private static RangeItems<T> MaxEndOf(RangeItems<T> node, RangeItems<T>? subtree) =>
        subtree is null || node.Range.EndsLaterThan(subtree.MaxEnd.Range) ? node : subtree.MaxEnd;

    private static int HeightOf(RangeItems<T>? node) => node?.Height ?? 0;
}
