using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Backend.InPlace;

/// <summary>Reads a whole <c>db</c> of any program once: verifies it, and finds its used pages and the place of each revision.</summary>
internal sealed class BackendScan
{
    private readonly IFile _file;
    private readonly BoltReader _reader;
    private readonly List<LeafGroup> _groups = [];
    private readonly List<StoredLeaf> _leaves = [];
    private WalkedNode? _branch; // The last one, which those leaves follow.

    /// <param name="file">The file.</param>
    /// <param name="buckets">The buckets to pass on, in order.</param>
    /// <param name="visit">Receives the bucket name, key and value of each pair. They are valid only during the call.</param>
    /// <exception cref="DataDirectoryException">The file is truncated or corrupt.</exception>
    public BackendScan(IFile file, IEnumerable<string> buckets, BucketVisitor visit)
    {
        (_file, _reader) = (file, new BoltReader(file));
        if (!HasNodeChecksums())
        {
            BackendChecksums.Verify(file, _reader);
        }

        Walk(_reader.RootOffset, static (_, _) => { });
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

    public BoltMeta Meta => _reader.Meta with { IsSigned = _reader.IsFromNetcd };

    public PageAllocator Allocator { get; } = new();

    /// <summary>All used pages but those that <see cref="Keys"/> has. The first commit replaces them.</summary>
    public List<(long First, int Pages)> OtherPages { get; } = [];

    public KeyTree Keys => new([.. _groups]);

    public BackendSummary Summary { get; }

    /// <summary>In a file that netcd wrote whole, either all nodes have a checksum or none.</summary>
    private bool HasNodeChecksums()
    {
        var hasChecksum = false;
        var walker = new BoltTreeWalker(_reader, _file, static (_, _) => { }) { OnNode = node => hasChecksum = node.HasChecksum };
        walker.Read(_reader.RootOffset);
        return hasChecksum;
    }

    private void ReadBucket(string name, PairVisitor visit)
    {
        if (_reader.FindBucket(name) is not { } root)
        {
            return;
        }

        if (name == BackendSchema.KeyBucket)
        {
            WalkKeys(root, visit);
        }
        else
        {
            Walk(root, visit);
        }
    }

    private void Walk(long root, PairVisitor visit) =>
        new BoltTreeWalker(_reader, _file, visit) { OnNode = node => OtherPages.Add(Mark(node)) }.Read(root);

    private void WalkKeys(long root, PairVisitor visit)
    {
        var (leaf, values, count) = (default(WalkedNode), Array.Empty<StoredValue>(), 0);
        BoltTreeWalker walker = null!; // Set before the first call.
        walker = new BoltTreeWalker(_reader, _file, OnPair) { OnNode = OnNode };
        walker.Read(root);

        void OnNode(WalkedNode node)
        {
            var pages = Mark(node);
            if (node.Count == 0)
            {
                OtherPages.Add(pages);
            }
            else if (node.IsLeaf)
            {
                (leaf, values, count) = (node, new StoredValue[node.Count], 0);
            }
            else
            {
                EndGroup();
                _branch = node;
            }
        }

        void OnPair(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
        {
            visit(key, value);
            var id = RevisionId.Read(key, out var isTombstone)
                ?? throw _reader.Malformed($"a key of the page at byte {leaf.Offset} is no revision");
            values[count++] = new StoredValue(id, isTombstone, walker.Value.Offset, value.Length, walker.Value.Crc);
            if (count == values.Length)
            {
                _leaves.Add(new StoredLeaf(leaf.Offset, leaf.Pages, leaf.HasChecksum, values));
            }
        }
    }

    /// <summary>Keeps the branch above the leaves, or else the first commit would write up to a 120th of the file.</summary>
    private void EndGroup()
    {
        var page = _branch?.Offset / _reader.PageBytes ?? 0;

        // A branch without a checksum gets one together with such a leaf.
        var isKept = _branch is { Pages: 1, Count: > 1 } branch && branch.Count == _leaves.Count
            && (branch.HasChecksum || _leaves.Exists(static leaf => !leaf.HasChecksum));
        if (_branch is { } replaced && !isKept)
        {
            OtherPages.Add((page, replaced.Pages));
        }

        if (_leaves.Count > 0)
        {
            _groups.Add(new LeafGroup(_leaves, isKept ? (ulong)page : 0));
            _leaves.Clear();
        }
    }

    private (long First, int Pages) Mark(WalkedNode node) => node.Offset / _reader.PageBytes is var first
        && (node.Pages == 0 || (node.Offset % _reader.PageBytes == 0 && Allocator.TryMark(first, node.Pages)))
        ? (first, node.Pages)
        : throw _reader.Malformed($"the page at byte {node.Offset} overlaps another");
}
