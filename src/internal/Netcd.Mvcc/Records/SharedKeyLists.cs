namespace Netcd.Mvcc.Records;

/// <summary>Lets long results with the same records share one list, while they wait for their clients. Thread-safe.</summary>
/// <remarks>It keeps no list alive. Two lists in one slot only miss the chance to be shared.</remarks>
internal sealed class SharedKeyLists
{
    /// <summary>A shorter list takes less memory than its stream.</summary>
    public const int KeysMin = 512;

    private const int SlotCount = 61;

    private readonly WeakReference<List<KeyRecord>>?[] _slots = new WeakReference<List<KeyRecord>>[SlotCount];

    /// <summary>Returns an earlier list with the same records, or else null. Nobody may change either list afterwards.</summary>
    public List<KeyRecord>? FindOrAdd(List<KeyRecord> keys)
    {
        ref var slot = ref _slots[(ulong)(keys[0].Main + keys.Count) % SlotCount];
        var weak = Volatile.Read(ref slot) ?? (slot = new(keys));
        if (weak.TryGetTarget(out var earlier) && earlier != keys && AreSame(earlier, keys))
        {
            return earlier;
        }

        weak.SetTarget(keys);
        return null;
    }

    private static bool AreSame(List<KeyRecord> one, List<KeyRecord> other)
    {
        var same = 0;
        while (one.Count == other.Count && same < one.Count && one[same].IsSameAs(other[same]))
        {
            same++;
        }

        return same == one.Count;
    }
}
