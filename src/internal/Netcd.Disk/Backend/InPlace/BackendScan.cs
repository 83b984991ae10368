using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.Indexing;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Backend.InPlace;

/// <summary>Reads a whole <c>db</c> of any program once: verifies it, and finds its used pages and the place of each revision.</summary>
/// <remarks>It skips the nodes that a saved index has, or that were verified as they arrived.</remarks>
internal sealed class BackendScan
{
    private readonly BoltReader _reader;
    private readonly IndexLookup? _index;
    private readonly Func<NodePlace, StoredLeaf?>? _takeArrived;
    private readonly long _fileBytes;
    private readonly List<LeafGroup> _groups = [];
    private readonly List<StoredLeaf> _leaves = [];
    private (BoltPointer Pointer, int Pages, int Count)? _branch; // The last one, which those leaves follow.
    private RevisionId? _last;

    /// <param name="file">The file.</param>
    /// <param name="buckets">The buckets to pass on, in order.</param>
    /// <param name="visit">Receives the bucket name, key and value of each pair. They are valid only during the call.</param>
    /// <param name="index">The saved index; null to read every value.</param>
    /// <param name="takeArrived">Passes on the records of a leaf that need not be read, and returns it.</param>
    /// <exception cref="DataDirectoryException">The file is truncated or corrupt.</exception>
    public BackendScan(
        IFile file, IEnumerable<string> buckets, BucketVisitor visit, IndexLookup? index, Func<NodePlace, StoredLeaf?>? takeArrived = null)
    {
        _reader = new BoltReader(file);
        (_index, _takeArrived) = (index, takeArrived);
        _fileBytes = file.Length;
        var root = new NodeReader(_reader);
        root.Read(_reader.Root);
        if (root.HasChecksum) // In a file that netcd wrote whole, either all nodes have one or none.
        {
            BackendChecksums.VerifyRoot(_reader);
        }
        else
        {
            BackendChecksums.Verify(_reader);
        }

        Meta = _reader.Meta with { IsSigned = _reader.IsFromNetcd, RootSum = _reader.Meta.HasSums ? root.Sum : null };
        Walk(_reader.Root, static (_, _) => { });
        Summary = BackendSummary.Read(_reader);
        var wanted = buckets.ToList();
        foreach (var name in wanted.Union(_reader.Buckets))
        {
            var source = new BucketSource(name, pairs => ReadBucket(name, pairs));
            BackendCheckpoint.WithUsersMarker(source, Summary.HasEnforcedUsers)
                .Read(wanted.Contains(name) ? (key, value) => visit(name, key, value) : static (_, _) => { });
        }

        EndGroup();
    }

    public BoltMeta Meta { get; }

    public PageAllocator Allocator { get; } = new();

    /// <summary>All used pages but those that <see cref="Keys"/> has. The first commit replaces them.</summary>
    public List<(long First, int Pages)> OtherPages { get; } = [];

    public KeyTree Keys => new([.. _groups]);

    public BackendSummary Summary { get; }

    private void ReadBucket(string name, PairVisitor visit)
    {
        if (_reader.FindBucket(name) is not { } root)
        {
            return;
        }

        if (name == BackendSchema.KeyBucket)
        {
            new BoltTreeWalker(_reader, visit) { OnNode = AddKeyNode, Skips = TrySkip }.Read(root);
        }
        else
        {
            Walk(root, visit);
        }
    }

    private void Walk(NodePlace root, PairVisitor visit) =>
        new BoltTreeWalker(_reader, visit) { OnNode = node => OtherPages.Add((Mark(node.Offset, node.Pages), node.Pages)) }.Read(root);

    private bool TrySkip(BoltSubtree tree)
    {
        if (_takeArrived?.Invoke(tree.Root) is not { } leaf)
        {
            return TryLoadFromIndex(tree);
        }

        AddLeaf(leaf);
        return true;
    }

    private void AddLeaf(StoredLeaf leaf)
    {
        Mark(leaf.Offset, leaf.Pages);
        _leaves.Add(leaf);
        _last = leaf.Last;
    }

    /// <summary>Takes a branch with its leaves, or one leaf, from the index. The nodes of an etcd have no sums, and are all read.</summary>
    private bool TryLoadFromIndex(BoltSubtree tree)
    {
        if (_index is null || tree.Root.Sum is not { } sum)
        {
            return false;
        }

        var pointer = new BoltPointer((ulong)(tree.Root.Offset / _reader.PageBytes), sum);
        var first = RevisionId.Read(tree.FirstKey, out _);
        if (_index.FindBranch(pointer, first) is { } group && group.Leaves.TrueForAll(IsInFile))
        {
            EndGroup();
            Mark(tree.Root.Offset, pages: 1);
            _branch = (pointer, 1, group.Leaves.Count);
            for (var leaf = 0; leaf < group.Leaves.Count; leaf++)
            {
                Add(group, leaf);
            }

            return true;
        }

        if (first is not null && _index.FindLeaf(tree.Root, first.Value) is var (entry, position) && IsInFile(entry.Leaves[position]))
        {
            Add(entry, position);
            return true;
        }

        return false;

        bool IsInFile(StoredLeaf leaf) => leaf.Offset + leaf.Bytes <= _fileBytes;

        void Add(IndexEntry source, int at)
        {
            AddLeaf(source.Leaves[at]);
            _index.Load(source, at);
        }
    }

    private void AddKeyNode(NodeReader node)
    {
        var page = Mark(node.Offset, node.Pages);
        if (node.Count == 0)
        {
            OtherPages.Add((page, node.Pages));
        }
        else if (node.IsLeaf)
        {
            _leaves.Add(StoredLeaf.TryRead(node, _last)
                ?? throw _reader.Malformed(node.Offset, $"a key of the page at byte {node.Offset} is no revision, or is out of order"));
            _last = _leaves[^1].Last;
        }
        else
        {
            EndGroup();
            _branch = (new BoltPointer((ulong)page, node.Sum), node.Pages, node.Count);
        }
    }

    /// <summary>Keeps the branch above the leaves if it vouches for them. Otherwise the first commit writes a new one.</summary>
    private void EndGroup()
    {
        BoltPointer? kept = null;
        if (_branch is var (pointer, pages, count))
        {
            if (Meta.HasSums && pages == 1 && count > 1 && count == _leaves.Count)
            {
                kept = pointer;
            }
            else
            {
                OtherPages.Add(((long)pointer.Page, pages));
            }
        }

        if (_leaves.Count > 0)
        {
            _groups.Add(new LeafGroup(_leaves, kept));
            _leaves.Clear();
        }
    }

    /// <returns>The node's first page.</returns>
    private long Mark(long offset, int pages)
    {
        var page = offset / _reader.PageBytes;
        return Allocator.TryMark(page, pages) ? page : throw _reader.Malformed(offset, $"the page at byte {offset} overlaps another");
    }
}
