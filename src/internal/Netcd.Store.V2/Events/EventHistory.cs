namespace Netcd.Store.V2.Events;

/// <summary>
/// The store's most recent events, in a ring buffer with the layout of etcd's snapshots. Not thread-safe: the owner synchronizes
/// access.
/// </summary>
/// <remarks>
/// Unlike etcd's history, it also has a byte limit, because a few large values that are rewritten repeatedly would exhaust memory.
/// </remarks>
internal sealed class EventHistory
{
    /// <summary>How many events etcd keeps.</summary>
    public const int DefaultCapacity = 1000;

    /// <summary>
    /// The limit on key and value bytes in all events. A value counts both in the event that wrote it and in the one that replaced it,
    /// although they share it until the next restart. Values of up to 60 KB never reach the limit.
    /// </summary>
    public const long BytesMax = 128_000_000;

    private readonly StoreEvent?[] _events;
    private long _bytes;
    private long _textBytes;

    public EventHistory()
        : this(new StoreEvent?[DefaultCapacity], front: 0, back: 0, count: 0)
    {
    }

    /// <summary>Takes ownership of <paramref name="events"/>, which holds <paramref name="count"/> events starting at the front.</summary>
    public EventHistory(StoreEvent?[] events, int front, int back, int count)
    {
        _events = events;
        Front = front;
        Back = back;
        Count = count;
        for (var i = 0; i < count; i++)
        {
            _bytes += At(i).Bytes;
            _textBytes += At(i).TextBytes;
        }
    }

    public int Capacity => _events.Length;

    public int Count { get; private set; }

    /// <summary>The slot of the oldest event.</summary>
    public int Front { get; private set; }

    /// <summary>The slot for the next event.</summary>
    public int Back { get; private set; }

    /// <summary>Index of the oldest event; 0 when there is none.</summary>
    public ulong StartIndex => Count == 0 ? 0 : At(0).Index;

    /// <summary>Index of the newest event; 0 when there is none.</summary>
    public ulong LastIndex => Count == 0 ? 0 : At(Count - 1).Index;

    /// <summary>The raw slots of the ring buffer. Empty slots are null.</summary>
    public ReadOnlySpan<StoreEvent?> Slots => _events;

    /// <summary>Evicts and returns the oldest event if the next one does not fit yet. Returns null once it fits.</summary>
    public StoreEvent? EvictFor(StoreEvent next, long textBytesMax = long.MaxValue)
    {
        if (Count == 0 || (Count < Capacity && _bytes + next.Bytes <= BytesMax && _textBytes + next.TextBytes <= textBytesMax))
        {
            return null;
        }

        var oldest = At(0);
        _events[Front] = null;
        Front = (Front + 1) % Capacity;
        Count--;
        _bytes -= oldest.Bytes;
        _textBytes -= oldest.TextBytes;
        return oldest;
    }

    /// <summary>Appends an event. The caller must have made room for it.</summary>
    public void Add(StoreEvent added)
    {
        _events[Back] = added;
        Back = (Back + 1) % Capacity;
        Count++;
        _bytes += added.Bytes;
        _textBytes += added.TextBytes;
    }

    /// <summary>The recorded events after <paramref name="index"/>, in order.</summary>
    public IEnumerable<StoreEvent> After(ulong index)
    {
        var first = Count;
        while (first > 0 && At(first - 1).Index > index)
        {
            first--;
        }

        for (var i = first; i < Count; i++)
        {
            yield return At(i);
        }
    }

    public EventHistory Copy() => new([.. _events], Front, Back, Count);

    // As in etcd, and unlike live watchers, the history shows hidden keys to a recursive watch. It also reports a directory's removal
    // to every watch whose key starts with the directory's key: removing /a matches /ab too.
    public static bool IsMatch(StoreEvent recorded, KeyPath path, bool recursive)
    {
        if (recorded.Refresh)
        {
            return false;
        }

        var key = recorded.Node.Key;
        if (key == path || (recursive && key.IsWithin(path)))
        {
            return true;
        }

        return recorded is { Action: StoreAction.Delete or StoreAction.Expire, PrevNode: { Directory: true } removed }
            && path.Span.StartsWith(removed.Key.Span);
    }

    // The constructor's caller guarantees that the slots from the front on are filled.
    private StoreEvent At(int offset) => _events[(Front + offset) % Capacity]!;
}
