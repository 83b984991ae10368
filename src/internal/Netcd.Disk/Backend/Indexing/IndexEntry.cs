using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.InPlace;
using Netcd.Wire;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Backend.Indexing;

/// <summary>All that a start needs of the leaves below one branch of <c>db</c>. The layout is in docs/formats/backend.md.</summary>
internal sealed class IndexEntry
{
    /// <summary>The salt, the checksum of all that follows it, the length, and the branch's page and sum.</summary>
    public const int HeadBytes = 28;

    /// <summary>Only very long keys make a larger entry. A start reads those from <c>db</c>.</summary>
    public const int BytesMax = 16 << 20;

    private const int CrcOffset = 8;
    private const int LengthOffset = 12;
    private const int PageOffset = 16;
    private const int SumOffset = 24;
    private const int VarintBytesMax = 10;

    private readonly byte[] _bytes;
    private readonly List<int> _headerStarts = []; // By leaf.

    /// <param name="bytes">An entry that <see cref="ReadSlot"/> has accepted.</param>
    public IndexEntry(byte[] bytes)
    {
        _bytes = bytes;
        var at = HeadBytes;
        var main = ReadRevision(bytes, ref at).Main;
        ReadRevision(bytes, ref at);
        for (var leaves = Read(bytes, ref at); leaves > 0; leaves--)
        {
            var offset = Read(bytes, ref at);
            var pages = (int)Read(bytes, ref at);
            var hasChecksum = Read(bytes, ref at) != 0;
            var sum = (uint)Read(bytes, ref at);
            var values = new StoredValue[Read(bytes, ref at)];
            foreach (ref var value in values.AsSpan())
            {
                main += Read(bytes, ref at);
                var sub = Read(bytes, ref at);
                var start = (int)Read(bytes, ref at);
                var length = (int)Read(bytes, ref at);
                var crc = BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(at));
                at += sizeof(uint);
                value = new StoredValue(new RevisionId(main, sub >> 1), isTombstone: (sub & 1) != 0, start, length, crc);
            }

            Leaves.Add(new StoredLeaf(offset, pages, hasChecksum, sum, values));
            _headerStarts.Add(at);
            for (var i = 0; i < values.Length; i++)
            {
                ReadHeader(ref at);
            }
        }
    }

    public List<StoredLeaf> Leaves { get; } = [];

    /// <summary>Returns the length that the head of an entry claims; null if the bytes are no head.</summary>
    public static int? ReadLength(ReadOnlySpan<byte> head, ulong salt) =>
        head.Length >= HeadBytes && BinaryPrimitives.ReadUInt64LittleEndian(head) == salt
        && BinaryPrimitives.ReadInt32LittleEndian(head[LengthOffset..]) is > HeadBytes and <= BytesMax and var length
            ? length
            : null;

    /// <summary>Verifies the entry at an offset. Returns null if it is damaged.</summary>
    public static IndexSlot? ReadSlot(ReadOnlySpan<byte> entry, long offset)
    {
        if (entry.Length <= HeadBytes || BinaryPrimitives.ReadUInt32LittleEndian(entry[CrcOffset..]) != CrcOf(entry))
        {
            return null;
        }

        var at = HeadBytes;
        var branch = new BoltPointer(
            BinaryPrimitives.ReadUInt64LittleEndian(entry[PageOffset..]), BinaryPrimitives.ReadUInt32LittleEndian(entry[SumOffset..]));
        return new IndexSlot(offset, entry.Length, branch, ReadRevision(entry, ref at), ReadRevision(entry, ref at));
    }

    /// <summary>Encodes a group from memory alone.</summary>
    /// <returns>Empty if it is too large, or if memory lacks one of its records, as after a compaction that has yet to reach it.</returns>
    public static ReadOnlySpan<byte> Encode(LeafGroup group, HeaderSource readHeaders, ulong salt, ArrayBufferWriter<byte> output)
    {
        var first = group.Values[0].Id;
        var last = group.Values[^1].Id;
        output.ResetWrittenCount();
        output.Write(stackalloc byte[HeadBytes]);
        Write(output, first.Main, first.Sub, last.Main, last.Sub, group.LeafCount);
        var main = first.Main;
        var done = 0;
        var leaves = 0;
        var leafEnd = 0;
        readHeaders(new(first.Main, first.Sub, IsTombstone: false), new(last.Main, last.Sub, IsTombstone: false), (key, header, bytes) =>
        {
            if (done == group.Values.Length || output.WrittenCount > BytesMax || !Describes(group.Values[done], key, header, bytes))
            {
                return;
            }

            if (done++ == leafEnd)
            {
                var leaf = group.LeafAt(leaves++);
                leafEnd += leaf.Values.Length;
                WriteLeaf(output, leaf, ref main);
            }

            Write(output, header.Length);
            output.Write(header);
        });
        if (done < group.Values.Length || output.WrittenCount > BytesMax)
        {
            return [];
        }

        var entry = MemoryMarshal.AsMemory(output.WrittenMemory).Span;
        var branch = group.Branch!.Value; // Only groups with a branch are saved.
        BinaryPrimitives.WriteUInt64LittleEndian(entry, salt);
        BinaryPrimitives.WriteInt32LittleEndian(entry[LengthOffset..], entry.Length);
        BinaryPrimitives.WriteUInt64LittleEndian(entry[PageOffset..], branch.Page);
        BinaryPrimitives.WriteUInt32LittleEndian(entry[SumOffset..], branch.Sum);
        BinaryPrimitives.WriteUInt32LittleEndian(entry[CrcOffset..], CrcOf(entry));
        return entry;
    }

    /// <summary>Visits the records of one of <see cref="Leaves"/>.</summary>
    public void ReadHeaders(int leaf, HeaderVisitor visit)
    {
        var at = _headerStarts[leaf];
        foreach (var value in Leaves[leaf].Values)
        {
            visit(new RevisionKey(value.Id.Main, value.Id.Sub, value.IsTombstone), ReadHeader(ref at), value.Bytes);
        }
    }

    private static bool Describes(StoredValue value, RevisionKey key, ReadOnlySpan<byte> header, int storedBytes) =>
        key == new RevisionKey(value.Id.Main, value.Id.Sub, value.IsTombstone) && storedBytes == value.Bytes
        && (header.Length < storedBytes || Crc32C.Update(0, header) == value.Crc);

    private static uint CrcOf(ReadOnlySpan<byte> entry) => Crc32C.Update(0, entry[LengthOffset..]);

    private static void WriteLeaf(ArrayBufferWriter<byte> output, StoredLeaf leaf, ref long main)
    {
        Write(output, leaf.Offset, leaf.Pages, leaf.HasChecksum ? 1 : 0, leaf.Sum, leaf.Values.Length);
        foreach (var value in leaf.Values)
        {
            Write(output, value.Id.Main - main, (value.Id.Sub << 1) | (value.IsTombstone ? 1L : 0), value.Offset, value.Bytes);
            BinaryPrimitives.WriteUInt32LittleEndian(output.GetSpan(sizeof(uint)), value.Crc);
            output.Advance(sizeof(uint));
            main = value.Id.Main;
        }
    }

    private static void Write(ArrayBufferWriter<byte> output, params ReadOnlySpan<long> numbers)
    {
        foreach (var number in numbers)
        {
            output.Advance(ProtoWriter.PutVarint(output.GetSpan(VarintBytesMax), (ulong)number));
        }
    }

    private static RevisionId ReadRevision(ReadOnlySpan<byte> entry, ref int at) => new(Read(entry, ref at), Read(entry, ref at));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static long Read(ReadOnlySpan<byte> entry, ref int at)
    {
        var isRead = ProtoReader.TryReadVarint(entry, ref at, out var number);
        Invariant.Holds(isRead);
        return (long)number;
    }

    private ReadOnlySpan<byte> ReadHeader(scoped ref int at)
    {
        var length = (int)Read(_bytes, ref at);
        at += length;
        return _bytes.AsSpan(at - length, length);
    }
}
