using Netcd.Raft.Log;
using Netcd.Server.Cluster;
using Netcd.Server.Entries;
using Netcd.Wire;

namespace Netcd.Server.Startup;

/// <summary>Recognizes the log entry that sets the cluster version.</summary>
internal static class ClusterVersionEntry
{
    /// <summary>Whether the entry sets a 3.x version, with which etcd 2.3 refuses to start.</summary>
    public static bool SetsVersion3(Entry entry) => Read(entry)?.StartsWith("3.", StringComparison.Ordinal) == true;

    /// <summary>Returns the version that an entry sets, or null.</summary>
    public static string? Read(Entry entry)
    {
        try
        {
            var envelope = entry.Type == EntryType.Normal ? EntryEnvelope.Decode(entry.Data) : default;
            if (envelope.Kind == EntryKind.V2 && envelope.Body.Span.IndexOf(ClusterKeys.Version.Span) < 0)
            {
                return null; // Cheaper than decoding each entry.
            }

            return (ClusterCommandCodec.Decode(envelope, V2CommandCodec.Decode(envelope)) as ClusterCommand.SetVersion)?.Version;
        }
        catch (WireFormatException)
        {
            return null; // Reported when the entry is applied.
        }
    }
}
