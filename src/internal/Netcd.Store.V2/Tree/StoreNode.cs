namespace Netcd.Store.V2.Tree;

/// <summary>A node and its subtree as of the time of the read. Immutable, so any thread may walk it.</summary>
public readonly struct StoreNode
{
    internal StoreNode(KeyPath path, Node node)
    {
        Path = path;
        Node = node;
    }

    public KeyPath Path { get; }

    public bool IsDirectory => Node is DirectoryNode;

    /// <summary>Null for a directory. Callers must not modify it.</summary>
    public byte[]? Value => (Node as FileNode)?.Value;

    /// <summary>Nanoseconds since the Unix epoch; 0 for a permanent node.</summary>
    public long ExpirationNs => Node.ExpirationNs;

    public ulong ModifiedIndex => Node.ModifiedIndex;

    public ulong CreatedIndex => Node.CreatedIndex;

    /// <summary>The number of children, including hidden ones.</summary>
    public int ChildCount => (Node as DirectoryNode)?.Children.Count ?? 0;

    /// <summary>The number of files in the subtree, including hidden ones.</summary>
    public long KeyCount => Node.Files;

    /// <summary>The <see cref="NodeSize"/> of a file, or of all that a directory contains.</summary>
    public long KeyBytes => IsDirectory ? Node.Bytes - NodeSize.OverheadBytes - Node.TextBytes : Node.Bytes;

    /// <summary>The children in byte order of their names, including hidden ones. Empty for a file.</summary>
    public IEnumerable<StoreNode> Children
    {
        get
        {
            var cursor = ((Node as DirectoryNode)?.Children ?? NodeMap.Empty).GetCursor();
            while (cursor.Next(out var child))
            {
                yield return new StoreNode(Path.Append(child.Name), child);
            }
        }
    }

    internal Node Node { get; }

    /// <summary>Whether both refer to the same version of the node and its subtree.</summary>
    public bool IsSameVersionAs(StoreNode other) => ReferenceEquals(Node, other.Node);

    /// <summary>Returns null if there is no such child.</summary>
    public StoreNode? Child(ReadOnlySpan<byte> name) =>
        (Node as DirectoryNode)?.Children.Find(name) is { } child ? new StoreNode(Path.Append(name), child) : null;
}
