using System.Buffers.Binary;
using System.Text;
using Netcd.Disk.Files;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Backend.Bolt;

/// <summary>Looks up buckets and keys in a bbolt file, in the tree of its current meta page.</summary>
internal sealed class BoltReader
{
    public const int DepthMax = 64;

    private readonly IFile _file;

    /// <summary>Throws <see cref="DataDirectoryException"/> if the file is not a bbolt file.</summary>
    public BoltReader(IFile file)
    {
        _file = file;
        var first = ReadMeta(offset: 0);
        var second = first is null ? FindSecondMeta() : ReadMeta(first.PageBytes);
        Meta = (first, second) switch
        {
            ({ } left, { } right) => left.Transaction > right.Transaction ? left : right,
            _ => first ?? second ?? throw Malformed("neither of its two meta pages is whole"),
        };
    }

    /// <summary>The commit that this reader sees.</summary>
    public BoltMeta Meta { get; }

    public ulong Transaction => Meta.Transaction;

    public int PageBytes => Meta.PageBytes;

    /// <summary>The offset of the tree of buckets.</summary>
    public long RootOffset => Offset(Meta.RootPage);

    /// <summary>The end of the last page. etcd preallocates more space after it.</summary>
    public long EndOffset => Offset(Meta.Pages);

    /// <summary>Whether netcd wrote the file as a whole, and nothing has committed to it since.</summary>
    public bool IsUnmodified => Transaction <= BoltMeta.NewFileTransaction;

    /// <summary>Whether netcd was the last to write to the file.</summary>
    public bool IsFromNetcd => IsUnmodified || Meta.IsSigned;

    /// <summary>The names of all buckets, in order.</summary>
    public IReadOnlyList<string> Buckets =>
        [.. LeafElements(RootOffset, []).Select(static bucket => Encoding.ASCII.GetString(bucket.Key))];

    /// <summary>Streams all key-value pairs of a bucket of any size, in order. Does nothing if the bucket does not exist.</summary>
    public void ReadPairs(string bucket, PairVisitor visit)
    {
        if (FindBucket(bucket) is { } root)
        {
            new BoltTreeWalker(this, _file, visit).Read(root);
        }
    }

    /// <summary>Streams the pairs after a key, up to the end of the page in which they reach a number of bytes.</summary>
    /// <returns>Whether no pair is left.</returns>
    public bool ReadSlice(string bucket, byte[] after, long bytes, PairVisitor visit) =>
        FindBucket(bucket) is not { } root || new BoltTreeWalker(this, _file, visit) { After = after, BytesMax = bytes }.Read(root);

    /// <summary>Returns the greatest key of a bucket; null if it has none.</summary>
    public byte[]? FindLastKey(string bucket)
    {
        var node = HasKeys(bucket) == true && FindBucket(bucket) is { } root ? ReadNode(root) : null;
        for (var depth = DepthMax; node is { IsLeaf: false, Elements: [.., var last] }; depth = DecrementDepth(depth))
        {
            node = ReadNode(Offset(last.ChildPage));
        }

        return node is null ? null : node.Elements.LastOrDefault()?.Key ?? throw Malformed($"the bucket \"{bucket}\" has an empty page");
    }

    public long Offset(ulong page) => page <= int.MaxValue
        ? (long)page * PageBytes
        : throw Malformed($"it refers to page {page}");

    public DataDirectoryException Malformed(string problem) => DataDirectoryException.BackendDamaged(
        _file.Path, offset: null, $"is not a whole etcd 3 backend: {problem}", "Restore it from a backup or move it away.");

    /// <summary>Returns the offset and length of a key's value, or null if the bucket or key is missing.</summary>
    public (long Offset, int Bytes)? Find(string bucket, string key)
    {
        if (FindBucket(bucket) is not { } root)
        {
            return null;
        }

        return FindElement(root, Encoding.ASCII.GetBytes(key), DepthMax) is { } element
            ? (element.ValueOffset, element.ValueBytes)
            : null;
    }

    /// <summary>Returns the value of a key in a small bucket, or null if the bucket or key is missing.</summary>
    public byte[]? ReadValue(string bucket, string key) => Find(bucket, key) is { } value ? ReadBytes(value.Offset, value.Bytes) : null;

    /// <summary>Returns whether the bucket has any key, or null if it does not exist.</summary>
    public bool? HasKeys(string bucket)
    {
        if (FindElement(RootOffset, Encoding.ASCII.GetBytes(bucket), DepthMax) is not { } element)
        {
            return null;
        }

        var hasKeys = ReadNode(RootOf(element)).Elements.Count != 0;

        // bbolt stores an empty bucket inline, as a value that consists of two headers.
        return hasKeys || element.ValueBytes == BoltLayout.BucketHeaderBytes + BoltLayout.PageHeaderBytes
            ? hasKeys
            : throw Malformed($"the bucket \"{bucket}\" has room for keys, but says that it has none");
    }

    /// <summary>Returns the offset of a bucket's root node, which has its own page or is inline after the bucket header.</summary>
    public long? FindBucket(string bucket)
    {
        var element = FindElement(RootOffset, Encoding.ASCII.GetBytes(bucket), DepthMax);
        return element is null ? null : RootOf(element);
    }

