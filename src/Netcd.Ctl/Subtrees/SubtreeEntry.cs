using Netcd.Client.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Subtrees;

/// <summary>A key in a subtree, or a directory that is empty or has a TTL.</summary>
/// <param name="Path">The path relative to the subtree's root; empty for the root itself.</param>
/// <param name="Value">The value; null for a directory.</param>
/// <param name="TimeToLive">The remaining TTL in seconds; null if it is permanent.</param>
internal sealed record SubtreeEntry(string Path, string? Value, long? TimeToLive)
{
    /// <summary>The character that the API returns in place of an invalid UTF-8 byte.</summary>
    public const char ReplacementChar = '\ufffd';

    public bool IsDirectory => Value is null;

    /// <summary>The name in a file. If that is not exact, <see cref="Fields"/> has the bytes.</summary>
    public string Name => RawText.Printable(Path);

    /// <summary>Whether a file can hold it as a plain string.</summary>
    public bool IsPlain => Value is not null && TimeToLive is null && !RawText.IsBinary(Path) && !RawText.IsBinary(Value);

    /// <summary>Returns the text fields of its object in a file. Only v3 entries have bytes that need base64.</summary>
    public IEnumerable<(string Field, string Text)> Fields()
    {
        if (RawText.IsBinary(Path))
        {
            yield return ("keyBase64", Convert.ToBase64String(ArgumentBytes.Encode(Path)));
        }

        if (Value is not null)
        {
            yield return RawText.IsBinary(Value) ? ("base64", Convert.ToBase64String(ArgumentBytes.Encode(Value))) : ("value", Value);
        }
    }

    /// <summary>Compares the values and whether both have a TTL. The remaining seconds are ignored.</summary>
    public bool IsSameAs(SubtreeEntry other) => Value == other.Value && TimeToLive is null == other.TimeToLive is null;

    /// <summary>Returns all entries under a node, sorted by path.</summary>
    public static IReadOnlyList<SubtreeEntry> Flatten(KeyNode top)
    {
        var entries = new List<SubtreeEntry>();
        var start = top.Key.TrimEnd('/').Length;
        var pending = new Stack<KeyNode>([top]);
        while (pending.TryPop(out var node))
        {
            var timeToLive = node.TimeToLive is { } left ? (long?)Math.Max(1, (long)left.TotalSeconds) : null;
            if (!node.IsDirectory || node.Nodes.Count == 0 || timeToLive is not null)
            {
                entries.Add(new SubtreeEntry(
                    node.Key.Length > start ? node.Key[start..].TrimStart('/') : "", node.IsDirectory ? null : node.Value ?? "",
                    timeToLive));
            }

            foreach (var child in node.Nodes)
            {
                pending.Push(child);
            }
        }

        entries.Sort((one, other) => string.CompareOrdinal(one.Path, other.Path));
        return entries;
    }
}
