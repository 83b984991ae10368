namespace Netcd.Mvcc.History;

/// <summary>A checksum of all changes, used to compare members. Equals etcd's after the same requests.</summary>
/// <param name="Hash">The CRC-32C.</param>
/// <param name="Compacted">The compacted revision, or -1 before the first compaction.</param>
/// <param name="Revision">The current revision.</param>
public readonly record struct MvccHash(uint Hash, long Compacted, long Revision)
{
    /// <summary>Whether a compacted store had no key at the hashed revision.</summary>
    /// <remarks>etcd's hash then covers the records that its compaction has yet to remove, so a difference proves nothing.</remarks>
    public bool IsOfEmptiedStore { get; init; }
}
