using System.Buffers;
using System.Buffers.Binary;
using Netcd.Wire;

namespace Netcd.Disk.Backend.Bolt;

/// <summary>A bbolt node under construction: a leaf with keys and values, or a branch with keys and child pages.</summary>
/// <param name="flags">Its kind.</param>
/// <param name="pageBytes">The page size of its file.</param>
/// <param name="hasChecksum">Whether it gets a <see cref="NodeChecksum"/>, and a sum for each element.</param>
internal sealed class BoltNode(ushort flags, int pageBytes, bool hasChecksum)
{
    /// <summary>A leaf grows by more pages until at most one part in this many is unused.</summary>
    private const int UnusedShareMax = 5;

    private readonly List<Element> _elements = [];
    private readonly List<uint> _sums = [];
    private readonly ArrayBufferWriter<byte> _data = new(pageBytes);

    /// <summary>Whether only its size is needed.</summary>
    public bool IsMeasured { get; init; }

    public int Bytes => DataOffset + DataBytes + (_sums.Count * NodeChecksum.Bytes);

    /// <summary>Its size in the value of a bucket, where it has no checksum.</summary>
    public int InlineBytes => BoltLayout.StartOf(_elements.Count) + _data.WrittenCount;

    public int Pages => (Bytes + pageBytes - 1) / pageBytes;

    public int Count => _elements.Count;

    /// <summary>Where the keys and values begin.</summary>
    public int DataOffset => BoltLayout.StartOf(Count) + (hasChecksum ? NodeChecksum.Bytes : 0);

    /// <summary>The size of the keys and values.</summary>
    public int DataBytes => _data.WrittenCount;

    public static bool IsSparse(int bytes, int pages, int pageBytes) =>
        ((long)pages * pageBytes) - bytes > (long)pages * pageBytes / UnusedShareMax;

    /// <summary>Whether an element of this size fits without another page.</summary>
    public bool HasRoomFor(int bytes) =>
        Bytes + BoltLayout.ElementBytes + (hasChecksum ? NodeChecksum.Bytes : 0) + (long)bytes <= (long)Pages * pageBytes;

    /// <summary>Whether a pair of this size should begin the next leaf.</summary>
    public bool IsFullFor(int bytes) => !HasRoomFor(bytes) && !IsSparse(Bytes, Pages, pageBytes);

    public void AddPair(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => AddPair(key, value, CrcOf(value));

    /// <summary>Adds a pair whose value has a known CRC. If it is damaged, it stays so.</summary>
    public void AddPair(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, uint valueCrc)
    {
        _elements.Add(new Element(key.Length, value.Length, FlagsOrPage: 0, valueCrc));
        _data.Write(key);
        var target = _data.GetSpan(value.Length);
        if (!IsMeasured)
        {
            value.CopyTo(target);
        }

        _data.Advance(value.Length);
        AddSum(NodeChecksum.OfPair(key, valueCrc));
    }

    /// <summary>Adds a bucket to a leaf that has only buckets. The sum of an inline one is 0.</summary>
    public void AddBucket(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value, uint sum)
    {
        _elements.Add(new Element(name.Length, value.Length, BoltLayout.BucketFlag, CrcOf(value)));
        _data.Write(name);
        _data.Write(value);
        AddSum(sum);
    }

    public void AddChild(ReadOnlySpan<byte> key, BoltPointer child)
    {
        _elements.Add(new Element(key.Length, ValueBytes: 0, child.Page, ValueCrc: 0));
        _data.Write(key);
        AddSum(child.Sum);
    }

    public void Clear()
    {
        _elements.Clear();
        _sums.Clear();
        _data.ResetWrittenCount();
    }

    /// <param name="target">At least <see cref="Bytes"/>. The rest is cleared.</param>
    /// <param name="page">Its first page.</param>
    public BoltPointer WriteTo(Span<byte> target, ulong page)
    {
        Write(target, page, Pages - 1, DataOffset);
        target[Bytes..].Clear();
        if (!hasChecksum)
        {
            return new BoltPointer(page, Sum: 0);
        }

        var checksum = new NodeChecksum(target, Count);
        var at = DataOffset;
        foreach (var element in _elements)
        {
            checksum.Add(target.Slice(at, element.KeyBytes), element.ValueCrc);
            at += element.KeyBytes + element.ValueBytes;
        }

        BinaryPrimitives.WriteUInt32LittleEndian(target[BoltLayout.StartOf(Count)..], checksum.Value);
        var sums = target[at..Bytes];
        for (var i = 0; i < _sums.Count; i++)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(sums[(i * NodeChecksum.Bytes)..], _sums[i]);
        }

        var hasChildren = flags == BoltLayout.BranchFlag || _elements is [{ FlagsOrPage: BoltLayout.BucketFlag }, ..];
        return new BoltPointer(page, checksum.SumWith(hasChildren ? sums : []));
    }

    public void WriteInlineTo(Span<byte> target) => Write(target, page: 0, overflow: 0, BoltLayout.StartOf(Count));

    private uint CrcOf(ReadOnlySpan<byte> value) => hasChecksum && !IsMeasured ? Crc32C.Update(0, value) : 0;

    private void AddSum(uint sum)
    {
        if (hasChecksum)
        {
            _sums.Add(sum);
        }
    }

    private void Write(Span<byte> target, ulong page, int overflow, int data)
    {
        Invariant.Holds(Count <= ushort.MaxValue);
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
