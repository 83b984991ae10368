namespace Netcd.Store.V2.Events;

/// <summary>
/// Keeps events evicted from <see cref="EventHistory"/>, for watches that start at an old index. In memory only, because snapshots hold
/// the same events as etcd's. Not thread-safe: the owner synchronizes access.
/// </summary>
internal sealed class ExtendedEventHistory
{
    private StoreEvent?[] _ring = [];
    private int _front;
    private int _count;
    private long _bytes;

    /// <summary>The maximum number of events kept. The default is 0, as in etcd.</summary>
    public int CountMax { get; set; }

    /// <summary>The index of the oldest event; null if there is none.</summary>
    public ulong? StartIndex => _count == 0 ? null : At(0).Index;

    /// <summary>The index of the newest event; 0 if there is none.</summary>
    public ulong LastIndex => _count == 0 ? 0 : At(_count - 1).Index;

    /// <summary>The same byte budget per event as the main history.</summary>
    private long BytesMax => CountMax * (EventHistory.BytesMax / EventHistory.DefaultCapacity);

    public void Add(StoreEvent evicted)
    {
        while (_count > 0 && (_count == CountMax || _bytes + evicted.Bytes > BytesMax))
        {
            _bytes -= At(0).Bytes;
            _ring[_front] = null;
            _front = (_front + 1) % _ring.Length;
            _count--;
        }

        if (CountMax > 0 && evicted.Bytes <= BytesMax)
        {
            GrowIfFull();
            _ring[(_front + _count++) % _ring.Length] = evicted;
            _bytes += evicted.Bytes;
        }
    }

    /// <summary>Returns the present events from an index on, oldest first.</summary>
    /// <remarks>The result may be enumerated without synchronization. It is right if none of its events has been evicted by then.</remarks>
    public IEnumerable<StoreEvent> From(ulong index)
    {
        var (low, high) = (0, _count);
        while (low < high)
        {
            var middle = low + ((high - low) / 2);
            (low, high) = At(middle).Index < index ? (middle + 1, high) : (low, middle);
        }

        return low == _count ? [] : Read(_ring, _front + low, _count - low);
    }

    /// <summary>Call when the next event will not directly follow the last one.</summary>
    public void Clear()
    {
        _ring = []; // Readers keep the old one.
        (_front, _count, _bytes) = (0, 0, 0);
    }

    private static IEnumerable<StoreEvent> Read(StoreEvent?[] ring, long start, int count)
    {
        for (var i = 0; i < count && ring[(start + i) % ring.Length] is { } recorded; i++)
        {
            yield return recorded;
        }
    }

    private void GrowIfFull()
    {
        if (_count == _ring.Length)
        {
            var larger = new StoreEvent?[Math.Min(Math.Max(2L * _count, EventHistory.DefaultCapacity), CountMax)];
            _ring.AsSpan(_front).CopyTo(larger);
            _ring.AsSpan(0, _front).CopyTo(larger.AsSpan(_count - _front));
            (_ring, _front) = (larger, 0);
        }
    }

    private StoreEvent At(int offset) => _ring[(_front + offset) % _ring.Length]!; // The slots from the front on are filled.
}
