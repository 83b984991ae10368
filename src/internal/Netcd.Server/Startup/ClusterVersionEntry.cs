using Netcd.Raft.Log;
using Netcd.Server.Cluster;

namespace Netcd.Server.Startup;

/// <summary>Recognizes the log entry that sets the cluster version.</summary>
internal static class ClusterVersionEntry
{
    /// <summary>Whether the entry sets a 3.x version, with which etcd 2.3 refuses to start.</summary>
    public static bool SetsVersion3(Entry entry) => Read(entry)?.StartsWith("3.", StringComparison.Ordinal) == true;

    /// <summary>Returns the version that an entry sets, or null.</summary>
    public static string? Read(Entry entry) => (ClusterEntry.Read(entry, ClusterKeys.Version) as ClusterCommand.SetVersion)?.Version;
}
