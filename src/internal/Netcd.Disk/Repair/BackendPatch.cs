using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Checking;
using Netcd.Disk.Files;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Repair;

/// <summary>Rebuilds the damaged leaves of keys in the <c>db</c> of a member that does not run, one after the other.</summary>
/// <remarks>Nothing shows which revisions a lost leaf had. But its parent has its sum, so only the right guess is taken.</remarks>
public sealed class BackendPatch
{
    /// <summary>With more damage than this, a snapshot is the better way.</summary>
    private const int LeavesMax = 256;

    /// <summary>Only a single value makes a leaf larger.</summary>
    private const int LeafBytesMax = 128 * 1024;

    private readonly IFileSystem _fileSystem;
    private readonly string _path;
    private readonly int _pageBytes;
    private readonly Queue<Gap> _gaps;
    private readonly Dictionary<RevisionId, RevisionCopy> _offered = [];
    private readonly List<RebuiltLeaf> _leaves = [];

    private BackendPatch(IFileSystem fileSystem, string path, int pageBytes, IEnumerable<Gap> gaps) =>
        (_fileSystem, _path, _pageBytes, _gaps) = (fileSystem, path, pageBytes, new Queue<Gap>(gaps));

    /// <summary>The revisions that the next leaf may have had; null if all are rebuilt.</summary>
    public (RevisionId First, RevisionId Last)? Wanted => _gaps.TryPeek(out var gap) ? BackendCheck.RangeOf(gap.Tree) : null;

    /// <summary>Reads the whole file. Returns null unless it has damage, and only where a leaf of keys may have been.</summary>
    public static BackendPatch? Begin(IFileSystem fileSystem, DataDirectoryOptions options)
    {
        ArgumentNullException.ThrowIfNull(fileSystem);
        var path = Path.Combine(new DirectoryLayout(fileSystem, options).Snapshots, BackendFile.Name);
        return new DamagedBackend(fileSystem, path).Read(reader =>
        {
            var trees = new List<BoltSubtree>();
            foreach (var bucket in reader.Buckets)
            {
                var onDamage = bucket == BackendSchema.KeyBucket ? (tree, _) => trees.Add(tree) : (Action<BoltSubtree, Damage>?)null;
                new BoltTreeWalker(reader, static (_, _) => { }) { OnDamage = onDamage }
                    .Read(reader.FindBucket(bucket)!.Value); // The name is that of a bucket.
            }

            return trees.Count is > 0 and <= LeavesMax && trees.TrueForAll(static tree => tree.Root.Sum is not null)
                ? new BackendPatch(fileSystem, path, reader.PageBytes, trees.Select(tree => new Gap(tree, ListRevisions(reader, tree))))
                : null;
        });
    }

    /// <summary>Takes what one source has of <see cref="Wanted"/>. Returns whether that has completed the leaf.</summary>
    public bool TryAdd(IReadOnlyList<RevisionCopy> copies)
    {
        ArgumentNullException.ThrowIfNull(copies);
        foreach (var copy in copies)
        {
            _offered[copy.Id] = copy;
        }

        // Others may have compacted less or more. And each may lack a revision that another has.
        var gap = _gaps.Peek();
        var leaf = Rebuild(gap.Tree, gap.Listed.Select(_offered.GetValueOrDefault).OfType<RevisionCopy>())
            ?? Rebuild(gap.Tree, copies)
            ?? Rebuild(gap.Tree, _offered.Values.OrderBy(static copy => (copy.Id.Main, copy.Id.Sub)));
        if (leaf is not null)
        {
            _gaps.Dequeue();
            _leaves.Add(leaf);
            _offered.Clear();
        }

        return leaf is not null;
    }

    /// <inheritdoc cref="RebuiltLeaf.Write"/>
    public void Write(Action<long, byte[]> keep)
    {
        using var file = _fileSystem.Open(_path, FileOpenMode.Edit);
        _leaves.ForEach(leaf => leaf.Write(file, keep));
    }

    /// <summary>Returns the revisions that a damaged node names, if it still looks like a leaf.</summary>
    private static List<RevisionId> ListRevisions(BoltReader reader, BoltSubtree tree)
    {
        var leaf = new NodeReader(reader);
        var count = leaf.TryParse(tree.Root) && leaf.IsLeaf ? leaf.Count : 0;
        return [.. Enumerable.Range(0, count).Select(element => RevisionId.Read(leaf.KeyAt(element), out _)).OfType<RevisionId>()];
    }

    /// <summary>Returns the leaf if it had these revisions. The last leaf may have had only the first of them.</summary>
    private RebuiltLeaf? Rebuild(BoltSubtree tree, IEnumerable<RevisionCopy> copies)
    {
        var node = new BoltNode(BoltLayout.LeafFlag, _pageBytes, hasChecksum: true);
        Span<byte> key = stackalloc byte[RevisionKey.BytesMax];
        foreach (var copy in copies.TakeWhile(copy => node.Bytes <= LeafBytesMax || !node.IsFullFor(copy.Value.Length)))
        {
            node.AddPair(copy.Id.WriteTo(key, copy.IsTombstone), copy.Value);
            if (tree.NextKey is null && RebuiltLeaf.Of(node, tree.Root.Offset, tree.Root.Sum, _pageBytes) is { } leaf)
            {
                return leaf;
            }
        }

        return node.Count > 0 ? RebuiltLeaf.Of(node, tree.Root.Offset, tree.Root.Sum, _pageBytes) : null;
    }

    private sealed record Gap(BoltSubtree Tree, List<RevisionId> Listed);
}
