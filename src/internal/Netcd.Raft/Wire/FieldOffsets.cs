using Netcd.Wire;

namespace Netcd.Raft.Wire;

/// <summary>The offsets of a length-delimited field in a partially received message.</summary>
/// <param name="Start">The offset of its tag.</param>
/// <param name="ContentStart">The offset of its content. Everything before it has been received.</param>
/// <param name="End">The end of its content, which may not have been received yet.</param>
internal readonly record struct FieldOffsets(int Start, int ContentStart, long End)
{
    private const int BytesWireType = 2;

    /// <summary>
    /// Finds a field between <paramref name="from"/> and <paramref name="end"/>. Returns null if it is not in the bytes received so
    /// far.
    /// </summary>
    /// <exception cref="WireFormatException">The bytes are malformed, or the field extends past the end.</exception>
    public static FieldOffsets? Find(ReadOnlySpan<byte> bytes, int from, long end, int field)
    {
        long position = from;
        while (position < end)
        {
            var start = position;
            if (!TryVarint(bytes, ref position, out var tag) || !TryVarint(bytes, ref position, out var value))
            {
                return null;
            }

            var isBytes = (tag & 7) == BytesWireType;
            if (isBytes && value > (ulong)(end - position))
            {
                throw new WireFormatException($"field {tag >> 3} of {value} bytes extends past the end at byte {end}");
            }

            if (tag >> 3 == (ulong)field && isBytes)
            {
                return new FieldOffsets((int)start, (int)position, position + (long)value);
            }

            if (!isBytes && (tag & 7) != 0)
            {
                throw new WireFormatException($"field {tag >> 3} has wire type {tag & 7}");
            }

            position += isBytes ? (long)value : 0;
        }

        return null;
    }

    private static bool TryVarint(ReadOnlySpan<byte> bytes, ref long position, out ulong value)
    {
        var rest = bytes[(int)Math.Min(position, bytes.Length)..]; // The previous field may end beyond the bytes received.
        var length = 0;
        var isComplete = ProtoReader.TryReadVarint(rest, ref length, out value);
        position += length;
        if (!isComplete && length == ProtoWriter.VarintBytesMax)
        {
            throw new WireFormatException($"number of more than 64 bits at byte {position}");
        }

        return isComplete;
    }
}
