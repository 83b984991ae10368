using Netcd.Disk.Backend.Bolt;

namespace Netcd.Disk.Backend.InPlace;

/// <summary>The leaves that one step of a compaction changes. They are found first, so that their reads can be announced.</summary>
internal sealed class CompactionStep
{
    private readonly Dictionary<long, StoredValue[]> _left = [];
    private readonly PageBatch _batch;
    private long _readBytes;
    private int _sparseBytes; // What is left of the last leaves, if the next one will fill it up.

    /// <param name="groups">All groups.</param>
    /// <param name="compaction">The compaction.</param>
    /// <param name="from">Where the step begins.</param>
    /// <param name="bytesMax">It ends with the leaf at which it has read so much.</param>
    /// <param name="batch">Gets the reads.</param>
    public CompactionStep(List<LeafGroup> groups, KeyCompaction compaction, RevisionId from, long bytesMax, PageBatch batch)
    {
        _batch = batch;
        using var survivors = compaction.ListSurvivors(from.Main).GetEnumerator();
        var hasSurvivor = survivors.MoveNext();
        var left = new List<StoredValue>();
        var scanned = 0;
        foreach (var leaf in ListLeaves(groups, from))
        {
            left.Clear();
            foreach (var value in leaf.Values)
            {
                while (hasSurvivor && survivors.Current.IsBefore(value.Id))
                {
                    hasSurvivor = survivors.MoveNext();
                }

                if (value.Id.IsBefore(from) || value.Id.Main >= compaction.Revision || (hasSurvivor && survivors.Current == value.Id))
                {
                    left.Add(value);
                }
            }

            Plan(leaf, left);
            scanned += leaf.Values.Length;
            if (leaf.Last.Main >= compaction.Revision)
            {
                return;
            }

            if (_readBytes >= bytesMax || scanned >= KeyTreeEditor.ScannedPerStepMax)
            {
                Last = leaf.Last;
                return;
            }
        }
    }

    /// <summary>The last revision that it covers; null if it ends the compaction.</summary>
    public RevisionId? Last { get; }

    /// <summary>Returns the values that are left of a leaf; null if it loses none.</summary>
    public StoredValue[]? FindLeft(in StoredLeaf leaf) => _left.GetValueOrDefault(leaf.Offset);

    private static IEnumerable<StoredLeaf> ListLeaves(List<LeafGroup> groups, RevisionId from)
    {
        foreach (var group in groups.Where(group => group.LeafCount > 0 && !group.Last.Id.IsBefore(from)))
        {
            for (var position = 0; position < group.LeafCount; position++)
            {
                if (group.LeafAt(position) is var leaf && !leaf.Last.IsBefore(from))
                {
                    yield return leaf;
                }
            }
        }
    }

    /// <summary>Foresees what <see cref="LeafPacker"/> will read. A wrong guess costs only time.</summary>
    private void Plan(in StoredLeaf leaf, List<StoredValue> left)
    {
        var isChanged = left.Count < leaf.Values.Length;
        if (left.Count > 0 && (isChanged || (_sparseBytes > 0 && _sparseBytes + leaf.Bytes <= LeafPacker.MergedBytesMax)))
        {
            var end = left[^1].Offset + left[^1].Bytes;
            _batch.Reads.Add(leaf.Offset + left[0].Offset, leaf.Offset + end);
            _readBytes += end - left[0].Offset;
        }

        if (!isChanged)
        {
            _sparseBytes = 0;
            return;
        }

        _left.Add(leaf.Offset, [.. left]);
        var bytes = _sparseBytes + left.Sum(static value => value.Bytes);
        _sparseBytes = BoltNode.IsSparse(bytes, (bytes + _batch.PageBytes - 1) / _batch.PageBytes, _batch.PageBytes) ? bytes : 0;
    }
}
