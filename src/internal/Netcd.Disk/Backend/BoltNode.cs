using System.Buffers;
using System.Buffers.Binary;

namespace Netcd.Disk.Backend;

/// <summary>A bbolt node under construction: a leaf with keys and values, or a branch with keys and child pages.</summary>
internal sealed class BoltNode(ushort flags)
{
    private readonly List<Element> _elements = [];
    private readonly ArrayBufferWriter<byte> _data = new(BoltLayout.PageBytes);

    public int Bytes => BoltLayout.PageHeaderBytes + (_elements.Count * BoltLayout.ElementBytes) + _data.WrittenCount;

    public int Count => _elements.Count;

    public bool HasRoomFor(int bytes) => Bytes + BoltLayout.ElementBytes + bytes <= BoltLayout.PageBytes;

    public void AddPair(uint pairFlags, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        _elements.Add(new Element(key.Length, value.Length, pairFlags));
        _data.Write(key);
        _data.Write(value);
    }

    public void AddChild(ReadOnlySpan<byte> key, ulong page)
    {
        _elements.Add(new Element(key.Length, ValueBytes: 0, page));
        _data.Write(key);
    }

    public void Clear()
    {
        _elements.Clear();
        _data.ResetWrittenCount();
    }

    public void WriteTo(Span<byte> target, ulong page, int overflow)
    {
        BoltLayout.WritePageHeader(target, page, flags, _elements.Count, overflow);
        var start = BoltLayout.PageHeaderBytes;
        var data = start + (_elements.Count * BoltLayout.ElementBytes);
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

    private readonly record struct Element(int KeyBytes, int ValueBytes, ulong FlagsOrPage);
}
