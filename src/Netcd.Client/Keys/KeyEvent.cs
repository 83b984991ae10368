namespace Netcd.Client.Keys;

/// <summary>An operation that was performed on a key. Immutable.</summary>
public sealed record KeyEvent
{
    /// <summary>The operation.</summary>
    public required KeyAction Action { get; init; }

    /// <summary>The key after the operation.</summary>
    public required KeyNode Node { get; init; }

    /// <summary>The key before the operation; null if it did not exist.</summary>
    public KeyNode? PreviousNode { get; init; }
}
