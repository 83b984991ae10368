namespace Netcd.Mvcc.Keys;

/// <summary>A node of the index. It covers the keys from its lower bound up to that of the next node.</summary>
internal abstract class KeyIndexNode(byte[] low)
{
    /// <summary>The node's lower bound. The first node also holds the keys below its bound.</summary>
    public byte[] Low => low;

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
