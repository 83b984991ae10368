namespace Netcd.Mvcc;

/// <summary>The size of the v3 store.</summary>
/// <param name="Bytes">Uncompacted revisions and leases: what counts against the quota. Never 0.</param>
/// <param name="MemoryBytes">
/// An estimate of the memory that the store needs besides its cache of values. It includes a reserve for deleting every key, or for
/// loading the index of a leader's snapshot beside its own.
/// </param>
/// <param name="UnsavedBytes">The puts that are not in the file yet. Tombstones do not count: saving them frees no memory.</param>
public readonly record struct MvccSize(long Bytes, long MemoryBytes, long UnsavedBytes)
{
    /// <summary>The size of etcd's empty database.</summary>
    public const long EmptyBytes = 20_480;

    /// <summary>What etcd charges for a lease.</summary>
    public const long LeaseBytes = 64;

    /// <summary>The part of <see cref="MemoryBytes"/> that is not allocated yet.</summary>
    public long ReserveBytes { get; init; }
}
