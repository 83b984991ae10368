using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Files;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Backend.Indexing;

/// <summary>Looks up the nodes of <c>db</c> in the saved index, for a start that asks in the order of revisions.</summary>
/// <remarks>A node is found only by the page and the sum that its parent has now. So a stale entry is never taken.</remarks>
internal sealed class IndexLookup(IFile file, IndexSlots slots, HeaderVisitor visit) : IDisposable
{
    private readonly Queue<IndexSlot> _ahead = new(slots.All.OrderBy(static slot => (slot.First.Main, slot.First.Sub)));
    private readonly Dictionary<IndexSlot, IndexEntry?> _around = []; // Those that may have the present revision.

    /// <summary>The number of records that were taken from the index.</summary>
    public long Records { get; private set; }

    /// <summary>Returns the entry of a branch whose children are leaves.</summary>
    /// <param name="branch">The branch.</param>
    /// <param name="first">Its first revision; null if its parent does not report it.</param>
    public IndexEntry? FindBranch(BoltPointer branch, RevisionId? first) =>
        slots.Find(branch) is { } slot && slot.First == (first ?? slot.First) ? Read(slot) : null;

    /// <summary>Finds a leaf in the entry of an earlier branch. A commit that changes one leaf keeps the others.</summary>
    public (IndexEntry Entry, int Leaf)? FindLeaf(NodePlace place, RevisionId first)
    {
        foreach (var passed in _around.Keys.Where(slot => slot.Last.IsBefore(first)))
        {
            _around.Remove(passed);
        }

        while (_ahead.TryPeek(out var next) && !first.IsBefore(next.First))
        {
            if (!_ahead.Dequeue().Last.IsBefore(first))
            {
                _around.Add(next, Read(next));
            }
        }

        foreach (var entry in _around.Values)
        {
            if (entry?.Leaves.FindIndex(leaf => leaf.Offset == place.Offset && leaf.Sum == place.Sum && leaf.Values[0].Id == first)
                is >= 0 and var found)
            {
                return (entry, found);
            }
        }

        return null;
    }

    /// <summary>Passes the records of a leaf on.</summary>
    public void Load(IndexEntry entry, int leaf)
    {
        Records += entry.Leaves[leaf].Values.Length;
        entry.ReadHeaders(leaf, visit);
    }

    public void Dispose() => file.Dispose();

    private IndexEntry? Read(IndexSlot slot)
    {
        var bytes = GC.AllocateUninitializedArray<byte>(slot.Bytes);
        try
        {
            if (file.Read(slot.Offset, bytes) == bytes.Length && IndexEntry.ReadSlot(bytes, slot.Offset) == slot)
            {
                return new IndexEntry(bytes);
            }
        }
        catch (IOException)
        {
            // db has the same.
        }

        slots.Remove(slot);
        return null;
    }
}
