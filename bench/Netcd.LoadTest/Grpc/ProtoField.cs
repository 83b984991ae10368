namespace Netcd.LoadTest.Grpc;

/// <summary>Encodes protobuf fields. Messages are built once, so this need not be fast.</summary>
internal static class ProtoField
{
    public static byte[] Bytes(int field, ReadOnlySpan<byte> value) =>
        [.. Varint(((ulong)field << 3) | 2), .. Varint((ulong)value.Length), .. value];

    public static byte[] Number(int field, long value) => [.. Varint((ulong)field << 3), .. Varint((ulong)value)];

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
