using System.Text;

namespace Netcd.LoadTest.Grpc;

/// <summary>Encodes and finds protobuf fields. Messages are built once, so this need not be fast.</summary>
internal static class ProtoField
{
    public static byte[] Bytes(int field, ReadOnlySpan<byte> value) =>
        [.. Varint(((ulong)field << 3) | 2), .. Varint((ulong)value.Length), .. value];

    public static byte[] Text(int field, string text) => Bytes(field, Encoding.ASCII.GetBytes(text));

    public static byte[] Number(int field, long value) => [.. Varint((ulong)field << 3), .. Varint((ulong)value)];

    /// <summary>Returns the first field with a number, as a number or as bytes. It is zero and empty if the message lacks it.</summary>
    public static (long Number, byte[] Bytes) Find(byte[] message, int field)
    {
        var found = ProtoFields.Find(message, field);
        return (found.Number, found.Bytes.ToArray());
    }

    public static byte[] Varint(ulong number)
    {
        var bytes = new List<byte>();
        for (; number > 0x7f; number >>= 7)
        {
            bytes.Add((byte)(number | 0x80));
        }

        bytes.Add((byte)number);
        return [.. bytes];
    }
}
