using System.Diagnostics.CodeAnalysis;

namespace Netcd.Server.Scheduling;

/// <summary>A queue that is fair among clients, and among the connections of each. Not thread-safe.</summary>
internal sealed class ClientQueue<TItem>
{
    private readonly FairQueue<object, object> _turns = new(); // One for each item. It names the client, which then chooses the item.
    private readonly Dictionary<object, FairQueue<int, TItem>> _itemsByClient = [];

    public int Count => _turns.Count;

    /// <summary>Returns the client with the most items, and their number. The queue must not be empty.</summary>
    public (object Client, int Count) FindLongest() =>
        _itemsByClient.Select(static pair => (pair.Key, pair.Value.Count)).MaxBy(static pair => pair.Count);

    public void Enqueue(object client, int connection, TItem item, long cost)
    {
        if (!_itemsByClient.TryGetValue(client, out var items))
        {
            _itemsByClient.Add(client, items = new());
        }

        items.Enqueue(connection, item, cost);
        _turns.Enqueue(client, client, cost);
    }

    /// <summary>Removes items. A client gives up its last turns for them.</summary>
    public void RemoveAll(Predicate<TItem> isRemoved)
    {
        var turnsLeft = new Dictionary<object, int>();
        foreach (var (client, items) in _itemsByClient)
        {
            items.RemoveAll(isRemoved);
            turnsLeft.Add(client, items.Count);
            if (items.Count == 0)
            {
                _itemsByClient.Remove(client);
            }
        }

        _turns.RemoveAll(client => --turnsLeft[client] < 0);
    }

    /// <summary>Returns the next item. The queue must not be empty.</summary>
    public TItem Peek() => _itemsByClient[_turns.Peek()].Peek();

    public bool TryDequeue([MaybeNullWhen(false)] out TItem item)
    {
        if (!_turns.TryDequeue(out var client))
        {
            item = default;
            return false;
        }

        var items = _itemsByClient[client];
        if (items.Count == 1)
        {
            _itemsByClient.Remove(client);
        }

        return items.TryDequeue(out item);
    }
}
