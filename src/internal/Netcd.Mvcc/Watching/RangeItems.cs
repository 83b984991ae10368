using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.Watching;

/// <summary>The items of one key range: a node of an <see cref="IntervalTree{T}"/>. Small, because most ranges have one item.</summary>
public sealed class RangeItems<T>
    where T : class
{
    private T? _first;
    private HashSet<T>? _others;

    internal RangeItems(KeyRange keys) => Keys = keys;

    public KeyRange Keys { get; }

    internal bool IsEmpty => _first is null && _others is null;

    internal RangeItems<T>? Left { get; set; }

    internal RangeItems<T>? Right { get; set; }

    internal int Height { get; set; }

    /// <summary>The node of its subtree whose range ends last. Set when it joins a tree.</summary>
    internal RangeItems<T> MaxEnd { get; set; } = null!;

    public Enumerator GetEnumerator() => new(_first, _others);

    internal void Add(T item)
    {
        if (IsEmpty)
        {
            _first = item;
        }
        else if (!item.Equals(_first))
        {
            (_others ??= []).Add(item);
        }
    }

    internal void Remove(T item)
    {
        if (item.Equals(_first))
        {
            _first = null;
        }
        else if (_others is not null && _others.Remove(item) && _others.Count == 0)
        {
            _others = null;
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
