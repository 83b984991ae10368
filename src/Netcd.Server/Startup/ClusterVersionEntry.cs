using Netcd.Raft.Log;
using Netcd.Server.Membership;
using Netcd.Server.Proposals;
using Netcd.Wire;

namespace Netcd.Server.Startup;

/// <summary>Recognizes the log entry that sets the cluster version.</summary>
internal static class ClusterVersionEntry
{
    /// <summary>Whether the entry sets a 3.x version, with which etcd 2.3 refuses to start.</summary>
    public static bool SetsVersion3(Entry entry)
    {
        if (entry.Type != EntryType.Normal || entry.Data.Span.IndexOf(ClusterKeys.Version.Span) < 0)
        {
            return false; // Cheaper than decoding each entry.
        }

        try
        {
            return V2CommandCodec.Decode(entry.Data) is { Method: V2Method.Put } command
                && command.Path == ClusterKeys.Version && command.Value.AsSpan().StartsWith("3."u8);
        }
        catch (WireFormatException)
        {
            return false; // Reported when the entry is applied.
        }
    }
}
