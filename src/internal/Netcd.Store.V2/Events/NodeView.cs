using Netcd.Store.V2.Expiry;
using Netcd.Store.V2.Tree;

namespace Netcd.Store.V2.Events;

/// <summary>A node as it appears in an event: without children, and with its TTL at the time of the event.</summary>
public sealed record NodeView
{
    public required KeyPath Key { get; init; }

    /// <summary>Null for a directory or a deleted node; empty for a file without content.</summary>
    public byte[]? Value { get; init; }

    public bool Directory { get; init; }

    /// <summary>Nanoseconds since the Unix epoch; 0 for a permanent node.</summary>
    public long ExpirationNs { get; init; }

    /// <summary>Seconds left, rounded up; 0 (not shown) for a permanent node, negative once overdue.</summary>
    public long Ttl { get; init; }

    public required ulong ModifiedIndex { get; init; }

    public required ulong CreatedIndex { get; init; }

    internal long Bytes => Key.Span.Length + (Value?.Length ?? 0);

    /// <summary>The <see cref="NodeSize.OfText"/> of its key and value.</summary>
    internal long TextBytes { get; init; }

    internal static NodeView Of(KeyPath key, Node node, long nowNs) => new()
    {
        Key = key,
        Value = (node as FileNode)?.Value,
        Directory = node is DirectoryNode,
        ExpirationNs = node.ExpirationNs,
        Ttl = RemainingTtl.Seconds(node.ExpirationNs, nowNs),
        ModifiedIndex = node.ModifiedIndex,
        CreatedIndex = node.CreatedIndex,
        TextBytes = node.TextBytes,
    };
}
