namespace Netcd.Disk.Backend.InPlace;

/// <summary>The bucket <c>key</c> as of one commit: where each revision is in the file. Immutable, and shared between commits.</summary>
/// <param name="groups">In order; none is empty.</param>
internal sealed class KeyTree(LeafGroup[] groups)
{
    private static long _lastId;

    private readonly StoredLeaf[] _firstLeaves = Array.ConvertAll(groups, static group => group.Leaves[0]);

    /// <summary>Unique in the process.</summary>
    public long Id { get; } = Interlocked.Increment(ref _lastId);

    public LeafGroup[] Groups => groups;

    public long MemoryBytes { get; } = groups.Sum(static group => group.MemoryBytes);

    public bool HasChecksums { get; } = Array.TrueForAll(groups, static group => group.HasChecksums);

    /// <summary>The main revision of the last record; 0 if there is none.</summary>
    public long LastMain => groups is [.., { Leaves: [.., var last] }] ? last.Last.Main : 0;

    /// <summary>Finds a revision. The offset is that of its value in the file.</summary>
    public bool TryFind(RevisionId id, out StoredValue value, out long offset)
    {
        (value, offset) = (default, 0);
        if (groups.Length == 0)
        {
            return false;
        }

        var leaves = groups[FindLeaf(_firstLeaves, id)].Leaves;
        ref readonly var leaf = ref leaves[FindLeaf(leaves, id)];
        var (low, high) = (0, leaf.Values.Length - 1);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = leaf.Values[middle].Id.IsBefore(id) ? (middle + 1, high) : (low, middle);
        }

        value = leaf.Values[low];
        offset = leaf.Offset + value.Offset;
        return value.Id == id;
    }

    /// <summary>Returns the last leaf that does not start after a revision, or else the first.</summary>
    private static int FindLeaf(StoredLeaf[] leaves, RevisionId id)
    {
        var (at, end) = (0, leaves.Length);
        while (end - at > 1)
        {
            var middle = (at + end) / 2;
            (at, end) = leaves[middle].StartsAfter(id) ? (at, middle) : (middle, end);
        }

        return at;
    }
}
