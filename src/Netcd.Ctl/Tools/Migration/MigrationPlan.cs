using Google.Protobuf;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Subtrees;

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

    public ByteString TargetOf(string path) => ByteString.CopyFromUtf8(Prefix + path[V2Paths.WithSlash(Top).Length..]);

    /// <summary>Returns a v3 key without the prefix.</summary>
    public string RelativeOf(ByteString key) => ArgumentBytes.Decode(key.Span)[Prefix.Length..];

    /// <summary>Returns whether a v3 key mirrors a path that is listed. Others may be hidden keys that an earlier run carried.</summary>
    public bool Covers(ByteString key) => Roots.Any(root => V2Paths.IsListedBy(root, V2Paths.WithSlash(Top) + RelativeOf(key)));
}
