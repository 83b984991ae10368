using System.Text;
using Netcd.Wire;

namespace Netcd.Kubernetes.Decoding;

/// <summary>One occurrence of a field in a protobuf message.</summary>
/// <param name="Number">The field's number.</param>
/// <param name="WireType">0 for a varint, 2 for a length-delimited field.</param>
/// <param name="Varint">Its value, if it is a varint.</param>
/// <param name="Bytes">Its value otherwise.</param>
internal readonly record struct WireField(int Number, int WireType, long Varint, ReadOnlyMemory<byte> Bytes)
{
    public bool IsVarint => WireType == 0;

    public bool IsDelimited => WireType == 2;

    public string Text => Encoding.UTF8.GetString(Bytes.Span);

    /// <summary>Returns the last occurrence of a field of this message; an empty one if there is none.</summary>
    public WireField this[int number] => ReadAll(Bytes).LastOrDefault(field => field.Number == number);

    /// <exception cref="WireFormatException">The message is malformed.</exception>
    public static IEnumerable<WireField> ReadAll(ReadOnlyMemory<byte> message)
    {
        for (var position = 0; position < message.Length;)
        {
            yield return Read(message, ref position);
        }
    }

    private static WireField Read(ReadOnlyMemory<byte> message, ref int position)
    {
        var tag = ReadVarint(message, ref position);
        var (number, wireType) = (tag >> 3, (int)(tag & 7));
        if (number is 0 or > int.MaxValue)
        {
            throw new WireFormatException($"illegal field number {number}");
        }

        ulong length = wireType switch
        {
            0 or 2 => ReadVarint(message, ref position),
            1 => sizeof(ulong),
            5 => sizeof(uint),
            _ => throw new WireFormatException($"field {number} has wire type {wireType}"),
        };
        return wireType == 0 ? new((int)number, wireType, (long)length, Bytes: default)
            : length <= (ulong)(message.Length - position)
                ? new((int)number, wireType, Varint: 0, message[position..(position += (int)length)])
            : throw new WireFormatException($"field {number} extends past the end");
    }

    private static ulong ReadVarint(ReadOnlyMemory<byte> message, ref int position) =>
        ProtoReader.TryReadVarint(message.Span, ref position, out var value) ? value : throw new WireFormatException("a number is cut off");
}
