namespace Netcd.Mvcc.Keys;

/// <summary>A node of the index. It covers the keys from its lower bound up to that of the next node.</summary>
internal abstract class KeyIndexNode(byte[] low)
{
    private int _liveKeys;
    private long _liveKeysSince;

    /// <summary>The node's lower bound. The first node also holds the keys below its bound.</summary>
    public byte[] Low => low;

    /// <summary>The number of keys in the node, including deleted keys that are not compacted yet. Any thread.</summary>
    public abstract int Count { get; }

    /// <summary>The number of keys whose newest record is not a tombstone. Driver thread only.</summary>
    public int LiveKeys => _liveKeys;

    /// <summary>No key of the node was created or deleted after this revision. Driver thread only.</summary>
    public long LiveKeysSince => _liveKeysSince;

    /// <summary>Returns the number of keys that exist at a revision, or null if it has changed since. Any thread.</summary>
    public int? LiveKeysAt(long revision)
    {
        var count = Volatile.Read(ref _liveKeys); // Read first and written last, so a newer count comes with its revision.
        return Volatile.Read(ref _liveKeysSince) <= revision ? count : null;
    }

    /// <summary>Counts keys that a revision creates, or deletes if <paramref name="count"/> is negative.</summary>
    public void AddLiveKeys(int count, long revision)
    {
        Volatile.Write(ref _liveKeysSince, Math.Max(_liveKeysSince, revision));
        Volatile.Write(ref _liveKeys, _liveKeys + count);
    }

    /// <summary>Returns the index of the node that covers a key.</summary>
    public static int Find(ReadOnlySpan<KeyIndexNode> nodes, ReadOnlySpan<byte> key)
    {
        var (at, end) = (0, nodes.Length);
        while (end - at > 1)
        {
            var middle = (at + end) / 2;
            if (key.SequenceCompareTo(nodes[middle].Low) < 0)
            {
                end = middle;
            }
            else
            {
                at = middle;
            }
        }

        return at;
    }
}
