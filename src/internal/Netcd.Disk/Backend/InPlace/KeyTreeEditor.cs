using Netcd.Disk.Backend.Bolt;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Backend.InPlace;

/// <summary>The changes of one commit to the bucket <c>key</c>. Copy-on-write: the old tree and its pages stay as they are.</summary>
internal sealed class KeyTreeEditor(KeyTree tree, PageBatch batch, Action<StoredValue, long> onDamage)
{
    /// <summary>A group with fewer leaves joins the next one.</summary>
    private const int LeavesMin = 16;

    /// <summary>Limits the memory when all branches are written anew, for a file whose nodes have no sums.</summary>
    private const int LeavesPerRunMax = 1000;

    /// <summary>A step of a pass looks at this many revisions at most, which takes some milliseconds.</summary>
    public const int ScannedPerStepMax = 500_000;

    private readonly List<LeafGroup> _groups = [.. tree.Groups];
    private readonly LeafPacker _packer = new(batch, onDamage);

    /// <summary>Whether <see cref="Shrink"/> has rewritten a leaf.</summary>
    public bool HasMoved { get; private set; }

    /// <summary>Adds the revisions that a function passes on. They follow all that the tree has.</summary>
    public void Append(Action<PairVisitor> read)
    {
        var isOpen = false;
        if (_groups is [{ LeafCount: 1 } only] && only.LeafAt(0).Pages == 0)
        {
            Open(); // An inline bucket goes with the old root.
        }

        read((key, value) =>
        {
            Open();
            var id = RevisionId.Read(key, out var isTombstone) ?? throw new ArgumentException("A key is no revision.", nameof(read));
            _packer.Add(id, isTombstone, value);
        });
        if (isOpen)
        {
            _packer.FinishLeaf();
            ReplaceGroup(_groups.Count - 1);
        }

        void Open()
        {
            if (isOpen)
            {
                return;
            }

            isOpen = true;
            if (_groups.LastOrDefault()?.ListLeaves() is not [.. var others, var last])
            {
                _groups.Add(new LeafGroup([], branch: null));
            }
            else if (last.Pages == 0 || BoltNode.IsSparse(last.Bytes, last.Pages, batch.PageBytes))
            {
                _packer.Leaves.AddRange(others);
                _packer.Rewrite(last, last.Values);
            }
            else
            {
                _packer.Leaves.AddRange([.. others, last]);
            }
        }
    }

    /// <summary>Takes one step in removing what a compaction has discarded. Older revisions go first, as in etcd.</summary>
    /// <returns>Where the next step begins; null if this was the last.</returns>
    public RevisionId? Compact(KeyCompaction compaction, RevisionId from, long bytesMax)
    {
        var step = new CompactionStep(_groups, compaction, from, bytesMax, batch);
        Edit(from, pageLimit: long.MaxValue, leaf =>
        {
            if (step.FindLeft(leaf) is { } left)
            {
                _packer.Rewrite(leaf, left);
            }
            else
            {
                _packer.Keep(leaf);
            }

            return leaf.Last != step.Last && leaf.Last.Main < compaction.Revision;
        });
        return step.Last?.Next;
    }

    /// <summary>Takes one step in rewriting the leaves that lack a checksum, and those from a page on that fit in lower pages.</summary>
    /// <returns>Where the next step begins; null if this was the last.</returns>
    public RevisionId? Shrink(long pageLimit, RevisionId from, long bytesMax)
    {
        var bytesEnd = batch.ReadBytes + bytesMax; // It writes no more than it reads, which may be slow.
        var scanned = 0;
        RevisionId? next = null;
        Edit(from, pageLimit, leaf =>
        {
            var page = leaf.Offset / batch.PageBytes;
            if (!leaf.HasChecksum || (page >= pageLimit && batch.HasRoomBelow(page, leaf.Pages)))
            {
                _packer.Rewrite(leaf, leaf.Values);
                HasMoved = true;
            }
            else
            {
                _packer.Keep(leaf);
            }

            scanned += leaf.Values.Length;
            next = batch.ReadBytes >= bytesEnd || scanned >= ScannedPerStepMax ? leaf.Last.Next : null;
            return next is null;
        });
        return next;
    }

    /// <summary>Writes the branches of the changed groups.</summary>
    public KeyTree Finish()
    {
        var done = new List<LeafGroup>(_groups.Count + 1);
        var run = new List<StoredLeaf>();
        foreach (var group in _groups)
        {
            if (group.Branch is not null && run.Count is 0 or >= LeavesMin)
            {
                WriteGroups(run, done);
                done.Add(group);
            }
            else
            {
                run.AddRange(Dissolve(group));
            }

            if (run.Count >= LeavesPerRunMax)
            {
                WriteGroups(run, done);
            }
        }

        if (run.Count == 1 && done.Count > 0) // bbolt needs two children in each branch.
        {
            run.InsertRange(0, Dissolve(done[^1]));
            done.RemoveAt(done.Count - 1);
        }

        WriteGroups(run, done);
        return new KeyTree([.. done]);
    }

    /// <summary>Passes the leaves from a revision on to a function, which gives each to the packer, until it returns false.</summary>
    private void Edit(RevisionId from, long pageLimit, Func<StoredLeaf, bool> edit)
    {
        var position = _groups.FindIndex(group => group.LeafCount > 0 && !group.Last.Id.IsBefore(from));
        for (var isOver = position < 0; !isOver; position++)
        {
            var leaves = _groups[position].ListLeaves();
            foreach (var leaf in leaves)
            {
                if (isOver || leaf.Last.IsBefore(from))
                {
                    _packer.Keep(leaf);
                    continue;
                }

                isOver = !edit(leaf);
            }

            isOver |= position == _groups.Count - 1;
            if (isOver)
            {
                _packer.FinishLeaf();
            }

            if (_groups[position].Branch?.Page >= (ulong)pageLimit || !_packer.Leaves.SequenceEqual(leaves))
            {
                ReplaceGroup(position);
            }

            _packer.Leaves.Clear();
        }
    }

    private void ReplaceGroup(int position)
    {
        Dissolve(_groups[position]);
        _groups[position] = new LeafGroup(_packer.Leaves, branch: null);
        _packer.Leaves.Clear();
    }

    private StoredLeaf[] Dissolve(LeafGroup group)
    {
        if (group.Branch is { } branch)
        {
            batch.Free((long)branch.Page, pages: 1);
        }

        return group.ListLeaves();
    }

    /// <summary>Divides leaves evenly among branches. A single leaf gets none.</summary>
    private void WriteGroups(List<StoredLeaf> leaves, List<LeafGroup> groups)
    {
        var leavesMax = LeafGroup.LeavesMaxIn(Math.Min(batch.PageBytes, BoltLayout.PageBytes));
        var count = (leaves.Count + leavesMax - 1) / leavesMax;
        Span<byte> key = stackalloc byte[RevisionKey.BytesMax];
        for (var i = 0L; i < count; i++)
        {
            var part = leaves[(int)(i * leaves.Count / count)..(int)((i + 1) * leaves.Count / count)];
            var branch = new BoltNode(BoltLayout.BranchFlag, batch.PageBytes, hasChecksum: true);
            foreach (var leaf in part)
            {
                branch.AddChild(leaf.Values[0].WriteKey(key), leaf.PointerIn(batch.PageBytes));
            }

            Invariant.Holds(branch.Pages == 1);
            groups.Add(new LeafGroup(part, part.Count == 1 ? null : batch.Add(branch)));
        }

        leaves.Clear();
    }
}
