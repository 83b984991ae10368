using Netcd.Client.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Subtrees;

/// <summary>A key in a subtree, or a directory that is empty or has a TTL.</summary>
/// <param name="Path">The path relative to the subtree's root; empty for the root itself.</param>
/// <param name="Value">The value; null for a directory.</param>
/// <param name="TimeToLive">The remaining TTL in seconds; null if it is permanent.</param>
internal sealed record SubtreeEntry(string Path, string? Value, long? TimeToLive)
{
    public bool IsDirectory => Value is null;

    /// <summary>The API of the file's keys, which the entry of the directory itself names; null for any other entry.</summary>
    public EtcdApi? Api { get; init; }

    /// <summary>Whether it is in a file only to say which folder or API that is from.</summary>
    public bool IsOnlyNote { get; init; }

    /// <summary>Whether the v2 API has hidden bytes of its name or value.</summary>
    public bool IsUnreadable => InvalidUtf8.IsIn(Path) || InvalidUtf8.IsIn(Value);

    /// <summary>The name in a file. If that is not exact, <see cref="Fields"/> has the bytes.</summary>
    public string Name => RawText.Printable(Path);

    /// <summary>Whether a file can hold it as a plain string.</summary>
    public bool IsPlain =>
        this is { Value: not null, TimeToLive: null, Api: null } && !RawText.IsBinary(Path) && !RawText.IsBinary(Value);

    /// <summary>Returns the text fields of its object in a file. Only v3 entries have bytes that need base64.</summary>
    public IEnumerable<(string Field, string Text)> Fields()
    {
        if (Api is { } api)
        {
            yield return ("api", $"v{(int)api}");
        }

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
    public bool IsSameAs(SubtreeEntry other) => Value == other.Value && TimeToLive.HasValue == other.TimeToLive.HasValue;

    /// <summary>Returns the entry of a node in the directory <paramref name="top"/>, or of that itself.</summary>
    public static SubtreeEntry Of(KeyNode node, string top) => new(
        node.Key[Math.Min(node.Key.Length, top.TrimEnd('/').Length)..].TrimStart('/'), node.IsDirectory ? null : node.Value ?? "",
        node.TimeToLive is { } left ? Math.Max(1, (long)left.TotalSeconds) : null);

    /// <summary>Returns all entries under a node, sorted by path.</summary>
    public static IReadOnlyList<SubtreeEntry> Flatten(KeyNode top)
    {
        var entries = new List<SubtreeEntry>();
        var pending = new Stack<KeyNode>([top]);
        while (pending.TryPop(out var node))
        {
            if (!node.IsDirectory || node.Nodes.Count == 0 || node.TimeToLive is not null)
            {
                entries.Add(Of(node, top.Key));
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
