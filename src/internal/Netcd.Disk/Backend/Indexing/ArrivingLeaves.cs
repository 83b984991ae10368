using System.Buffers;
using System.Buffers.Binary;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Files;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Backend.Indexing;

/// <summary>Verifies the leaves of a new <c>db</c> while it is written, and keeps what a load needs of them. Not thread-safe.</summary>
/// <remarks>
/// As with the saved index, a leaf counts only if its parent has its page and its sum. So whatever is missing here, such as all of an
/// etcd's file or all after a damaged node, is only read from the file.
/// </remarks>
/// <param name="file">The file.</param>
/// <param name="writeHeader">Leaves a long value out of a record.</param>
internal sealed class ArrivingLeaves(IFile file, HeaderWriter writeHeader)
{
    private readonly Queue<(StoredLeaf Leaf, byte[] Headers)> _leaves = new();
    private readonly ArrayBufferWriter<byte> _headers = new();
    private readonly ArrayBufferWriter<byte> _header = new();
    private BoltReader? _reader;
    private long _next; // The offset of the next node.

    /// <summary>The size that the first meta page announces; null until that is written, or if it is invalid.</summary>
    public long? ExpectedBytes => _reader?.EndOffset;

    /// <summary>Takes the next bytes, once they are in the file.</summary>
    public void Add(long offset, byte[] written, int bytes)
    {
        if (offset == 0 && bytes >= BoltMeta.Bytes && BoltMeta.Read(written, file.Path) is { } meta)
        {
            _reader = new BoltReader(file, meta);
            _next = meta.HasSums && _reader.IsUnmodified ? _reader.Offset(BoltLayout.HeaderPages) : long.MaxValue;
        }

        if (_reader is not { } reader)
        {
            return;
        }

        var end = Math.Min(offset + bytes, reader.EndOffset);
        var inBuffer = new NodeReader(reader, offset, written, bytes);
        Span<byte> head = stackalloc byte[BoltLayout.PageHeaderBytes];
        while (_next <= end - reader.PageBytes)
        {
            var isInBuffer = _next >= offset;
            var pageHeader = isInBuffer ? written.AsSpan((int)(_next - offset)) : head[..file.Read(_next, head)];
            var nodeEnd = _next + ((1L + BinaryPrimitives.ReadUInt32LittleEndian(pageHeader[12..])) * reader.PageBytes);
            if (nodeEnd > end)
            {
                return;
            }

            _next = TryAdd(isInBuffer ? inBuffer : new NodeReader(reader)) ? nodeEnd : long.MaxValue;
        }
    }

    /// <summary>Returns the source of the leaves for a load; null if that needs their values.</summary>
    public Func<NodePlace, StoredLeaf?>? To(HeaderVisitor? visit) => visit is null ? null : place => TryTake(place, visit);

    /// <summary>Passes on the records of the next leaf, if that is the one that a parent points to.</summary>
    private StoredLeaf? TryTake(NodePlace place, HeaderVisitor visit)
    {
        if (!_leaves.TryPeek(out var next) || (next.Leaf.Offset, next.Leaf.Sum) != (place.Offset, place.Sum))
        {
            return null;
        }

        var headers = _leaves.Dequeue().Headers.AsSpan();
        foreach (var value in next.Leaf.Values)
        {
            var header = headers.Slice(sizeof(int), BinaryPrimitives.ReadInt32LittleEndian(headers));
            visit(new RevisionKey(value.Id.Main, value.Id.Sub, value.IsTombstone), header, value.Bytes);
            headers = headers[(sizeof(int) + header.Length)..];
        }

        return next.Leaf;
    }

    /// <returns>False if the node is damaged.</returns>
    private bool TryAdd(NodeReader node)
    {
        try
        {
            node.Read(new NodePlace(_next, Sum: null, IsInline: false));
        }
        catch (IOException failure) when (Damage.Of(failure) is not null)
        {
            return false;
        }

        if (node is not { IsLeaf: true, HasChecksum: true } || StoredLeaf.TryRead(node, after: null) is not { } leaf)
        {
            return true; // It is no leaf of the keys.
        }

        _headers.ResetWrittenCount();
        for (var i = 0; i < node.Count; i++)
        {
            _header.ResetWrittenCount();
            writeHeader(node.ValueAt(i), _header);
            BinaryPrimitives.WriteInt32LittleEndian(_headers.GetSpan(sizeof(int)), _header.WrittenCount);
            _headers.Advance(sizeof(int));
            _headers.Write(_header.WrittenSpan);
        }

        _leaves.Enqueue((leaf, _headers.WrittenSpan.ToArray()));
        return true;
    }
}
