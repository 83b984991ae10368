using System.Buffers.Binary;
using Netcd.Disk.Files;
using Netcd.Disk.Segments;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Backend.Bolt;

/// <summary>Visits all key-value pairs of a bbolt tree, and verifies each node that has a checksum.</summary>
internal sealed class BoltTreeWalker(BoltReader reader, IFile file, PairVisitor visit)
{
    private const int ReadAheadBytes = 256 * 1024;

    private readonly long _fileBytes = file.Length;
    private readonly List<Element> _elements = [];
    private byte[] _window = [];
    private long _windowOffset;
    private int _windowBytes;
    private int _element;
    private long _nodes;
    private long _bytes;

    /// <summary>If not empty, only greater keys are visited.</summary>
    public byte[] After { get; init; } = [];

    /// <summary>The walk ends with the page in which the visited pairs reach this size.</summary>
    public long BytesMax { get; init; } = long.MaxValue;

    /// <summary>Called for each node, before its pairs or children.</summary>
    public Action<WalkedNode>? OnNode { get; init; }

    /// <summary>The offset in its node and the CRC of the value that is being visited. Needs <see cref="OnNode"/>.</summary>
    public (int Offset, uint Crc) Value => (_elements[_element].Start + _elements[_element].KeyBytes, _elements[_element].ValueCrc);

    /// <param name="nodeOffset">The offset of the tree's root.</param>
    /// <param name="depth">The number of pages above it. Limited so that a cycle cannot overflow the stack.</param>
    /// <returns>False if it has ended at <see cref="BytesMax"/>.</returns>
    public bool Read(long nodeOffset, int depth = 0)
    {
        if (++_nodes > (_fileBytes / reader.PageBytes) + 1 || depth > BoltReader.DepthMax)
        {
            throw reader.Malformed($"the page at byte {nodeOffset} is in its tree twice");
        }

        var node = ReadNode(nodeOffset);
        var (flags, count) = (BinaryPrimitives.ReadUInt16LittleEndian(node[8..]), BinaryPrimitives.ReadUInt16LittleEndian(node[10..]));
        if (flags is not (BoltLayout.LeafFlag or BoltLayout.BranchFlag))
        {
            throw reader.Malformed($"the page at byte {nodeOffset} has flags {flags:x}");
        }

        var (isLeaf, isInline) = (flags == BoltLayout.LeafFlag, depth == 0 && BinaryPrimitives.ReadUInt64LittleEndian(node) == 0);
        if (node.Length < BoltLayout.StartOf(count) || (count == 0 && !isInline && nodeOffset != reader.RootOffset))
        {
            throw reader.Malformed($"the page at byte {nodeOffset} has {count} elements");
        }

        var (end, hasChecksum) = ReadElements(node, count, isLeaf, nodeOffset);
        OnNode?.Invoke(new WalkedNode(nodeOffset, isInline ? 0 : node.Length / reader.PageBytes, end, isLeaf, count, hasChecksum));
        if (!isLeaf)
        {
            return ChildrenOf(node).All(page => Read(reader.Offset(page), depth + 1)); // This overwrites the window.
        }

        for (_element = 0; _element < count; _element++)
        {
            var element = _elements[_element];
            if (node.Slice(element.Start, element.KeyBytes) is var key && !IsSkipped(key))
            {
                _bytes += element.KeyBytes + element.ValueBytes;
                visit(key, node.Slice(element.Start + element.KeyBytes, element.ValueBytes));
            }
        }

        return _bytes < BytesMax;
    }

