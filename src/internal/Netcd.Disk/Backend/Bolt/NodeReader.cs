using System.Buffers.Binary;
using Netcd.Disk.Files;
using Netcd.Wire;

namespace Netcd.Disk.Backend.Bolt;

/// <summary>Reads and verifies one node at a time. Its properties describe the last one.</summary>
internal sealed class NodeReader(BoltReader reader)
{
    private const int ReadAheadBytes = 256 * 1024;

    private readonly IFile _file = reader.File;
    private readonly long _fileBytes = reader.File.Length;
    private readonly List<Element> _elements = [];
    private byte[] _window = [];
    private long _windowOffset;
    private int _windowBytes;
    private int _sumsStart;
    private bool _hasSums;
    private int _end;

    /// <summary>Reads only nodes that lie within a buffer, which has the file's bytes from an offset on.</summary>
    public NodeReader(BoltReader reader, long offset, byte[] buffer, int bytes)
        : this(reader) => (_windowOffset, _window, _windowBytes) = (offset, buffer, bytes);

    public long Offset { get; private set; }

    /// <summary>0 for an inline bucket.</summary>
    public int Pages { get; private set; }

    public bool IsLeaf { get; private set; }

    /// <summary>The number of its pairs or children.</summary>
    public int Count => _elements.Count;

    /// <summary>Whether netcd wrote it with a checksum.</summary>
    public bool HasChecksum { get; private set; }

    /// <summary>Whether it has a checksum, which matches. It may still be an older node than its parent points to.</summary>
    public bool IsIntact { get; private set; }

    /// <summary>Whether it is a leaf of the tree of buckets.</summary>
    public bool HasBuckets =>
        IsLeaf && Count > 0 && BinaryPrimitives.ReadUInt32LittleEndian(Node[BoltLayout.StartOf(0)..]) == BoltLayout.BucketFlag;

    /// <summary>What a parent must store to vouch for it.</summary>
    public uint Sum { get; private set; }

    private ReadOnlySpan<byte> Node => _window.AsSpan((int)(Offset - _windowOffset));

    /// <exception cref="DataDirectoryException">The node is damaged, or is not the one that its parent points to.</exception>
    public void Read(NodePlace place)
    {
        Parse(place);
        if (HasChecksum && !IsIntact)
        {
            throw BackendChecksums.Mismatch(_file, Offset, Offset + _end);
        }

        var isElsewhere = !place.IsInline && BinaryPrimitives.ReadInt64LittleEndian(Node) != Offset / reader.PageBytes;
        if (isElsewhere || (place.Sum ?? Sum) != Sum)
        {
            throw BackendChecksums.Stale(_file, Offset, Offset + _end);
        }
    }

    /// <summary>Reads a node even if its checksums do not match. Returns false if the bytes are no node, or cannot be read.</summary>
    public bool TryParse(NodePlace place)
    {
        try
        {
            Parse(place);
            return true;
        }
        catch (IOException failure) when (Damage.Of(failure) is not null)
        {
            return false;
        }
    }

    public ReadOnlySpan<byte> KeyAt(int element) => Node.Slice(_elements[element].Start, _elements[element].KeyBytes);

    public ReadOnlySpan<byte> ValueAt(int element) => Node.Slice(ValueOffsetAt(element), _elements[element].ValueBytes);

    /// <summary>Returns the offset of a value in the node.</summary>
    public int ValueOffsetAt(int element) => _elements[element].Start + _elements[element].KeyBytes;

    public uint ValueCrcAt(int element) => _elements[element].ValueCrc;

    /// <summary>Returns whether a pair of a leaf is as it was written, even if the leaf is not intact.</summary>
    public bool IsIntactAt(int element) => IsIntact || PairSumAt(element) == NodeChecksum.OfPair(KeyAt(element), ValueCrcAt(element));

    /// <summary>Returns the sum that a leaf stores for a pair; null if it has none.</summary>
    public uint? PairSumAt(int element)
    {
        var at = _sumsStart + (element * NodeChecksum.Bytes);
        return HasChecksum && at + NodeChecksum.Bytes <= Pages * reader.PageBytes
            ? BinaryPrimitives.ReadUInt32LittleEndian(Node[at..])
            : null;
    }

    /// <summary>Returns the child of a branch, or the root of a bucket in a leaf.</summary>
    public NodePlace ChildAt(int element)
    {
        if (IsLeaf && ValueAt(element).Length < BoltLayout.BucketHeaderBytes)
        {
            throw Malformed($"has no bucket in element {element}");
        }

        var page = BinaryPrimitives.ReadUInt64LittleEndian(IsLeaf ? ValueAt(element) : Node[(BoltLayout.StartOf(element) + 8)..]);
        if (IsLeaf && page == 0)
        {
            return new NodePlace(Offset + ValueOffsetAt(element) + BoltLayout.BucketHeaderBytes, Sum: null, IsInline: true);
        }

        uint? sum = _hasSums ? BinaryPrimitives.ReadUInt32LittleEndian(Node[(_sumsStart + (element * NodeChecksum.Bytes))..]) : null;
        return new NodePlace(reader.Offset(page), sum, IsInline: false);
    }

