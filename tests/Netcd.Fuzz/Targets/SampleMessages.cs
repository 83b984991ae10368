using System.Text;
using Google.Protobuf.Reflection;
using Netcd.Api.V3.Messages;

namespace Netcd.Fuzz.Targets;

/// <summary>Makes JSON messages of the v3 API from their descriptors, with every field set.</summary>
internal static class SampleMessages
{
    private const int DepthMax = 3;

    public static MethodDescriptor[] Methods { get; } =
    [
        .. from file in (FileDescriptor[])[RpcReflection.Descriptor, V3LockReflection.Descriptor, V3ElectionReflection.Descriptor]
           from service in file.Services
           from method in service.Methods
           select method,
    ];

    /// <summary>Transactions within each other, which are the only messages that nest without a limit.</summary>
    public static byte[] NestedTxn(int levels) => Encoding.UTF8.GetBytes(
        string.Concat([.. Enumerable.Repeat("{\"success\":[{\"request_txn\":", levels), "{}", .. Enumerable.Repeat("}]}", levels)]));

    public static byte[] Json(MessageDescriptor type) => Encoding.UTF8.GetBytes(ObjectOf(type, depth: 0, choice: 0));

    /// <summary>The elements of a list take the fields of a oneof in turn.</summary>
    private static string ObjectOf(MessageDescriptor type, int depth, int choice)
    {
        var members =
            from field in type.Fields.InDeclarationOrder()
            where depth < DepthMax || field.FieldType != FieldType.Message
            where field.RealContainingOneof is not { } oneof || oneof.Fields[choice % oneof.Fields.Count] == field
            let count = field.FieldType == FieldType.Message && depth == 0 ? 4 : 1
            let values = Enumerable.Range(0, count).Select(element => ValueOf(field, depth, element))
            select $"\"{field.Name}\":{(field.IsRepeated ? $"[{string.Join(',', values)}]" : values.First())}";
        return $"{{{string.Join(',', members)}}}";
    }

    private static string ValueOf(FieldDescriptor field, int depth, int choice) => field.FieldType switch
    {
        FieldType.Message => ObjectOf(field.MessageType, depth + 1, choice),
        FieldType.Bytes => $"\"{Convert.ToBase64String([(byte)field.FieldNumber, (byte)choice])}\"",
        FieldType.String => "\"a\\u00e9\"",
        FieldType.Bool => "true",
        FieldType.Enum => $"\"{field.EnumType.Values[^1].Name}\"",
        _ => "7",
    };
}
