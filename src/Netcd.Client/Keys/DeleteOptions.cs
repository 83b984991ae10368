namespace Netcd.Client.Keys;

/// <summary>Conditions and options for deleting a key or directory.</summary>
public sealed record DeleteOptions
{
    /// <summary>Whether an empty directory may be deleted.</summary>
    public bool Directory { get; init; }

    /// <summary>Whether a directory may be deleted with all its contents.</summary>
    public bool Recursive { get; init; }

    /// <summary>Deletes the key only if it has this value, which must not be empty; null for no condition.</summary>
    public string? PreviousValue { get; init; }

    /// <summary>Deletes the key only if this is its <see cref="KeyNode.ModifiedIndex"/>; 0 for no condition.</summary>
    public ulong PreviousIndex { get; init; }

    /// <summary>Whether it releases a key that the client has kept alive, and so is harmless if it is applied late.</summary>
    internal bool IsHarmlessIfLate { get; init; }
}
