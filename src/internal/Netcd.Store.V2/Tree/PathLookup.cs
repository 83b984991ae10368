namespace Netcd.Store.V2.Tree;

/// <summary>The result of looking up a path: found, missing, or blocked by a file.</summary>
/// <param name="Node">The node at the path; null if there is none.</param>
/// <param name="ReachedBytes">
/// If not found: the length of the path up to and including the first missing segment or the blocking file.
/// </param>
/// <param name="BlockedByFile">If not found: whether an ancestor is a file.</param>
internal readonly record struct PathLookup(Node? Node, int ReachedBytes, bool BlockedByFile)
{
    public static PathLookup Find(ReadOnlySpan<byte> path, DirectoryNode root)
    {
        if (path.Length == 1)
        {
            return new PathLookup(root, path.Length, BlockedByFile: false);
        }

        Node node = root;
        for (var reached = 0; reached < path.Length;)
        {
            if (node is not DirectoryNode directory)
            {
                return new PathLookup(Node: null, reached, BlockedByFile: true);
            }

            var name = path[(reached + 1)..];
            var end = name.IndexOf((byte)'/');
            name = end < 0 ? name : name[..end];
            reached += 1 + name.Length;
            if (directory.Children.Find(name) is not { } child)
            {
                return new PathLookup(Node: null, reached, BlockedByFile: false);
            }

            node = child;
        }

        return new PathLookup(node, path.Length, BlockedByFile: false);
    }
}
