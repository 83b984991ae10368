using Netcd.GoText;
using Netcd.Store.V2.Events;

namespace Netcd.Store.V2.Json;

/// <summary>Writes an event as JSON, for watchers and for snapshots.</summary>
internal static class EventJson
{
    /// <param name="json">Receives the object.</param>
    /// <param name="storeEvent">The event.</param>
    /// <param name="forClients">Omit the key space prefix and the refresh flag, which snapshots keep.</param>
    /// <param name="offsetNs">Is added to each expiration, to show it by the system clock.</param>
    public static void Write(ref GoJsonWriter json, StoreEvent storeEvent, bool forClients, long offsetNs)
    {
        json.Raw("{\"action\":"u8);
        json.Text(StoreActionNames.NameOf(storeEvent.Action));
        json.Raw(",\"node\":"u8);
        Write(ref json, storeEvent.Node, forClients, offsetNs);
        if (storeEvent.PrevNode is not null)
        {
            json.Raw(",\"prevNode\":"u8);
            Write(ref json, storeEvent.PrevNode, forClients, offsetNs);
        }

        if (storeEvent.Refresh && !forClients)
        {
            json.Raw(",\"refresh\":true"u8);
        }

        json.Raw("}"u8);
    }

    private static void Write(ref GoJsonWriter json, NodeView node, bool forClients, long offsetNs)
    {
        var hasKey = NodeFields.OpenWithKey(
            ref json, forClients ? V2ResponseJson.WithoutKeySpace(node.Key.Span) : node.Key.Span);
        NodeFields.WriteState(
            ref json, first: !hasKey, node.Value, node.Directory, node.ExpirationNs, offsetNs, node.Ttl);
        NodeFields.CloseWithIndexes(ref json, node.ModifiedIndex, node.CreatedIndex);
    }
}
