namespace Netcd.Server.V3.Corruption;

/// <summary>Chooses a hash that an etcd has stored at a compaction, and so returns without a scan that delays its writes.</summary>
internal static class StoredHashes
{
    /// <summary>From this size on, the pause between comparisons is as long as Kubernetes' interval between compactions.</summary>
    public const long DataBytesMin = 300 * 1024 * 1024;

    /// <summary>Earlier releases store a wrong hash for a compaction that a restart has interrupted (etcd#15919).</summary>
    private static readonly Version FirstRelease = new(3, 5, 10);

    /// <summary>Returns the revision of the compaction to compare, or null if there is none.</summary>
    /// <param name="etcd">The etcd's release; null if it is unknown.</param>
    /// <param name="hashed">The compactions that this member has hashed, oldest first.</param>
    /// <param name="compacted">The last compaction. The etcd may still be running it, and would then scan.</param>
    /// <param name="after">Only a later compaction will do, for example since the etcd was already asked for this one.</param>
    public static long? Choose(Version? etcd, IEnumerable<long> hashed, long compacted, long after) =>
        etcd >= FirstRelease
            ? hashed.Where(revision => revision > after && revision < compacted).Cast<long?>().LastOrDefault()
            : null;
}
