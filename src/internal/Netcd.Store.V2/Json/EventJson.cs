using Netcd.GoText;
using Netcd.Store.V2.Events;

namespace Netcd.Store.V2.Json;

/// <summary>Writes an event as JSON, for watchers and for snapshots.</summary>
internal static class EventJson
{
    /// <param name="json">Receives the object.</param>
    /// <param name="storeEvent">The event.</param>
    /// <param name="forClients">Omit the key space prefix and the refresh flag, which snapshots keep.</param>
    public static void Write(ref GoJsonWriter json, StoreEvent storeEvent, bool forClients)
    {
        json.Raw("{\"action\":"u8);
        json.Text(StoreActionNames.NameOf(storeEvent.Action));
        json.Raw(",\"node\":"u8);
        Write(ref json, storeEvent.Node, forClients);
        if (storeEvent.PrevNode is not null)
        {
            json.Raw(",\"prevNode\":"u8);
            Write(ref json, storeEvent.PrevNode, forClients);
        }

        if (storeEvent.Refresh && !forClients)
        {
            json.Raw(",\"refresh\":true"u8);
        }

        json.Raw("}"u8);
    }

    private static void Write(ref GoJsonWriter json, NodeView node, bool forClients)
    {
        var hasKey = NodeFields.OpenWithKey(
            ref json, forClients ? V2ResponseJson.WithoutKeySpace(node.Key.Span) : node.Key.Span);
        NodeFields.WriteState(
            ref json, first: !hasKey, node.Value, node.Directory, node.ExpirationNs, node.Ttl);
        NodeFields.CloseWithIndexes(ref json, node.ModifiedIndex, node.CreatedIndex);
    }
}
