using System.Text;

namespace Netcd.Disk.Backend.Schema;

/// <summary>The names of etcd's buckets and keys, and of netcd's markers among them.</summary>
internal static class BackendSchema
{
    public const string MetaBucket = "meta";
    public const string KeyBucket = "key";
    public const string ConsistentIndexKey = "consistent_index";
    public const string CompactionKey = "scheduledCompactRev";
    public const string FinishedCompactionKey = "finishedCompactRev";
    public const string StorageVersionKey = "storageVersion";
    public const string ClusterVersionKey = "clusterVersion";

    /// <summary>
    /// The checkpoint marker: a copy of the consistent index in a file with v3 keys that netcd wrote. Other programs advance only the
    /// original, so a mismatch shows that they have modified the file.
    /// </summary>
    public const string CheckpointKey = "netcd_checkpoint";

    public static bool IsKey(ReadOnlySpan<byte> key, string name) => Ascii.Equals(key, name);
}
