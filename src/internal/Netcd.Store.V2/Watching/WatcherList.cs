using Netcd.Store.V2.Events;

namespace Netcd.Store.V2.Watching;

/// <summary>A watched path and its active watchers, in registration order. Guarded by the hub's lock.</summary>
internal sealed class WatcherList(KeyPath path)
{
    private V2Watcher? _first;
    private V2Watcher? _last;
    private EventLink? _recursiveChain;
    private EventLink? _keyChain;

    public KeyPath Path { get; } = path;

    public bool IsEmpty => _first is null;

    public void Add(V2Watcher watcher)
    {
        watcher.Owner = this;
        watcher.Previous = _last;
        if (_last is null)
        {
            _first = watcher;
        }
        else
        {
            _last.Next = watcher;
        }

        _last = watcher;
    }

    public void Remove(V2Watcher watcher)
    {
        if (watcher.Previous is null)
        {
            _first = watcher.Next;
        }
        else
        {
            watcher.Previous.Next = watcher.Next;
        }

        if (watcher.Next is null)
        {
            _last = watcher.Previous;
        }
        else
        {
            watcher.Next.Previous = watcher.Previous;
        }

        (watcher.Owner, watcher.Previous, watcher.Next) = (null, null, null);
    }

    /// <summary>Closes the watchers that have lost events or are about to, and returns their number.</summary>
    public int Close(Func<V2Watcher, bool> isLost)
    {
        var closed = 0;
        for (var watcher = _first; watcher is not null;)
        {
            var next = watcher.Next;
            if (isLost(watcher))
            {
                Remove(watcher);
                watcher.Close(overflowed: true);
                closed++;
            }

            watcher = next;
        }

        return closed;
    }

    /// <summary>Notifies the matching watchers, removes those that are finished, and returns the number removed.</summary>
    /// <param name="storeEvent">The event.</param>
    /// <param name="recursiveOnly">The event is for a descendant, so only recursive watchers match.</param>
    /// <param name="queuedMax">The number of unread events at which a watcher overflows.</param>
    public int Notify(StoreEvent storeEvent, bool recursiveOnly, int queuedMax)
    {
        var recursiveLink = EventLink.Append(ref _recursiveChain, storeEvent);
        var keyLink = recursiveOnly ? null : EventLink.Append(ref _keyChain, storeEvent);
        var dropped = 0;
        for (var watcher = _first; watcher is not null;)
        {
            var next = watcher.Next;
            var link = watcher.Request.Recursive ? recursiveLink : keyLink;
            if (link is not null && storeEvent.Index >= watcher.Request.SinceIndex && !watcher.Offer(link, queuedMax))
            {
                Remove(watcher);
                dropped++;
            }

            watcher = next;
        }

        return dropped;
    }
}
