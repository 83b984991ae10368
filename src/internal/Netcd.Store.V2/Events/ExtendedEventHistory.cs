namespace Netcd.Store.V2.Events;

/// <summary>
/// Keeps events evicted from <see cref="EventHistory"/>, for watches that start at an old index. In memory only, because snapshots hold
/// the same events as etcd's. Not thread-safe: the owner synchronizes access.
/// </summary>
internal sealed class ExtendedEventHistory
{
    private readonly Queue<StoreEvent> _events = [];
    private long _bytes;

    /// <summary>The maximum number of events kept. The default is 0, as in etcd.</summary>
    public int CountMax { get; set; }

    /// <summary>All events, oldest first.</summary>
    public IEnumerable<StoreEvent> All => _events;

    /// <summary>The index of the oldest event; null if there is none.</summary>
    public ulong? StartIndex => _events.TryPeek(out var oldest) ? oldest.Index : null;

    /// <summary>The same byte budget per event as the main history.</summary>
    private long BytesMax => CountMax * (EventHistory.BytesMax / EventHistory.DefaultCapacity);

    public void Add(StoreEvent evicted)
    {
        while (_events.TryPeek(out var oldest) && (_events.Count == CountMax || _bytes + evicted.Bytes > BytesMax))
        {
            _events.Dequeue();
            _bytes -= oldest.Bytes;
        }

        if (CountMax > 0 && evicted.Bytes <= BytesMax)
        {
            _events.Enqueue(evicted);
            _bytes += evicted.Bytes;
        }
    }

    /// <summary>Call when the next event will not directly follow the last one.</summary>
    public void Clear()
    {
        _events.Clear();
        _bytes = 0;
    }
}
