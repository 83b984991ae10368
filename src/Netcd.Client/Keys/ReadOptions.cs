namespace Netcd.Client.Keys;

/// <summary>Options for reading a key or directory.</summary>
public sealed record ReadOptions
{
    /// <summary>Whether a directory listing includes all descendants, not only the direct children.</summary>
    public bool Recursive { get; init; }

    /// <summary>Whether the children of directories are sorted by name.</summary>
    public bool Sorted { get; init; }

    /// <summary>
    /// Whether the read is linearizable: it includes every write acknowledged before it, and requires a quorum. Otherwise the member
    /// returns its local state.
    /// </summary>
    public bool Quorum { get; init; }
}
