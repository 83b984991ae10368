using Netcd.Store.V2.Tree;

namespace Netcd.Store.V2.Expiry;

/// <summary>
/// All nodes that have a TTL, ordered by expiration time. Contains a node exactly as long as the tree holds it with that expiration.
/// Driver thread only.
/// </summary>
internal sealed class ExpiryIndex
{
    private readonly SortedSet<ExpiringKey> _keys;

    public ExpiryIndex(IEnumerable<ExpiringKey> keys) => _keys = new SortedSet<ExpiringKey>(keys);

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
            _keys.Remove(new ExpiringKey(fromNs, key));
        }

        if (toNs != 0)
        {
            _keys.Add(new ExpiringKey(toNs, key));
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
                _keys.Remove(new ExpiringKey(walk.Node.ExpirationNs, KeyPath.FromNormalized(walk.Path)));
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
}
