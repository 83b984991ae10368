namespace Netcd.Store.V2.Tree;

/// <summary>Edits the tree by path copying: copies the directories from the root to the change and shares everything else.</summary>
internal static class TreeEdit
{
    /// <summary>
    /// Returns the tree with <paramref name="node"/> at <paramref name="path"/>. Missing parents are created as permanent directories
    /// with the given index. No ancestor may be a file.
    /// </summary>
    public static DirectoryNode Put(DirectoryNode root, KeyPath path, Node node, Node? replaced, ulong index)
    {
        Node changed = node;
        var parents = ParentsOf(path, root, newIndex: index, out var existing);
        var addedBytes = node.Bytes - (replaced?.Bytes ?? 0);
        var addedFiles = node.Files - (replaced?.Files ?? 0);
        for (var i = parents.Length - 1; i >= 0; i--)
        {
            changed = parents[i].With(parents[i].Children.With(changed), addedBytes, addedFiles);
            addedBytes = i < existing ? addedBytes : changed.Bytes;
        }

        return (DirectoryNode)changed;
    }

    /// <summary>Returns the tree without the node at <paramref name="path"/>, which must exist and must not be the root.</summary>
    public static DirectoryNode Remove(DirectoryNode root, KeyPath path, Node node)
    {
        var parents = ParentsOf(path, root, newIndex: 0, out _);
        var changed = parents[^1].With(parents[^1].Children.Without(path.Name), -node.Bytes, -node.Files);
        for (var i = parents.Length - 2; i >= 0; i--)
        {
            changed = parents[i].With(parents[i].Children.With(changed), -node.Bytes, -node.Files);
        }

        return changed;
    }

    private static DirectoryNode[] ParentsOf(KeyPath path, DirectoryNode root, ulong newIndex, out int existing)
    {
        var parents = new DirectoryNode[path.Depth];
        (parents[0], existing) = (root, 1);
        var rest = path.Span[1..];
        for (var i = 1; i < parents.Length; i++)
        {
            var name = rest[..rest.IndexOf((byte)'/')];
            rest = rest[(name.Length + 1)..];
            var found = (DirectoryNode?)parents[i - 1].Children.Find(name);
            existing += found is null ? 0 : 1;
            parents[i] = found ?? new DirectoryNode(
                name.ToArray(), NodeMap.Empty, parents[i - 1].TextBytes + 1 + NodeSize.OfText(name), expirationNs: 0, newIndex, newIndex);
        }

        return parents;
    }
}
