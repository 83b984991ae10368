namespace Netcd.Client.Keys;

/// <summary>The operation that was performed on a key.</summary>
public enum KeyAction
{
    /// <summary>The key was read.</summary>
    Get,

    /// <summary>The key was created or replaced.</summary>
    Set,

    /// <summary>The key was created and did not exist before.</summary>
    Create,

    /// <summary>The key's value or TTL was changed.</summary>
    Update,

    /// <summary>The key's value was changed by a successful compare-and-swap.</summary>
    CompareAndSwap,

    /// <summary>The key was deleted.</summary>
    Delete,

    /// <summary>The key was deleted by a successful compare-and-delete.</summary>
    CompareAndDelete,

    /// <summary>The key was removed because its TTL expired.</summary>
    Expire,
}