    private void Parse(NodePlace place)
    {
        Offset = place.Offset;
        var node = ReadPages();
        var flags = BinaryPrimitives.ReadUInt16LittleEndian(node[8..]);
        var count = BinaryPrimitives.ReadUInt16LittleEndian(node[10..]);
        if (flags is not (BoltLayout.LeafFlag or BoltLayout.BranchFlag))
        {
            throw Malformed($"has flags {flags:x}");
        }

        if (node.Length < BoltLayout.StartOf(count) || (count == 0 && !place.IsInline && Offset != reader.Root.Offset))
        {
            throw Malformed($"has {count} elements");
        }

        IsLeaf = flags == BoltLayout.LeafFlag;
        Pages = place.IsInline ? 0 : node.Length / reader.PageBytes;
        var checksum = ParseElements(node, count);
        _hasSums = reader.Meta.HasSums && HasChecksum && (!IsLeaf || HasBuckets);
        _end = _sumsStart + (_hasSums ? count * NodeChecksum.Bytes : 0);
        if (_end > node.Length)
        {
            throw Malformed("has no room for the sums of its children");
        }

        IsIntact = HasChecksum && checksum.Value == BinaryPrimitives.ReadUInt32LittleEndian(node[BoltLayout.StartOf(count)..]);
        Sum = checksum.SumWith(node[_sumsStart.._end]);
    }

    private NodeChecksum ParseElements(ReadOnlySpan<byte> node, int count)
    {
        var end = BoltLayout.StartOf(count);
        var checksum = new NodeChecksum(node, count);
        HasChecksum = count > 0 && StartOfKey(node, 0) == end + NodeChecksum.Bytes;
        end += HasChecksum ? NodeChecksum.Bytes : 0;
        _elements.Clear();
        for (var i = 0; i < count; i++)
        {
            var element = node[BoltLayout.StartOf(i)..];
            var keyBytes = BinaryPrimitives.ReadUInt32LittleEndian(element[(IsLeaf ? 8 : 4)..]);
            var valueBytes = IsLeaf ? BinaryPrimitives.ReadUInt32LittleEndian(element[12..]) : 0;
            if (StartOfKey(node, i) != end || (long)end + keyBytes + valueBytes > node.Length)
            {
                throw reader.Malformed(Offset, $"element {i} of the page at byte {Offset} is out of place, or passes its end");
            }

            var crc = Crc32C.Update(0, node.Slice(end + (int)keyBytes, (int)valueBytes));
            checksum.Add(node.Slice(end, (int)keyBytes), crc);
            _elements.Add(new Element(end, (int)keyBytes, (int)valueBytes, crc));
            end += (int)(keyBytes + valueBytes);
        }

        _sumsStart = end;
        return checksum;
    }

    private long StartOfKey(ReadOnlySpan<byte> node, int element) => BoltLayout.StartOf(element)
        + (long)BinaryPrimitives.ReadUInt32LittleEndian(node[(BoltLayout.StartOf(element) + (IsLeaf ? 4 : 0))..]);

    private DataDirectoryException Malformed(string problem) => reader.Malformed(Offset, $"the page at byte {Offset} {problem}");

    /// <summary>Reads a page with its overflow pages. For an inline bucket, it also reads some of the bytes that follow.</summary>
    private ReadOnlySpan<byte> ReadPages()
    {
        var page = ReadWindow(reader.PageBytes);
        if (page.Length < BoltLayout.PageHeaderBytes)
        {
            throw reader.Malformed(Offset, $"it ends before byte {Offset + BoltLayout.PageHeaderBytes}");
        }

        var nodeBytes = (1L + BinaryPrimitives.ReadUInt32LittleEndian(page[12..])) * reader.PageBytes;
        return nodeBytes == reader.PageBytes ? page
            : nodeBytes <= Math.Min(_fileBytes - Offset, Array.MaxLength) ? ReadWindow((int)nodeBytes)
            : throw Malformed("extends past the end of the file");
    }

    /// <summary>Returns bytes of the file, fewer at its end. Reads ahead while the nodes follow each other.</summary>
    private ReadOnlySpan<byte> ReadWindow(int bytes)
    {
        var start = Offset - _windowOffset;
        if (start < 0 || start + bytes > _windowBytes)
        {
            var isNext = start > 0 && start <= _windowBytes;
            Fill(bytes, wanted: Math.Max(bytes, isNext ? Math.Min(2 * _windowBytes, ReadAheadBytes) : 0));
            start = 0;
        }

        return _window.AsSpan((int)start, Math.Min(bytes, _windowBytes - (int)start));
    }

    private void Fill(int bytes, int wanted)
    {
        if (_window.Length < wanted)
        {
            _window = new byte[wanted];
        }

        _windowOffset = Offset;
        _windowBytes = 0;
        try
        {
            _windowBytes = _file.Read(Offset, _window.AsSpan(0, wanted));
        }
        catch (DiskFailedException) when (wanted > bytes)
        {
            Fill(bytes, wanted: bytes); // The unreadable sector may belong to another node, or to none.
        }
    }

    private readonly record struct Element(int Start, int KeyBytes, int ValueBytes, uint ValueCrc);
}
