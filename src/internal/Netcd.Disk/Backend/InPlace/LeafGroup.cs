namespace Netcd.Disk.Backend.InPlace;

/// <summary>The leaves below one branch page. Immutable.</summary>
/// <param name="leaves">In order.</param>
/// <param name="page">The branch; 0 if it is not written yet.</param>
internal sealed class LeafGroup(StoredLeaf[] leaves, ulong page)
{
    /// <summary>As many as a branch of the smallest usual page size holds.</summary>
    public const int LeavesMax =
        (BoltLayout.PageBytes - BoltLayout.PageHeaderBytes - NodeChecksum.Bytes) / (BoltLayout.ElementBytes + RevisionId.KeyBytesMax);

    public StoredLeaf[] Leaves => leaves;

    public ulong Page => page;

    public long MemoryBytes { get; } =
        leaves.Sum(static leaf => StoredLeaf.MemoryBytes + ((long)leaf.Values.Length * StoredValue.MemoryBytes));

    public bool HasChecksums { get; } = Array.TrueForAll(leaves, static leaf => leaf.HasChecksum);
}
