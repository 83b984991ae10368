using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.InPlace;

namespace Netcd.Disk.Backend.Indexing;

/// <summary>The difference between the saved index and <c>db</c>. An update costs what has changed. Not thread-safe.</summary>
internal sealed class IndexBacklog(IndexSlots slots)
{
    private LeafGroup[] _groups = [];

    /// <summary>The groups that have a branch, but no entry.</summary>
    public HashSet<LeafGroup> Unsaved { get; } = [];

    /// <summary>The branches that have an entry, but are no longer in <c>db</c>.</summary>
    public HashSet<BoltPointer> Stale { get; } = [.. slots.All.Select(static slot => slot.Branch)];

    public void Follow(KeyTree keys)
    {
        var (removed, added) = keys.CompareWith(_groups);
        _groups = keys.Groups;
        foreach (var group in removed)
        {
            Unsaved.Remove(group);
            if (group.Branch is { } branch && slots.Find(branch) is not null)
            {
                Stale.Add(branch);
            }
        }

        foreach (var group in added)
        {
            if (group.Branch is { } branch && !Stale.Remove(branch))
            {
                Unsaved.Add(group);
            }
        }
    }
}
