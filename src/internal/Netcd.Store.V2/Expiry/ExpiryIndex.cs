using Netcd.Store.V2.Tree;

namespace Netcd.Store.V2.Expiry;

/// <summary>
/// All nodes that have a TTL, ordered by expiration time. Contains a node exactly as long as the tree holds it with that expiration.
/// Driver thread only.
/// </summary>
internal sealed class ExpiryIndex
{
    private const int OverheadBytes = 80;

    private readonly SortedSet<ExpiringKey> _keys;
    private long _bytes;

    public ExpiryIndex(IEnumerable<ExpiringKey> keys)
    {
        _keys = new SortedSet<ExpiringKey>(keys);
        _bytes = _keys.Sum(BytesOf);
    }

    /// <summary>The approximate memory of the index, which holds each key's whole path. Any thread.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>The next key to expire; null if no key has a TTL.</summary>
    public ExpiringKey? First => _keys.Count == 0 ? null : _keys.Min;

    /// <summary>Updates the expiration time of the node at <paramref name="key"/> (0 = never).</summary>
    public void Update(KeyPath key, long fromNs, long toNs)
    {
        if (fromNs == toNs)
        {
            return;
        }

        if (fromNs != 0)
        {
            Remove(new ExpiringKey(fromNs, key));
        }

        if (toNs != 0 && new ExpiringKey(toNs, key) is var added && _keys.Add(added))
        {
            Volatile.Write(ref _bytes, _bytes + BytesOf(added));
        }
    }

    /// <summary>Removes a deleted node and its descendants from the index.</summary>
    public void RemoveSubtree(KeyPath key, Node node)
    {
        Update(key, node.ExpirationNs, toNs: 0);
        if (_keys.Count == 0 || node is not DirectoryNode { Children.Count: > 0 })
        {
            return;
        }

        var walk = new TreeWalk(key, node);
        while (walk.Next())
        {
            if (walk.Node.ExpirationNs != 0 && !walk.Leaving)
            {
                Remove(new ExpiringKey(walk.Node.ExpirationNs, KeyPath.FromNormalized(walk.Path)));
            }
        }
    }

    /// <summary>
    /// Returns the latest time up to <paramref name="nowNs"/> by which at most <paramref name="keysMax"/> keys expire. The limit is
    /// exceeded only by keys that expire in the same nanosecond.
    /// </summary>
    public long GetExpiryCutoff(long nowNs, int keysMax)
    {
        var count = 0;
        foreach (var key in _keys)
        {
            if (key.ExpirationNs > nowNs)
            {
                break;
            }

            if (++count == keysMax)
            {
                return key.ExpirationNs;
            }
        }

        return nowNs;
    }

    private static long BytesOf(ExpiringKey key) => OverheadBytes + key.Key.Span.Length;

    private void Remove(ExpiringKey key)
    {
        if (_keys.Remove(key))
        {
            Volatile.Write(ref _bytes, _bytes - BytesOf(key));
        }
    }
}
