using Netcd.Disk.Files;
using Netcd.Wire;

namespace Netcd.Disk.Segments;

/// <summary>Reads the records of one segment in order, and checks the frame, fields and CRC of each.</summary>
/// <param name="file">The segment.</param>
/// <param name="crc">The running CRC at the end of the previous segment; null to accept the one at the start of this segment.</param>
internal sealed class SegmentReader(IFile file, uint? crc)
{
    /// <summary>The largest size of a segment's first frame, and so the last offset at which its metadata can begin.</summary>
    public const int CrcFrameBytesMax = FrameHeader.Bytes + 8;

    private const int BufferBytesMin = 4096;
    private const int BufferBytesMax = 1024 * 1024;

    private byte[] _buffer = new byte[(int)Math.Clamp(file.Length, BufferBytesMin, BufferBytesMax)];
    private long _bufferOffset;
    private int _bufferCount;
    private int _dataStart;
    private int _dataBytes;

    /// <summary>The offset of the next frame, just after the last valid one.</summary>
    public long Offset { get; private set; }

    /// <summary>The running CRC after the last valid record; null before the first.</summary>
    public uint? Crc { get; private set; } = crc;

    public RecordType Type { get; private set; }

    /// <summary>The offset of the last valid record's frame.</summary>
    public long FrameOffset { get; private set; }

    /// <summary>The data of the last valid record. Usable until the next call to <see cref="Next"/>.</summary>
    public ReadOnlySpan<byte> Data => _buffer.AsSpan(_dataStart, _dataBytes);

    /// <summary>Whether any frame so far was padded, which only etcd 3.4 does.</summary>
    public bool HasPadding { get; private set; }

    /// <summary>Whether the last frame that etcd 3 would pad was padded; null if there was none. netcd never pads.</summary>
    public bool? EndsPadded { get; private set; }

    /// <summary>After <see cref="Next"/> has returned false: what is wrong at <see cref="Offset"/>, or null at a clean end.</summary>
    /// <remarks>A length field of zero counts as the end. This class does not check that only zeros follow.</remarks>
    public string? Problem { get; private set; }

    /// <summary>Goes on at a frame. <see cref="Crc"/> must be the one before it.</summary>
    public void Seek(long offset)
    {
        Offset = offset;
        (_bufferOffset, _bufferCount) = (offset, 0);
    }

    /// <summary>Advances to the next record. Returns false at the end, or at the first invalid frame.</summary>
    public bool Next()
    {
        var available = Fill(FrameHeader.Bytes);
        if (available < FrameHeader.Bytes)
        {
            return available != 0 && Fail($"{available} bytes are left, fewer than a length field has");
        }

        if (!FrameHeader.TryParse(View(FrameHeader.Bytes), out var header))
        {
            return Fail($"the length field {Convert.ToHexStringLower(View(FrameHeader.Bytes))} is not one");
        }

        if (header.RecordBytes == 0)
        {
            return false;
        }

        var frameBytes = (int)header.FrameBytes;
        available = Fill(frameBytes);
        if (available < frameBytes)
        {
            return Fail($"the length field says {frameBytes} bytes but the file has {available} left");
        }

        HasPadding |= header.PaddingBytes != 0;
        EndsPadded = header.RecordBytes % FrameHeader.Alignment == 0 ? EndsPadded : header.PaddingBytes != 0;
        return Check(View(frameBytes).Slice(FrameHeader.Bytes, header.RecordBytes), frameBytes);
    }

    /// <summary>Reads the record at the current offset as if it had this header. Returns false if it does not match.</summary>
    public bool TryReadWithHeader(FrameHeader header)
    {
        var frameBytes = (int)header.FrameBytes;
        return Fill(frameBytes) == frameBytes && Check(View(frameBytes)[FrameHeader.Bytes..], frameBytes);
    }

    /// <summary>Goes on after the invalid frame, or after the next if it has no known end.</summary>
    /// <remarks>That frame only yields the checksum that the others continue.</remarks>
    /// <returns>False if there is no such frame.</returns>
    public bool TrySkipDamage()
    {
        var frames = new FrameScanner(file, Offset, file.Length);
        if (!frames.Next())
        {
            return false;
        }

        Crc = frames.Record.Crc;
        Seek(frames.End);
        Problem = null;
        return true;
    }

    private bool Check(ReadOnlySpan<byte> record, int frameBytes)
    {
        if (!RecordLayout.TryParse(record, out var layout) || layout.Bytes != record.Length)
        {
            return Fail($"the {record.Length} bytes of the record are not the fields of one");
        }

        var data = record[layout.DataStart..];
        var expected = layout.Type == RecordType.Crc ? Crc ?? layout.Crc : Crc32C.Update(Crc ?? 0, data);
        if (layout.Crc != expected)
        {
            return Fail($"the checksum is {layout.Crc:x8}, expected {expected:x8}");
        }

        (Type, Crc, FrameOffset) = (layout.Type, expected, Offset);
        _dataStart = (int)(Offset - _bufferOffset) + FrameHeader.Bytes + layout.DataStart;
        _dataBytes = data.Length;
        Offset += frameBytes;
        return true;
    }

    private bool Fail(string problem)
    {
        Problem = problem;
        return false;
    }

    private ReadOnlySpan<byte> View(int count) => _buffer.AsSpan((int)(Offset - _bufferOffset), count);

    /// <summary>Buffers up to <paramref name="count"/> bytes from <see cref="Offset"/>, and returns how many are available.</summary>
    private int Fill(int count)
    {
        var start = (int)(Offset - _bufferOffset);
        if (_bufferCount - start >= count)
        {
            return count;
        }

        var kept = _bufferCount - start;
        var target = count > _buffer.Length ? new byte[count] : _buffer;
        _buffer.AsSpan(start, kept).CopyTo(target);
        (_buffer, _bufferOffset) = (target, Offset);
        _bufferCount = kept + file.Read(Offset + kept, target.AsSpan(kept));
        return Math.Min(count, _bufferCount);
    }
}
