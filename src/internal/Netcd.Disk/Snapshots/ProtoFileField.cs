using Netcd.Disk.Files;
using Netcd.Wire;

namespace Netcd.Disk.Snapshots;

/// <summary>A protobuf field in a file that is too large to read at once.</summary>
/// <param name="Number">The field number.</param>
/// <param name="Value">The value of a varint field, or the length of a length-delimited field.</param>
/// <param name="Start">The offset of the payload, or the end of a varint field.</param>
/// <param name="Bytes">The length of the payload; 0 for a varint field.</param>
internal readonly record struct ProtoFileField(int Number, ulong Value, long Start, long Bytes)
{
    private const int HeaderBytesMax = 20;
    private const int VarintWireType = 0;
    private const int BytesWireType = 2;

    public long End => Start + Bytes;

    /// <summary>Reads the field at an offset. Throws <see cref="SnapshotCorruptException"/> if it is truncated or malformed.</summary>
    public static ProtoFileField Read(IFile file, long offset, long end)
    {
        Span<byte> buffer = stackalloc byte[HeaderBytesMax];
        var header = buffer[..file.Read(offset, buffer[..(int)Math.Min(HeaderBytesMax, end - offset)])];
        var position = 0;
        if (!ProtoReader.TryReadVarint(header, ref position, out var tag)
            || !ProtoReader.TryReadVarint(header, ref position, out var value))
        {
            throw new SnapshotCorruptException(file.Path, offset, "a field's head is cut off or malformed");
        }

        var start = offset + position;
        var wireType = (int)(tag & 7);
        if (wireType is not (VarintWireType or BytesWireType) || tag >> 3 is 0 or > int.MaxValue)
        {
            throw new SnapshotCorruptException(file.Path, offset, $"there is no field of tag {tag:x}");
        }

        if (wireType == BytesWireType && value > (ulong)(end - start))
        {
            throw new SnapshotCorruptException(file.Path, offset,
                $"a field of {value} bytes extends past the end at byte {end}");
        }

        return new ProtoFileField((int)(tag >> 3), value, start, wireType == BytesWireType ? (long)value : 0);
    }
}
