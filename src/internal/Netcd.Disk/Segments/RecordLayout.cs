using Netcd.Wire;

namespace Netcd.Disk.Segments;

/// <summary>The parsed fields of an encoded record (walpb.Record), and the location of its data.</summary>
/// <param name="Type">The type as written, which may be unknown to this version.</param>
/// <param name="Crc">The running CRC after this record.</param>
/// <param name="DataStart">The offset of the data from the start of the record.</param>
/// <param name="Bytes">The length of the record, derived from its fields rather than from the frame header.</param>
internal readonly record struct RecordLayout(RecordType Type, uint Crc, int DataStart, int Bytes)
{
    /// <summary>The fields before the data take no more than this.</summary>
    public const int HeadBytesMax = 33;

    private const byte TypeTag = 0x08;
    private const byte CrcTag = 0x10;
    private const byte DataTag = 0x1a;

    /// <summary>Parses the fields in the order in which every etcd writes them. Returns false for anything else.</summary>
    public static bool TryParse(ReadOnlySpan<byte> input, out RecordLayout layout) => TryParse(input, input.Length, out layout);

    /// <summary>Parses the fields from the first bytes of a record, whose data may extend to <paramref name="bytesMax"/>.</summary>
    public static bool TryParse(ReadOnlySpan<byte> input, int bytesMax, out RecordLayout layout)
    {
        layout = default;
        var position = 0;
        if (!TryReadField(input, TypeTag, ref position, out var type) || type is 0 or > 127 ||
            !TryReadField(input, CrcTag, ref position, out var crc) || crc > uint.MaxValue)
        {
            return false;
        }

        ulong dataBytes = 0;
        if (position < input.Length && input[position] == DataTag &&
            (!TryReadField(input, DataTag, ref position, out dataBytes) || dataBytes > (ulong)(bytesMax - position)))
        {
            return false;
        }

        layout = new RecordLayout((RecordType)type, (uint)crc, position, position + (int)dataBytes);
        return true;
    }

    private static bool TryReadField(ReadOnlySpan<byte> input, byte tag, ref int position, out ulong value)
    {
        value = 0;
        return position < input.Length && input[position++] == tag && ProtoReader.TryReadVarint(input, ref position, out value);
    }
}
