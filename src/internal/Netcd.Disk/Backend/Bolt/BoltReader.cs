using System.Text;
using Netcd.Disk.Files;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Backend.Bolt;

/// <summary>Looks up buckets and keys in one commit of a bbolt file. It verifies each node that it reads.</summary>
/// <remarks>Each method throws <see cref="DataDirectoryException"/> if the file is truncated or corrupt.</remarks>
internal sealed class BoltReader
{
    public const int DepthMax = 64;

    private static readonly PairVisitor Ignore = static (_, _) => { };

    /// <summary>Reads the commit of the newer meta page.</summary>
    public BoltReader(IFile file)
    {
        File = file;
        var first = ReadMeta(offset: 0);
        var second = first is null ? FindSecondMeta() : ReadMeta(first.PageBytes);
        Meta = (first, second) switch
        {
            ({ } left, { } right) => left.Transaction > right.Transaction ? left : right,
            _ => first ?? second ?? throw Malformed(offset: 0, "neither of its two meta pages is whole"),
        };
    }

    /// <summary>Reads a commit that the caller knows.</summary>
    public BoltReader(IFile file, BoltMeta meta)
    {
        File = file;
        Meta = meta;
    }

    public IFile File { get; }

    /// <summary>The commit that this reader sees.</summary>
    public BoltMeta Meta { get; }

    public ulong Transaction => Meta.Transaction;

    public int PageBytes => Meta.PageBytes;

    /// <summary>The tree of buckets.</summary>
    public NodePlace Root => new(Offset(Meta.RootPage), Meta.RootSum, IsInline: false);

    /// <summary>The end of the last page. etcd preallocates more space after it.</summary>
    public long EndOffset => Offset(Meta.Pages);

    /// <summary>Whether netcd wrote the file as a whole, and nothing has committed to it since.</summary>
    public bool IsUnmodified => Transaction <= BoltMeta.NewFileTransaction;

    /// <summary>Whether netcd was the last to write to the file.</summary>
    public bool IsFromNetcd => IsUnmodified || Meta.IsSigned;

    /// <summary>The names of all buckets, in order.</summary>
    public IReadOnlyList<string> Buckets => [.. Roots.Select(static bucket => bucket.Name)];

    private List<Bucket> Roots => field ??= ReadRoots();

    /// <summary>Returns a bucket's root node, which has its own page or is inline after the bucket header.</summary>
    public NodePlace? FindBucket(string bucket) => Roots.Find(other => other.Name == bucket)?.Root;

    /// <summary>Streams all key-value pairs of a bucket of any size, in order. Does nothing if the bucket does not exist.</summary>
    public void ReadPairs(string bucket, PairVisitor visit) => ReadSlice(bucket, after: [], long.MaxValue, visit);

    /// <summary>Streams the pairs after a key, up to the end of the page in which they reach a number of bytes.</summary>
    /// <returns>Whether no pair is left.</returns>
    public bool ReadSlice(string bucket, byte[] after, long bytes, PairVisitor visit) =>
        FindBucket(bucket) is not { } root || new BoltTreeWalker(this, visit) { After = after, BytesMax = bytes }.Read(root);

    /// <summary>Reads a bucket into memory. It is empty if it does not exist.</summary>
    public BackendBucket ReadBucket(string bucket)
    {
        var pairs = new List<(byte[] Key, byte[] Value)>();
        ReadPairs(bucket, (key, value) => pairs.Add((key.ToArray(), value.ToArray())));
        return new BackendBucket(bucket, pairs);
    }

    /// <summary>Reads all buckets into memory, in order.</summary>
    public List<BackendBucket> ReadBuckets() => [.. Buckets.Select(ReadBucket)];

    /// <summary>Returns the greatest key of a bucket; null if it has none.</summary>
    public byte[]? FindLastKey(string bucket) =>
        Descend(bucket, static branch => branch.Count - 1) is { Count: > 0 } leaf ? leaf.KeyAt(leaf.Count - 1).ToArray() : null;

