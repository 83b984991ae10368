namespace Netcd.Raft.Progress;

/// <summary>
/// The sliding window of appends in flight to one follower, each stored as the index of its last entry, in ascending order.
/// </summary>
internal sealed class Inflights(int countMax)
{
    private readonly Queue<ulong> _lastIndexes = [];

    public int Count => _lastIndexes.Count;

    public bool IsFull => _lastIndexes.Count >= countMax;

    public void Add(ulong lastIndex) => _lastIndexes.Enqueue(lastIndex);

    /// <summary>Frees the appends that an acknowledgement of <paramref name="index"/> covers.</summary>
    public void FreeTo(ulong index)
    {
        while (_lastIndexes.TryPeek(out var first) && first <= index)
        {
            _lastIndexes.Dequeue();
        }
    }

    /// <summary>Frees the oldest slot, allowing one more append.</summary>
    public void FreeFirst() => _lastIndexes.TryDequeue(out _);

    public void Clear() => _lastIndexes.Clear();
}
