namespace Netcd.Disk.Backend.InPlace;

/// <summary>The bucket <c>key</c> as of one commit: where each revision is in the file. Immutable, and shared between commits.</summary>
/// <param name="groups">In order; none is empty.</param>
internal sealed class KeyTree(LeafGroup[] groups)
{
    private static long _lastId;

    private readonly StoredValue[] _lastValues = Array.ConvertAll(groups, static group => group.Last);

    /// <summary>Unique in the process.</summary>
    public long Id { get; } = Interlocked.Increment(ref _lastId);

    public LeafGroup[] Groups => groups;

    public long MemoryBytes { get; } = groups.Sum(static group => group.MemoryBytes);

    public bool HasChecksums { get; } = Array.TrueForAll(groups, static group => group.HasChecksums);

    /// <summary>The main revision of the last record; 0 if there is none.</summary>
    public long LastMain => _lastValues is [.., var last] ? last.Id.Main : 0;

    /// <summary>Finds a revision. The offset is that of its value in the file.</summary>
    /// <param name="id">The revision.</param>
    /// <param name="at">What the caller found last, in any tree. The revision after that needs no search.</param>
    /// <param name="value">Its length and checksum.</param>
    /// <param name="offset">Its place.</param>
    public bool TryFind(RevisionId id, ref Position at, out StoredValue value, out long offset)
    {
        value = default;
        offset = 0;
        if (groups.Length == 0)
        {
            return false;
        }

        if (at.Tree != Id || ++at.Value == groups[at.Group].Values.Length || groups[at.Group].Values[at.Value].Id != id)
        {
            var group = Search(_lastValues, id);
            at = new Position { Tree = Id, Group = group, Value = Search(groups[group].Values, id) };
        }

        value = groups[at.Group].Values[at.Value];
        offset = groups[at.Group].OffsetOf(at.Value, ref at.Leaf);
        return value.Id == id;
    }

    /// <summary>Returns the first leaf that does not end before a revision.</summary>
    public StoredLeaf? FindLeaf(RevisionId id) =>
        Array.Find(groups, group => !group.Last.Id.IsBefore(id))?.ListLeaves().First(leaf => !leaf.Last.IsBefore(id));

    /// <summary>Returns the groups that only an earlier tree has, and those that only this one has. It looks into no other.</summary>
    public (List<LeafGroup> Removed, List<LeafGroup> Added) CompareWith(ReadOnlySpan<LeafGroup> earlier)
    {
        var (removed, added) = (new List<LeafGroup>(), new List<LeafGroup>());
        for (ReadOnlySpan<LeafGroup> later = groups; earlier.Length > 0 || later.Length > 0;)
        {
            if (earlier is [var old, ..] && later is [var same, ..] && old == same)
            {
                earlier = earlier[1..];
                later = later[1..];
            }
            else if (later.IsEmpty || (!earlier.IsEmpty && earlier[0].First.Id.IsBefore(later[0].First.Id)))
            {
                removed.Add(earlier[0]);
                earlier = earlier[1..];
            }
            else
            {
                added.Add(later[0]);
                later = later[1..];
            }
        }

        return (removed, added);
    }

    /// <summary>Returns the first value that is not before a revision, or else the last.</summary>
    private static int Search(ReadOnlySpan<StoredValue> values, RevisionId id)
    {
        var (low, high) = (0, values.Length - 1);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = values[middle].Id.IsBefore(id) ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    /// <summary>A revision in the tree with an <see cref="Id"/>. It keeps no tree alive.</summary>
    public struct Position
    {
        public long Tree;
        public int Group;
        public int Leaf;
        public int Value;
    }
}
