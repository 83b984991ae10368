using System.Buffers;
using System.Buffers.Binary;
using Netcd.Disk.Segments;

namespace Netcd.Disk.Backend.Bolt;

/// <summary>A bbolt node under construction: a leaf with keys and values, or a branch with keys and child pages.</summary>
/// <param name="flags">Its kind.</param>
/// <param name="pageBytes">The page size of its file.</param>
/// <param name="hasChecksum">Whether it gets a <see cref="NodeChecksum"/>.</param>
internal sealed class BoltNode(ushort flags, int pageBytes, bool hasChecksum)
{
    /// <summary>A leaf grows by more pages until at most one part in this many is unused.</summary>
    private const int UnusedShareMax = 5;

    private readonly List<Element> _elements = [];
    private readonly ArrayBufferWriter<byte> _data = new(pageBytes);

    /// <summary>Whether only its size is needed.</summary>
    public bool IsMeasured { get; init; }

    public int Bytes => InlineBytes + (hasChecksum ? NodeChecksum.Bytes : 0);

    /// <summary>Its size in the value of a bucket, where it has no checksum.</summary>
    public int InlineBytes => BoltLayout.StartOf(_elements.Count) + _data.WrittenCount;

    public int Pages => (Bytes + pageBytes - 1) / pageBytes;

    public int Count => _elements.Count;

    /// <summary>Where the keys and values begin.</summary>
    public int DataOffset => Bytes - _data.WrittenCount;

    public static bool IsSparse(int bytes, int pages, int pageBytes) =>
        ((long)pages * pageBytes) - bytes > (long)pages * pageBytes / UnusedShareMax;

    /// <summary>Whether an element of this size fits without another page.</summary>
    public bool HasRoomFor(int bytes) => Bytes + BoltLayout.ElementBytes + (long)bytes <= (long)Pages * pageBytes;

    /// <summary>Whether a pair of this size should begin the next leaf.</summary>
    public bool IsFullFor(int bytes) => !HasRoomFor(bytes) && !IsSparse(Bytes, Pages, pageBytes);

    public void AddPair(uint pairFlags, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        AddPair(pairFlags, key, value, hasChecksum && !IsMeasured ? Crc32C.Update(0, value) : 0);

    /// <summary>Adds a pair whose value has a known CRC. If it is damaged, it stays so.</summary>
    public void AddPair(uint pairFlags, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, uint valueCrc)
    {
        _elements.Add(new Element(key.Length, value.Length, pairFlags, valueCrc));
        _data.Write(key);
        var target = _data.GetSpan(value.Length);
        if (!IsMeasured)
        {
            value.CopyTo(target);
        }

        _data.Advance(value.Length);
    }

    public void AddChild(ReadOnlySpan<byte> key, ulong page)
    {
        _elements.Add(new Element(key.Length, ValueBytes: 0, page, ValueCrc: 0));
        _data.Write(key);
    }

    public void Clear()
    {
        _elements.Clear();
        _data.ResetWrittenCount();
    }

    /// <param name="target">At least <see cref="Bytes"/>. The rest is cleared.</param>
    /// <param name="page">Its first page.</param>
    public void WriteTo(Span<byte> target, ulong page)
    {
        Write(target, page, Pages - 1, DataOffset);
        target[Bytes..].Clear();
        if (!hasChecksum)
        {
            return;
        }

        var (checksum, at) = (new NodeChecksum(target, Count), DataOffset);
        foreach (var element in _elements)
        {
            checksum.Add(target.Slice(at, element.KeyBytes), element.ValueCrc);
            at += element.KeyBytes + element.ValueBytes;
        }

        BinaryPrimitives.WriteUInt32LittleEndian(target[BoltLayout.StartOf(Count)..], checksum.Value);
    }

    public void WriteInlineTo(Span<byte> target) => Write(target, page: 0, overflow: 0, BoltLayout.StartOf(Count));

    private void Write(Span<byte> target, ulong page, int overflow, int data)
    {
        BoltLayout.WritePageHeader(target, page, flags, _elements.Count, overflow);
        var start = BoltLayout.PageHeaderBytes;
        _data.WrittenSpan.CopyTo(target[data..]);
        foreach (var element in _elements)
        {
            WriteElement(target.Slice(start, BoltLayout.ElementBytes), element, data - start);
            start += BoltLayout.ElementBytes;
            data += element.KeyBytes + element.ValueBytes;
        }
    }

    private void WriteElement(Span<byte> target, Element element, int offset)
    {
        if (flags == BoltLayout.BranchFlag)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(target, (uint)offset);
            BinaryPrimitives.WriteUInt32LittleEndian(target[4..], (uint)element.KeyBytes);
            BinaryPrimitives.WriteUInt64LittleEndian(target[8..], element.FlagsOrPage);
            return;
        }

        BinaryPrimitives.WriteUInt32LittleEndian(target, (uint)element.FlagsOrPage);
        BinaryPrimitives.WriteUInt32LittleEndian(target[4..], (uint)offset);
        BinaryPrimitives.WriteUInt32LittleEndian(target[8..], (uint)element.KeyBytes);
        BinaryPrimitives.WriteUInt32LittleEndian(target[12..], (uint)element.ValueBytes);
    }

    private readonly record struct Element(int KeyBytes, int ValueBytes, ulong FlagsOrPage, uint ValueCrc);
}
