namespace Netcd.Client.Keys;

/// <summary>A key or directory, as returned by a member. Immutable.</summary>
public sealed record KeyNode
{
    /// <summary>The full path, such as <c>/app/colour</c>; <c>/</c> for the root.</summary>
    public required string Key { get; init; }

    /// <summary>The value; null for a directory, and for a key that an event removed.</summary>
    public string? Value { get; init; }

    /// <summary>Whether this is a directory, which contains other keys and has no value.</summary>
    public bool IsDirectory { get; init; }

    /// <summary>The index of the change that created the key.</summary>
    public ulong CreatedIndex { get; init; }

    /// <summary>The index of the key's last change, for use in <see cref="WriteOptions.PreviousIndex"/>.</summary>
    public ulong ModifiedIndex { get; init; }

    /// <summary>The remaining TTL at the time of the response, in whole seconds; null if the key is permanent.</summary>
    public TimeSpan? TimeToLive { get; init; }

    /// <summary>The expiration time by the cluster's clock; null if the key is permanent.</summary>
    public DateTimeOffset? Expiration { get; init; }

    /// <summary>The children of a directory, if they were requested.</summary>
    public IReadOnlyList<KeyNode> Nodes { get; init; } = [];
}