    /// <summary>Returns a key's value and its offset in the file, or null if the bucket or key is missing.</summary>
    public (byte[] Value, long Offset)? Find(string bucket, string key)
    {
        var wanted = Encoding.ASCII.GetBytes(key);
        if (Descend(bucket, LastUpToKey) is not { Count: > 0 } leaf)
        {
            return null;
        }

        var found = LastUpToKey(leaf);
        return leaf.KeyAt(found).SequenceEqual(wanted) ? (leaf.ValueAt(found).ToArray(), leaf.Offset + leaf.ValueOffsetAt(found)) : null;

        int LastUpToKey(NodeReader node) =>
            Enumerable.Range(0, node.Count).LastOrDefault(element => node.KeyAt(element).SequenceCompareTo(wanted) <= 0);
    }

    /// <summary>Returns the value of a key, or null if the bucket or key is missing.</summary>
    public byte[]? ReadValue(string bucket, string key) => Find(bucket, key)?.Value;

    /// <summary>Returns whether the bucket has any key, or null if it does not exist.</summary>
    public bool? HasKeys(string bucket)
    {
        if (Roots.Find(other => other.Name == bucket) is not { } found)
        {
            return null;
        }

        var root = new NodeReader(this);
        root.Read(found.Root);

        // bbolt stores an empty bucket inline, as a value that consists of two headers.
        return root.Count > 0 || found.ValueBytes == BoltLayout.BucketHeaderBytes + BoltLayout.PageHeaderBytes
            ? root.Count > 0
            : throw Malformed(found.Root.Offset, $"the bucket \"{bucket}\" has room for keys, but says that it has none");
    }

    public long Offset(ulong page) => page <= int.MaxValue
        ? (long)page * PageBytes
        : throw Malformed(offset: null, $"it refers to page {page}");

    public DataDirectoryException Malformed(long? offset, string problem) => DataDirectoryException.BackendDamaged(
        File.Path, offset, $"is not a whole etcd 3 backend: {problem}",
        "Run \"netcdctl recover\" or, if there never were v3 keys, move the file away.");

    private List<Bucket> ReadRoots()
    {
        var roots = new List<Bucket>();
        new BoltTreeWalker(this, Ignore) { OnNode = AddRoots }.Read(Root);
        return roots;

        void AddRoots(NodeReader node)
        {
            for (var i = 0; node.IsLeaf && i < node.Count; i++)
            {
                roots.Add(new Bucket(Encoding.ASCII.GetString(node.KeyAt(i)), node.ChildAt(i), node.ValueAt(i).Length));
            }
        }
    }

    /// <summary>Follows the children that a function chooses, down to a leaf. Returns null if the bucket does not exist.</summary>
    private NodeReader? Descend(string bucket, Func<NodeReader, int> choose)
    {
        if (FindBucket(bucket) is not { } root)
        {
            return null;
        }

        var node = new NodeReader(this);
        node.Read(root);
        for (var depth = 0; !node.IsLeaf; depth++)
        {
            if (depth == DepthMax || node.Count == 0)
            {
                throw Malformed(node.Offset, "its tree has no end");
            }

            node.Read(node.ChildAt(choose(node)));
        }

        return node;
    }

    /// <summary>
    /// Tries each page size, as bbolt does. It is that of the machine that created the file, and only a meta page records it.
    /// </summary>
    private BoltMeta? FindSecondMeta()
    {
        for (var pageBytes = BoltLayout.PageBytesMin; pageBytes <= BoltLayout.PageBytesMax; pageBytes *= 2)
        {
            if (ReadMeta(pageBytes) is { } meta && meta.PageBytes == pageBytes)
            {
                return meta;
            }
        }

        return null;
    }

    private BoltMeta? ReadMeta(long offset)
    {
        Span<byte> page = stackalloc byte[BoltMeta.Bytes];
        return File.Read(offset, page) == page.Length ? BoltMeta.Read(page, File.Path) : null;
    }

    private sealed record Bucket(string Name, NodePlace Root, int ValueBytes);
}
