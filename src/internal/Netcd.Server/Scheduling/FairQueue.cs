using System.Diagnostics.CodeAnalysis;

namespace Netcd.Server.Scheduling;

/// <summary>A queue that serves its keys in equal shares of cost, and each key's items in order. Not thread-safe.</summary>
/// <remarks>
/// Self-clocked fair queuing: a key's first item is due at the virtual time plus its cost, and serving an item moves the virtual time
/// there. With equal costs that is round-robin. A key without items takes no memory. The bound on waiting: before the first
/// item of a key, each other key is served at most that item's cost, plus the item that it had queued first.
/// </remarks>
internal sealed class FairQueue<TKey, TItem>
    where TKey : notnull
{
    private readonly Dictionary<TKey, Queue<(TItem Item, long Cost)>> _itemsByKey = [];
    private readonly PriorityQueue<TKey, (long Due, long Sequence)> _keys = new();
    private long _virtualTime;
    private long _sequence;

    public int Count { get; private set; }

    public int CountOf(TKey key) => _itemsByKey.TryGetValue(key, out var items) ? items.Count : 0;

    public void Enqueue(TKey key, TItem item, long cost)
    {
        if (!_itemsByKey.TryGetValue(key, out var items))
        {
            _itemsByKey.Add(key, items = new());
            _keys.Enqueue(key, (_virtualTime + cost, _sequence++));
        }

        items.Enqueue((item, cost));
        Count++;
    }

    /// <summary>Removes items. Each remaining key keeps its turn, or repeated removals would starve a costly item.</summary>
    public void RemoveAll(Predicate<TItem> isRemoved)
    {
        var turns = _keys.UnorderedItems.ToArray();
        _keys.Clear();
        Count = 0;
        foreach (var (key, turn) in turns)
        {
            var kept = new Queue<(TItem Item, long Cost)>(_itemsByKey[key].Where(queued => !isRemoved(queued.Item)));
            Count += kept.Count;
            _itemsByKey.Remove(key);
            if (kept.Count > 0)
            {
                _itemsByKey.Add(key, kept);
                _keys.Enqueue(key, turn);
            }
        }
    }

    /// <summary>Returns the next item. The queue must not be empty.</summary>
    public TItem Peek() => _itemsByKey[_keys.Peek()].Peek().Item;

    public bool TryDequeue([MaybeNullWhen(false)] out TItem item)
    {
        if (!_keys.TryDequeue(out var key, out var turn))
        {
            item = default;
            return false;
        }

        var items = _itemsByKey[key];
        (item, _virtualTime) = (items.Dequeue().Item, turn.Due);
        Count--;
        if (items.TryPeek(out var next))
        {
            _keys.Enqueue(key, (_virtualTime + next.Cost, _sequence++));
        }
        else
        {
            _itemsByKey.Remove(key);
        }

        return true;
    }
}