    /// <summary>Reads all buckets with their keys and values, in order.</summary>
    public List<BackendBucket> ReadBuckets()
    {
        var seen = new HashSet<long>();
        var buckets = new List<BackendBucket>();
        foreach (var bucket in LeafElements(RootOffset, seen))
        {
            var pairs = LeafElements(RootOf(bucket), seen)
                .Select(element => (element.Key, ReadBytes(element.ValueOffset, element.ValueBytes)));
            buckets.Add(new BackendBucket(Encoding.ASCII.GetString(bucket.Key), [.. pairs]));
        }

        return buckets;
    }

    private long RootOf(Element bucket)
    {
        var header = ReadBytes(bucket.ValueOffset, BoltLayout.BucketHeaderBytes);
        var page = BinaryPrimitives.ReadUInt64LittleEndian(header);
        return page != 0 ? Offset(page) : bucket.ValueOffset + BoltLayout.BucketHeaderBytes;
    }

    /// <param name="nodeOffset">The offset of the tree's root.</param>
    /// <param name="seen">The visited nodes, to detect cycles in a corrupt file. No node has two parents.</param>
    /// <param name="depth">The maximum remaining depth.</param>
    private List<Element> LeafElements(long nodeOffset, HashSet<long> seen, int depth = DepthMax)
    {
        if (!seen.Add(nodeOffset))
        {
            throw Malformed($"the page at byte {nodeOffset} is in its tree twice");
        }

        var node = ReadNode(nodeOffset);
        return node.IsLeaf
            ? node.Elements
            : [.. node.Elements.SelectMany(element => LeafElements(Offset(element.ChildPage), seen, DecrementDepth(depth)))];
    }

    private int DecrementDepth(int depth) => depth > 1 ? depth - 1 : throw Malformed("its tree has no end");

    private Element? FindElement(long nodeOffset, byte[] key, int depth)
    {
        var node = ReadNode(nodeOffset);
        if (node.IsLeaf)
        {
            return node.Elements.Find(element => element.Key.AsSpan().SequenceEqual(key));
        }

        var child = node.Elements.FindLast(element => element.Key.AsSpan().SequenceCompareTo(key) <= 0);
        return child is null ? null : FindElement(Offset(child.ChildPage), key, DecrementDepth(depth));
    }

    private Node ReadNode(long offset)
    {
        var header = ReadBytes(offset, BoltLayout.PageHeaderBytes);
        var flags = BinaryPrimitives.ReadUInt16LittleEndian(header.AsSpan(8));
        var count = BinaryPrimitives.ReadUInt16LittleEndian(header.AsSpan(10));
        if (flags is not (BoltLayout.BranchFlag or BoltLayout.LeafFlag))
        {
            throw Malformed($"the page at byte {offset} has flags {flags:x}");
        }

        var isLeaf = flags == BoltLayout.LeafFlag;
        var elements = new List<Element>(count);
        var keyBytes = 0L;
        for (var i = 0; i < count; i++)
        {
            elements.Add(ReadElement(offset + BoltLayout.PageHeaderBytes + (i * (long)BoltLayout.ElementBytes), isLeaf));
            if ((keyBytes += elements[i].Key.Length) > _file.Length)
            {
                throw Malformed($"the keys of the page at byte {offset} overlap");
            }
        }

        return new Node(isLeaf, elements);
    }

    private Element ReadElement(long offset, bool isLeaf)
    {
        var bytes = ReadBytes(offset, BoltLayout.ElementBytes).AsSpan();
        var position = BinaryPrimitives.ReadUInt32LittleEndian(bytes[(isLeaf ? 4 : 0)..]);
        var keyBytes = BinaryPrimitives.ReadUInt32LittleEndian(bytes[(isLeaf ? 8 : 4)..]);
        if (keyBytes > BoltLayout.PageBytesMax)
        {
            throw Malformed($"a key of {keyBytes} bytes at byte {offset}");
        }

        var key = ReadBytes(offset + position, (int)keyBytes);
        return new Element(
            key,
            offset + position + keyBytes,
            isLeaf ? (int)BinaryPrimitives.ReadUInt32LittleEndian(bytes[12..]) : 0,
            isLeaf ? 0 : BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..]));
    }

    /// <summary>Tries each page size, as bbolt does. It is that of the machine that created the file, and only a meta page tells.</summary>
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
        return _file.Read(offset, page) == page.Length ? BoltMeta.Read(page, _file.Path) : null;
    }

    private byte[] ReadBytes(long offset, int count)
    {
        if (count < 0 || count > _file.Length)
        {
            throw Malformed($"a value of {(uint)count} bytes at byte {offset}");
        }

        var bytes = new byte[count];
        return _file.Read(offset, bytes) == count ? bytes : throw Malformed($"it ends before byte {offset + count}");
    }

    private sealed record Node(bool IsLeaf, List<Element> Elements);

    private sealed record Element(byte[] Key, long ValueOffset, int ValueBytes, ulong ChildPage);
}
