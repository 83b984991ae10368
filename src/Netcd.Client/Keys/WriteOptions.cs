namespace Netcd.Client.Keys;

/// <summary>Conditions and TTL for writing a key.</summary>
public sealed record WriteOptions
{
    /// <summary>The TTL after which the key is removed, rounded up to seconds; null for a permanent key.</summary>
    public TimeSpan? TimeToLive { get; init; }

    /// <summary>True to write only if the key exists, false to write only if it does not; null for no condition.</summary>
    public bool? PreviousExists { get; init; }

    /// <summary>Writes the key only if it has this value, which must not be empty; null for no condition.</summary>
    public string? PreviousValue { get; init; }

    /// <summary>Writes the key only if this is its <see cref="KeyNode.ModifiedIndex"/>; 0 for no condition.</summary>
    public ulong PreviousIndex { get; init; }

    /// <summary>Whether the write renews a key that the client keeps alive, and so is harmless if it is applied late.</summary>
    internal bool IsHarmlessIfLate { get; init; }
}
