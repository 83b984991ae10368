using System.Buffers.Binary;
using Netcd.Disk.Backend.Bolt;

namespace Netcd.Disk.Backend;

/// <summary>Walks the pairs in a piece of what <see cref="SnapshotBackend"/> writes, whichever bucket they are in.</summary>
/// <param name="piece">It starts with a page. The walk ends at the first bytes that are no page.</param>
public ref struct LeafPairs(ReadOnlySpan<byte> piece)
{
    private ReadOnlySpan<byte> _rest = piece;
    private ReadOnlySpan<byte> _leaf;
    private int _count;
    private int _next;

    public ReadOnlySpan<byte> Key { get; private set; }

    public ReadOnlySpan<byte> Value { get; private set; }

    public bool MoveNext()
    {
        while (_next == _count)
        {
            if (!TakeNode())
            {
                return false;
            }
        }

        var element = _leaf[BoltLayout.StartOf(_next++)..];
        var (offset, keyBytes, valueBytes) = (ReadNumber(element[4..]), ReadNumber(element[8..]), ReadNumber(element[12..]));
        if (offset + keyBytes + valueBytes > element.Length)
        {
            return false;
        }

        Key = element.Slice((int)offset, (int)keyBytes);
        Value = element.Slice((int)(offset + keyBytes), (int)valueBytes);
        return true;
    }

    private static long ReadNumber(ReadOnlySpan<byte> bytes) => BinaryPrimitives.ReadUInt32LittleEndian(bytes);

    private bool TakeNode()
    {
        var bytes = _rest.Length < BoltLayout.PageBytes ? long.MaxValue : (ReadNumber(_rest[12..]) + 1) * BoltLayout.PageBytes;
        if (bytes > _rest.Length)
        {
            return false;
        }

        var isLeaf = BinaryPrimitives.ReadUInt16LittleEndian(_rest[8..]) == BoltLayout.LeafFlag;
        _count = isLeaf ? BinaryPrimitives.ReadUInt16LittleEndian(_rest[10..]) : 0;
        _next = 0;
        _leaf = _rest[..(int)bytes];
        _rest = _rest[(int)bytes..];
        return BoltLayout.StartOf(_count) <= bytes;
    }
}
