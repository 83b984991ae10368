using System.Buffers;
using System.Numerics;
using System.Runtime.CompilerServices;

namespace Netcd.Wire;

/// <summary>Writes protobuf fields in call order (proto2 wire format).</summary>
/// <remarks>Zero values are written too, as etcd does for every non-nullable field.</remarks>
public readonly ref struct ProtoWriter(IBufferWriter<byte> output)
{
    public const int VarintBytesMax = 10;

    private readonly IBufferWriter<byte> _output = output;

    /// <summary>Writes an unsigned number, an enum or, sign-extended to 64 bits, a negative number.</summary>
    public void Varint(int field, ulong value)
    {
        var span = _output.GetSpan(2 * VarintBytesMax);
        var written = PutVarint(span, (ulong)field << 3);
        written += PutVarint(span[written..], value);
        _output.Advance(written);
    }

    public void Bool(int field, bool value) => Varint(field, value ? 1UL : 0UL);

    /// <summary>Writes bytes, text or an already encoded nested message.</summary>
    public void Bytes(int field, ReadOnlySpan<byte> value)
    {
        var span = _output.GetSpan((2 * VarintBytesMax) + value.Length);
        var written = PutVarint(span, ((ulong)field << 3) | 2);
        written += PutVarint(span[written..], (ulong)value.Length);
        value.CopyTo(span[written..]);
        _output.Advance(written + value.Length);
    }

    /// <summary>Writes the tag and length of a field of <paramref name="lengthBytes"/> bytes. The caller writes the content next.</summary>
    public void BytesHeader(int field, long lengthBytes)
    {
        var span = _output.GetSpan(2 * VarintBytesMax);
        var written = PutVarint(span, ((ulong)field << 3) | 2);
        written += PutVarint(span[written..], (ulong)lengthBytes);
        _output.Advance(written);
    }

    /// <summary>Returns the number of bytes that <see cref="PutVarint"/> writes for <paramref name="value"/>.</summary>
    public static int VarintBytes(ulong value) => (BitOperations.Log2(value | 1) / 7) + 1;

    /// <summary>Writes one base-128 varint at the start of <paramref name="span"/> and returns its length in bytes.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int PutVarint(Span<byte> span, ulong value)
    {
        var length = 0;
        while (value >= 0x80)
        {
            span[length++] = (byte)(value | 0x80);
            value >>= 7;
        }

        span[length++] = (byte)value;
        return length;
    }
}
