using Netcd.Raft.Log;
using Netcd.Server.Cluster;
using Netcd.Server.Entries;
using Netcd.Store.V2;
using Netcd.Wire;

namespace Netcd.Server.Startup;

/// <summary>Reads the entries that describe the cluster, before the log is applied.</summary>
internal static class ClusterEntry
{
    /// <summary>Returns an entry's command, or null. Of the v2 requests, it decodes only those that name the key.</summary>
    public static ClusterCommand? Read(Entry entry, KeyPath key)
    {
        try
        {
            var envelope = entry.Type == EntryType.Normal ? EntryEnvelope.Decode(entry.Data) : default;
            if (envelope.Kind == EntryKind.V2 && envelope.Body.Span.IndexOf(key.Span) < 0)
            {
                return null; // Cheaper than decoding each entry.
            }

            return ClusterCommandCodec.Decode(envelope, V2CommandCodec.Decode(envelope));
        }
        catch (WireFormatException)
        {
            return null; // Reported when the entry is applied.
        }
    }
}
