namespace Netcd.Store.V2.Tree;

/// <summary>An immutable tree node. It stores only its own name; its path follows from its position in the tree.</summary>
internal abstract class Node(byte[] name, long expirationNs, ulong createdIndex, ulong modifiedIndex)
{
    /// <summary>The memory of a node besides its name and value: three objects, and a slot in its parent.</summary>
    public const int OverheadBytes = 128;

    public byte[] Name { get; } = name;

    /// <summary>The approximate memory of this node and its descendants.</summary>
    public abstract long Bytes { get; }

    /// <summary>Nanoseconds since the Unix epoch; 0 for a permanent node.</summary>
    public long ExpirationNs { get; } = expirationNs;

    public ulong CreatedIndex { get; } = createdIndex;

    public ulong ModifiedIndex { get; } = modifiedIndex;

    /// <summary>Whether listings of the parent omit this node.</summary>
    public bool IsHidden => Name is [(byte)'_', ..];
}

/// <summary>A key with a value.</summary>
internal sealed class FileNode(byte[] name, byte[] value, long expirationNs, ulong createdIndex, ulong modifiedIndex)
    : Node(name, expirationNs, createdIndex, modifiedIndex)
{
    public byte[] Value { get; } = value;

    public override long Bytes => OverheadBytes + Name.Length + Value.Length;
}

/// <summary>A key with children.</summary>
internal sealed class DirectoryNode(
    byte[] name, NodeMap children, long expirationNs, ulong createdIndex, ulong modifiedIndex, long? bytes = null)
    : Node(name, expirationNs, createdIndex, modifiedIndex)
{
    public NodeMap Children { get; } = children;

    public override long Bytes { get; } = bytes ?? (OverheadBytes + name.Length + BytesOf(children));

    /// <summary>Returns a copy with other children. The indexes are unchanged, because they describe only the directory itself.</summary>
    public DirectoryNode With(NodeMap children, long addedBytes) =>
        new(Name, children, ExpirationNs, CreatedIndex, ModifiedIndex, Bytes + addedBytes);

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
