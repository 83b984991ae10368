namespace Netcd.Store.V2.Tree;

/// <summary>An immutable tree node. It stores only its own name; its path follows from its position in the tree.</summary>
internal abstract class Node(byte[] name, long textBytes, long expirationNs, ulong createdIndex, ulong modifiedIndex)
{
    public byte[] Name { get; } = name;

    /// <summary>The <see cref="NodeSize.OfText"/> of its path and value.</summary>
    public long TextBytes { get; } = textBytes;

    /// <summary>The <see cref="NodeSize"/> of this node and its descendants.</summary>
    public abstract long Bytes { get; }

    /// <summary>Nanoseconds since the Unix epoch; 0 for a permanent node.</summary>
    public long ExpirationNs { get; } = expirationNs;

    public ulong CreatedIndex { get; } = createdIndex;

    public ulong ModifiedIndex { get; } = modifiedIndex;

    /// <summary>Whether listings of the parent omit this node.</summary>
    public bool IsHidden => Name is [(byte)'_', ..];
}

/// <summary>A key with a value.</summary>
internal sealed class FileNode(byte[] name, byte[] value, long textBytes, long expirationNs, ulong createdIndex, ulong modifiedIndex)
    : Node(name, textBytes, expirationNs, createdIndex, modifiedIndex)
{
    public byte[] Value { get; } = value;

    public override long Bytes => NodeSize.OverheadBytes + TextBytes;
}

/// <summary>A key with children.</summary>
internal sealed class DirectoryNode(
    byte[] name, NodeMap children, long textBytes, long expirationNs, ulong createdIndex, ulong modifiedIndex, long? bytes = null)
    : Node(name, textBytes, expirationNs, createdIndex, modifiedIndex)
{
    public NodeMap Children { get; } = children;

    public override long Bytes { get; } = bytes ?? (NodeSize.OverheadBytes + textBytes + BytesOf(children));

    /// <summary>Returns a copy with other children. The indexes are unchanged, because they describe only the directory itself.</summary>
    public DirectoryNode With(NodeMap children, long addedBytes) =>
        new(Name, children, TextBytes, ExpirationNs, CreatedIndex, ModifiedIndex, Bytes + addedBytes);

    private static long BytesOf(NodeMap children)
    {
        var (cursor, sum) = (children.GetCursor(), 0L);
        while (cursor.Next(out var child))
        {
            sum += child.Bytes;
        }

        return sum;
    }
}
