using Netcd.Store.V2;
using Netcd.Store.V2.Events;

namespace Netcd.Simulation.Checks;

/// <summary>The fields of a v2 event that must be equal on all members. Omits those that may differ, such as the remaining TTL.</summary>
internal sealed record V2EventRecord(
    ulong Index, StoreAction Action, KeyPath Key, string? Value, long ExpirationNs, ulong CreatedIndex, ulong PrevIndex, bool Refresh)
{
    public static V2EventRecord Of(StoreEvent storeEvent) => new(
        storeEvent.Index,
        storeEvent.Action,
        storeEvent.Node.Key,
        Text(storeEvent.Node.Value),
        storeEvent.Node.ExpirationNs,
        storeEvent.Node.CreatedIndex,
        storeEvent.PrevNode?.ModifiedIndex ?? 0,
        storeEvent.Refresh);

    /// <summary>Whether the event removes the key.</summary>
    public bool IsRemoval => Action is StoreAction.Delete or StoreAction.CompareAndDelete or StoreAction.Expire;

    public static string? Text(byte[]? value) => value is null ? null : System.Text.Encoding.UTF8.GetString(value);
}
