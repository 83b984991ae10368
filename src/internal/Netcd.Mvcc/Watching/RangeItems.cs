using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.Watching;

/// <summary>The items of one key range: a node of an <see cref="IntervalTree{T}"/>. Small, because most ranges have one item.</summary>
public sealed class RangeItems<T>
    where T : class
{
    private const int HeightBits = 8;
    private const long ChangedAtMax = long.MaxValue >> HeightBits;

    private long _changedAtAndHeight; // With a field for each, 5 % fewer watches fit into a member.
    private object? _items; // One item, or a set of them.

    internal RangeItems(KeyRange keys) => Range = new(keys);

    public KeyRange Keys => Range.Keys;

    internal CompactKeyRange Range { get; }

    /// <summary>The last revision that was published to the range. One that does not fit reads as the highest of all.</summary>
    internal long ChangedAt
    {
        get => _changedAtAndHeight >> HeightBits == ChangedAtMax ? long.MaxValue : _changedAtAndHeight >> HeightBits;
        set => _changedAtAndHeight = (Math.Min(value, ChangedAtMax) << HeightBits) + Height;
    }

    internal bool IsEmpty => _items is null;

    internal RangeItems<T>? Left { get; set; }

    internal RangeItems<T>? Right { get; set; }

    internal int Height
    {
        get => (int)(_changedAtAndHeight & byte.MaxValue);
        set => _changedAtAndHeight += value - Height;
    }

    /// <summary>The node of its subtree whose range ends last. Set when it joins a tree.</summary>
    internal RangeItems<T> MaxEnd { get; set; } = null!;

    public Enumerator GetEnumerator() => _items is HashSet<T> set ? new(first: null, set) : new((T?)_items, others: null);

    internal void Add(T item)
    {
        if (_items is HashSet<T> set)
        {
            set.Add(item);
        }
        else
        {
            _items = _items is T other ? new HashSet<T> { other, item } : item;
        }
    }

    internal void Remove(T item)
    {
        if (_items is HashSet<T> set ? set.Remove(item) && set.Count == 0 : item.Equals(_items))
        {
            _items = null;
        }
    }

    public struct Enumerator
    {
        private readonly bool _hasOthers;
        private T? _first;
        private HashSet<T>.Enumerator _others;

        internal Enumerator(T? first, HashSet<T>? others)
        {
            _first = first;
            _hasOthers = others is not null;
            _others = others?.GetEnumerator() ?? default;
        }

        public T Current { get; private set; } = null!; // Set by MoveNext.

        public bool MoveNext()
        {
            if ((_first ?? (_hasOthers && _others.MoveNext() ? _others.Current : null)) is not { } next)
            {
                return false;
            }

            _first = null;
            Current = next;
            return true;
        }
    }
}
