using Netcd.Wire;

namespace Netcd.Api.V3.Responses;

/// <summary>Writes protobuf fields with numbers below 16 into a buffer that is large enough. As in proto3, a zero is omitted.</summary>
internal ref struct FieldWriter(Span<byte> buffer)
{
    /// <summary>The maximum size of a tag plus a varint or a length.</summary>
    public const int VarintFieldBytesMax = 11;

    private readonly Span<byte> _buffer = buffer;

    public int Length { get; private set; }

    public readonly ReadOnlySpan<byte> Written => _buffer[..Length];

    public readonly Span<byte> Rest => _buffer[Length..];

    /// <summary>The size of a length-delimited field with <paramref name="length"/> bytes of content.</summary>
    public static int SizeOf(int length) => SizeOfVarint((ulong)length) + length;

    /// <summary>The size of a varint field that is not zero.</summary>
    public static int SizeOfVarint(ulong value) => 1 + ProtoWriter.VarintBytes(value);

    public void Varint(int field, ulong value)
    {
        if (value != 0)
        {
            WriteRawVarint((ulong)field << 3);
            WriteRawVarint(value);
        }
    }

    public void Bytes(int field, scoped ReadOnlySpan<byte> value)
    {
        BeginMessage(field, value.Length);
        Raw(value);
    }

    /// <summary>Writes the tag and length of a nested message, whose content follows.</summary>
    public void BeginMessage(int field, long length)
    {
        WriteRawVarint(((ulong)field << 3) | 2);
        WriteRawVarint((ulong)length);
    }

    /// <summary>Copies encoded fields.</summary>
    public void Raw(scoped ReadOnlySpan<byte> fields) => fields.CopyTo(Reserve(fields.Length));

    /// <summary>Returns the next bytes of the buffer for the caller to fill.</summary>
    public Span<byte> Reserve(int length)
    {
        Length += length;
        return _buffer.Slice(Length - length, length);
    }

    private void WriteRawVarint(ulong number) => Length += ProtoWriter.PutVarint(_buffer[Length..], number);
}
