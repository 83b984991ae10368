namespace Netcd.Ctl.Tools.Subtrees;

/// <summary>How the paths of v2 keys relate to each other.</summary>
internal static class V2Paths
{
    public static string WithSlash(string path) => path.EndsWith('/') ? path : $"{path}/";

    public static bool IsBelow(string path, string directory) => path.StartsWith(WithSlash(directory), StringComparison.Ordinal);

    /// <summary>Returns the directories that contain a path, innermost first and without the root.</summary>
    public static IEnumerable<string> ParentsOf(string path)
    {
        for (var end = path.LastIndexOf('/'); end > 0; end = path.LastIndexOf('/', end - 1))
        {
            yield return path[..end];
        }
    }

    /// <summary>Returns whether a listing of <paramref name="root"/> would show the path.</summary>
    public static bool IsListedBy(string root, string path) =>
        path == root || (IsBelow(path, root) && !path.AsSpan(WithSlash(root).Length - 1).Contains("/_", StringComparison.Ordinal));
}
