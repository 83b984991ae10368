using System.Buffers.Binary;

namespace Netcd.Disk.Segments;

/// <summary>
/// The 8-byte length field before a record. In etcd 3.4 it also holds the number of zeros that pad the record to a multiple of 8.
/// </summary>
internal readonly record struct FrameHeader(int RecordBytes, int PaddingBytes)
{
    public const int Bytes = sizeof(ulong);
    public const int Alignment = 8;

    /// <summary>Larger than any record that etcd or netcd writes: a request body is at most 10 MiB.</summary>
    public const int RecordBytesMax = 64 * 1024 * 1024;

    private const int PaddingShift = 56;
    private const ulong LengthMask = (1UL << PaddingShift) - 1;
    private const ulong PaddedFlag = 0x80;

    public long FrameBytes => (long)Bytes + RecordBytes + PaddingBytes;

    /// <summary>Writes the length field of an unpadded record.</summary>
    public void WriteTo(Span<byte> field) => BinaryPrimitives.WriteUInt64LittleEndian(field, (ulong)RecordBytes);

    /// <summary>Parses a length field. Returns false for one that no etcd writes. Zero is valid and marks the end of the segment.</summary>
    public static bool TryParse(ReadOnlySpan<byte> field, out FrameHeader header)
    {
        var raw = BinaryPrimitives.ReadUInt64LittleEndian(field);
        var length = raw & LengthMask;
        var flags = raw >> PaddingShift;
        header = default;
        if (length > RecordBytesMax)
        {
            return false;
        }

        var padding = (Alignment - (int)(length % Alignment)) % Alignment;
        if (flags == 0)
        {
            padding = 0;
        }
        else if (padding == 0 || flags != (PaddedFlag | (uint)padding))
        {
            return false;
        }

        header = new FrameHeader((int)length, padding);
        return true;
    }
}
