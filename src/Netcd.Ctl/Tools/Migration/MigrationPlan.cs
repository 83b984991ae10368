using Google.Protobuf;
using Netcd.Ctl.CommandLine;

namespace Netcd.Ctl.Tools.Migration;

/// <summary>Maps the keys of a v2 directory to those of a v3 prefix.</summary>
/// <param name="Top">The v2 directory.</param>
/// <param name="Prefix">The v3 prefix. It ends with a slash.</param>
/// <param name="Hidden">The hidden keys and directories in <paramref name="Top"/> that are migrated too.</param>
/// <param name="StateKey">The v3 key that records the migration.</param>
internal sealed record MigrationPlan(string Top, string Prefix, IReadOnlyList<string> Hidden, string StateKey)
{
    /// <summary>The paths to list and to watch. A listing or watch of a directory omits what is hidden in it.</summary>
    public IEnumerable<string> Roots => Hidden.Prepend(Top);

    public static string DefaultStateKey(string prefix) => $"netcdctl/migrate:{prefix}";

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

    public ByteString TargetOf(string path) => ByteString.CopyFromUtf8(Prefix + path[WithSlash(Top).Length..]);

    /// <summary>Returns a v3 key without the prefix.</summary>
    public string RelativeOf(ByteString key) => ArgumentBytes.Decode(key.Span)[Prefix.Length..];

    /// <summary>Returns whether a v3 key mirrors a path that is listed. Others may be hidden keys that an earlier run carried.</summary>
    public bool Covers(ByteString key) => Roots.Any(root => IsListedBy(root, WithSlash(Top) + RelativeOf(key)));
}
