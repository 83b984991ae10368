namespace Netcd.Store.V2.Events;

/// <summary>The action that a v2 response or event reports.</summary>
public enum StoreAction
{
    Get,
    Create,
    Set,
    Update,
    Delete,
    CompareAndSwap,
    CompareAndDelete,
    Expire,
}
