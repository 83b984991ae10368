namespace Netcd.Mvcc;

/// <summary>The size of the v3 store.</summary>
/// <param name="Bytes">
/// Uncompacted revisions and leases: what counts against the quota. It is etcd's <c>dbSize</c> and also its <c>dbSizeInUse</c>,
/// because defragmenting would free nothing. Never 0.
/// </param>
/// <param name="MemoryBytes">An estimate of the memory that the store holds, plus what deleting every key would add.</param>
public readonly record struct MvccSize(long Bytes, long MemoryBytes)
{
    /// <summary>The size of etcd's empty database.</summary>
    public const long EmptyBytes = 20_480;

    /// <summary>What etcd charges for a lease.</summary>
    public const long LeaseBytes = 64;
}