    private (int End, bool HasChecksum) ReadElements(ReadOnlySpan<byte> node, int count, bool isLeaf, long nodeOffset)
    {
        var end = BoltLayout.StartOf(count);
        var hasChecksum = count > 0 && StartOfKey(node, 0, isLeaf) == end + NodeChecksum.Bytes;
        var checksum = hasChecksum ? new NodeChecksum(node, count) : default;
        end += hasChecksum ? NodeChecksum.Bytes : 0;
        _elements.Clear();
        for (var i = 0; i < count; i++)
        {
            var element = node[BoltLayout.StartOf(i)..];
            var keyBytes = BinaryPrimitives.ReadUInt32LittleEndian(element[(isLeaf ? 8 : 4)..]);
            var valueBytes = isLeaf ? BinaryPrimitives.ReadUInt32LittleEndian(element[12..]) : 0;
            if (StartOfKey(node, i, isLeaf) != end || (long)end + keyBytes + valueBytes > node.Length)
            {
                throw reader.Malformed($"element {i} of the page at byte {nodeOffset} is out of place, or passes its end");
            }

            var crc = hasChecksum || OnNode is not null ? Crc32C.Update(0, node.Slice(end + (int)keyBytes, (int)valueBytes)) : 0;
            if (hasChecksum)
            {
                checksum.Add(node.Slice(end, (int)keyBytes), crc);
            }

            _elements.Add(new Element(end, (int)keyBytes, (int)valueBytes, crc));
            end += (int)(keyBytes + valueBytes);
        }

        return !hasChecksum || checksum.Value == BinaryPrimitives.ReadUInt32LittleEndian(node[BoltLayout.StartOf(count)..])
            ? (end, hasChecksum)
            : throw BackendChecksums.Mismatch(file, nodeOffset, nodeOffset + end);
    }

    private static long StartOfKey(ReadOnlySpan<byte> node, int element, bool isLeaf) => BoltLayout.StartOf(element)
        + (long)BinaryPrimitives.ReadUInt32LittleEndian(node[(BoltLayout.StartOf(element) + (isLeaf ? 4 : 0))..]);

    private List<ulong> ChildrenOf(ReadOnlySpan<byte> node)
    {
        var pages = new List<ulong>(_elements.Count);
        for (var i = 0; i < _elements.Count; i++)
        {
            if (IsSkipped(node.Slice(_elements[i].Start, _elements[i].KeyBytes)))
            {
                pages.Clear(); // The earlier children have only smaller keys.
            }

            pages.Add(BinaryPrimitives.ReadUInt64LittleEndian(node[(BoltLayout.StartOf(i) + 8)..]));
        }

        return pages;
    }

    private bool IsSkipped(ReadOnlySpan<byte> key) => After.Length > 0 && key.SequenceCompareTo(After) <= 0;

    /// <summary>Reads a page with its overflow pages. For an inline bucket, it also reads some of the bytes that follow.</summary>
    private ReadOnlySpan<byte> ReadNode(long offset)
    {
        var page = ReadWindow(offset, reader.PageBytes);
        if (page.Length < BoltLayout.PageHeaderBytes)
        {
            throw reader.Malformed($"it ends before byte {offset + BoltLayout.PageHeaderBytes}");
        }

        var nodeBytes = (1L + BinaryPrimitives.ReadUInt32LittleEndian(page[12..])) * reader.PageBytes;
        return nodeBytes == reader.PageBytes ? page
            : nodeBytes <= Math.Min(_fileBytes - offset, Array.MaxLength) ? ReadWindow(offset, (int)nodeBytes)
            : throw reader.Malformed($"the page at byte {offset} extends past the end of the file");
    }

    /// <summary>Returns bytes of the file, fewer at its end. Reads ahead while the nodes follow each other.</summary>
    private ReadOnlySpan<byte> ReadWindow(long offset, int bytes)
    {
        var start = offset - _windowOffset;
        if (start < 0 || start + bytes > _windowBytes)
        {
            var isNext = start > 0 && start <= _windowBytes;
            var wanted = Math.Max(bytes, isNext ? Math.Min(2 * _windowBytes, ReadAheadBytes) : 0);
            _window = _window.Length >= wanted ? _window : new byte[wanted];
            (_windowOffset, _windowBytes, start) = (offset, file.Read(offset, _window.AsSpan(0, wanted)), 0);
        }

        return _window.AsSpan((int)start, Math.Min(bytes, _windowBytes - (int)start));
    }

    private readonly record struct Element(int Start, int KeyBytes, int ValueBytes, uint ValueCrc);
}

/// <summary>A node of a tree that is being read.</summary>
/// <param name="Offset">Its place in the file.</param>
/// <param name="Pages">Its pages; 0 for an inline bucket.</param>
/// <param name="Bytes">The used part of them.</param>
/// <param name="IsLeaf">False for a branch.</param>
/// <param name="Count">The number of its pairs or children.</param>
/// <param name="HasChecksum">Whether netcd wrote it with a checksum.</param>
internal readonly record struct WalkedNode(long Offset, int Pages, int Bytes, bool IsLeaf, int Count, bool HasChecksum);
