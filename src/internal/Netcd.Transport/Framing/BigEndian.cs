using System.Buffers;
using System.Buffers.Binary;

namespace Netcd.Transport.Framing;

/// <summary>Writes the lengths and indexes of the framing as 8-byte big-endian integers.</summary>
internal static class BigEndian
{
    public static void Write(IBufferWriter<byte> output, ulong number)
    {
        BinaryPrimitives.WriteUInt64BigEndian(output.GetSpan(sizeof(ulong)), number);
        output.Advance(sizeof(ulong));
    }
}
