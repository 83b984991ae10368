using Google.Protobuf.Reflection;
using Netcd.Api.V3.Calls;
using Netcd.Mvcc.Requests;
using Netcd.Wire;

namespace Netcd.Api.V3.Methods;

/// <summary>Rejects a known field with the wrong wire type, as etcd does. The .NET parser would treat it as an unknown field.</summary>
internal static class WireTypeCheck
{
    private const int Varint = 0;
    private const int LengthDelimited = 2;

    /// <returns>The number of nested messages and list items, which determines the size of the decoded message.</returns>
    /// <exception cref="WireFormatException">The message is malformed.</exception>
    public static int Check(MessageDescriptor type, ReadOnlySpan<byte> message, int depth)
    {
        if (depth > 2 * MvccRequestCodec.TxnDepthMax) // Only transactions nest, with two messages for each level.
        {
            throw RpcErrors.TooManyOperations();
        }

        var items = 0;
        var reader = new ProtoReader(message);
        while (reader.Next())
        {
            var field = type.FindFieldByNumber(reader.Field);
            if (field is not null && !Accepts(field, reader.WireType))
            {
                throw new WireFormatException($"proto: wrong wireType = {reader.WireType} for field {field.Name}");
            }

            if (field is { FieldType: FieldType.Message })
            {
                items += 1 + Check(field.MessageType, reader.Bytes(), depth + 1);
            }
            else if (field is { IsRepeated: true, FieldType: not (FieldType.Bytes or FieldType.String) } && reader.WireType != Varint)
            {
                items += reader.Bytes().Length;
            }
            else
            {
                items += field is { IsRepeated: true } ? 1 : 0;
                reader.Skip();
            }
        }

        return items;
    }

    private static bool Accepts(FieldDescriptor field, int wireType) =>
        field.FieldType is FieldType.Message or FieldType.Bytes or FieldType.String
            ? wireType == LengthDelimited
            : wireType == Varint || (wireType == LengthDelimited && field.IsRepeated); // A packed list.
}
