using System.Buffers.Binary;
using Netcd.Disk.Files;

namespace Netcd.Disk.Backend;

/// <summary>Visits all key-value pairs of a bbolt tree, reading one page at a time.</summary>
internal sealed class BoltTreeWalker(BoltReader reader, IFile file, Action<ReadOnlySpan<byte>, ReadOnlySpan<byte>> visit)
{
    private byte[] _node = new byte[reader.PageBytes];
    private long _nodes;
    private long _bytes;

    /// <summary>If not empty, only greater keys are visited.</summary>
    public byte[] After { get; init; } = [];

    /// <summary>The walk ends with the page in which the visited pairs reach this size.</summary>
    public long BytesMax { get; init; } = long.MaxValue;

    /// <param name="nodeOffset">The offset of the tree's root.</param>
    /// <param name="depth">The number of pages above it. Limited so that a cycle cannot overflow the stack.</param>
    /// <returns>False if it has ended at <see cref="BytesMax"/>.</returns>
    public bool Read(long nodeOffset, int depth = 0)
    {
        if (++_nodes > (file.Length / reader.PageBytes) + 1 || depth > BoltReader.DepthMax)
        {
            throw reader.Malformed($"the page at byte {nodeOffset} is in its tree twice");
        }

        var node = ReadNode(nodeOffset);
        var count = BinaryPrimitives.ReadUInt16LittleEndian(node[10..]);
        if (node.Length < BoltLayout.PageHeaderBytes + (count * BoltLayout.ElementBytes))
        {
            throw reader.Malformed($"the page at byte {nodeOffset} has {count} elements");
        }

        switch (BinaryPrimitives.ReadUInt16LittleEndian(node[8..]))
        {
            case BoltLayout.LeafFlag:
                ReadLeaf(node, count, nodeOffset);
                return _bytes < BytesMax;
            case BoltLayout.BranchFlag:
                return ChildrenOf(node, count).All(page => Read(reader.Offset(page), depth + 1)); // This overwrites the node buffer.
            case var flags:
                throw reader.Malformed($"the page at byte {nodeOffset} has flags {flags:x}");
        }
    }

    private static int StartOf(int element) => BoltLayout.PageHeaderBytes + (element * BoltLayout.ElementBytes);

    private List<ulong> ChildrenOf(ReadOnlySpan<byte> node, int count)
    {
        var pages = new List<ulong>(count);
        for (var i = 0; i < count; i++)
        {
            var element = node[StartOf(i)..];
            var start = StartOf(i) + (long)BinaryPrimitives.ReadUInt32LittleEndian(element);
            var keyBytes = BinaryPrimitives.ReadUInt32LittleEndian(element[4..]);
            if (start + keyBytes <= node.Length && IsSkipped(node.Slice((int)start, (int)keyBytes)))
            {
                pages.Clear(); // The earlier children have only smaller keys.
            }

            pages.Add(BinaryPrimitives.ReadUInt64LittleEndian(element[8..]));
        }

        return pages;
    }

    private bool IsSkipped(ReadOnlySpan<byte> key) => After.Length > 0 && key.SequenceCompareTo(After) <= 0;

    private void ReadLeaf(ReadOnlySpan<byte> node, int count, long nodeOffset)
    {
        for (var i = 0; i < count; i++)
        {
            var element = node.Slice(StartOf(i), BoltLayout.ElementBytes);
            var start = StartOf(i) + (long)BinaryPrimitives.ReadUInt32LittleEndian(element[4..]);
            var keyBytes = BinaryPrimitives.ReadUInt32LittleEndian(element[8..]);
            var valueBytes = BinaryPrimitives.ReadUInt32LittleEndian(element[12..]);
            if (start + keyBytes + valueBytes > node.Length)
            {
                throw reader.Malformed($"element {i} of the page at byte {nodeOffset} passes its end");
            }

            var key = node.Slice((int)start, (int)keyBytes);
            if (!IsSkipped(key))
            {
                _bytes += keyBytes + valueBytes;
                visit(key, node.Slice((int)(start + keyBytes), (int)valueBytes));
            }
        }
    }

    /// <summary>Reads a page with its overflow pages. For an inline bucket, it also reads some of the bytes that follow.</summary>
    private ReadOnlySpan<byte> ReadNode(long offset)
    {
        var bytes = file.Read(offset, _node.AsSpan(0, reader.PageBytes));
        if (bytes < BoltLayout.PageHeaderBytes)
        {
            throw reader.Malformed($"it ends before byte {offset + BoltLayout.PageHeaderBytes}");
        }

        var nodeBytes = (1L + BinaryPrimitives.ReadUInt32LittleEndian(_node.AsSpan(12))) * reader.PageBytes;
        if (nodeBytes == reader.PageBytes)
        {
            return _node.AsSpan(0, bytes);
        }

        if (nodeBytes > Math.Min(file.Length - offset, Array.MaxLength))
        {
            throw reader.Malformed($"the page at byte {offset} extends past the end of the file");
        }

        if (_node.Length < nodeBytes)
        {
            _node = new byte[nodeBytes];
        }

        file.Read(offset, _node.AsSpan(0, (int)nodeBytes));
        return _node.AsSpan(0, (int)nodeBytes);
    }
}
