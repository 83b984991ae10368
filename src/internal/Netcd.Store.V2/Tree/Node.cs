namespace Netcd.Store.V2.Tree;

/// <summary>An immutable tree node. It stores only its own name; its path follows from its position in the tree.</summary>
internal abstract class Node(byte[] name, long textBytes, long expirationNs, ulong createdIndex, ulong modifiedIndex)
{
    public byte[] Name { get; } = name;

    /// <summary>The <see cref="NodeSize.OfText"/> of its path and value.</summary>
    public long TextBytes { get; } = textBytes;

    /// <summary>The <see cref="NodeSize"/> of this node and its descendants.</summary>
    public abstract long Bytes { get; }

    /// <summary>The number of files among this node and its descendants.</summary>
    public abstract long Files { get; }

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

    public override long Files => 1;
}

/// <summary>A key with children.</summary>
internal sealed class DirectoryNode(
    byte[] name, NodeMap children, long textBytes, long expirationNs, ulong createdIndex, ulong modifiedIndex,
    (long Bytes, long Files)? sums = null)
    : Node(name, textBytes, expirationNs, createdIndex, modifiedIndex)
{
    private readonly (long Bytes, long Files) _sums = sums ?? Sum(children, NodeSize.OverheadBytes + textBytes);

    public NodeMap Children { get; } = children;

    public override long Bytes => _sums.Bytes;

    public override long Files => _sums.Files;

    /// <summary>Returns a copy with other children. The indexes are unchanged, because they describe only the directory itself.</summary>
    public DirectoryNode With(NodeMap children, long addedBytes, long addedFiles) =>
        new(Name, children, TextBytes, ExpirationNs, CreatedIndex, ModifiedIndex, (Bytes + addedBytes, Files + addedFiles));

    private static (long Bytes, long Files) Sum(NodeMap children, long ownBytes)
    {
        var cursor = children.GetCursor();
        var sums = (Bytes: ownBytes, Files: 0L);
        while (cursor.Next(out var child))
        {
            sums = (sums.Bytes + child.Bytes, sums.Files + child.Files);
        }

        return sums;
    }
}
