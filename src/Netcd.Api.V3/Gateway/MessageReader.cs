using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using Google.Protobuf.Reflection;
using Netcd.GoText;
using Netcd.Wire;

namespace Netcd.Api.V3.Gateway;

/// <summary>
/// Makes a message's bytes of JSON, by the names in its definition. What etcd's gateway takes is taken, and what is wrong is said in its
/// words, which are those of Go's decoder.
/// </summary>
internal static class MessageReader
{
    /// <summary>As deep as netcd reads any JSON.</summary>
    private static readonly JsonReaderOptions Options = new() { MaxDepth = GoJsonParser.DepthMax };

    /// <summary>Reads the first value; what follows it is left alone, and no text at all is an empty message.</summary>
    /// <exception cref="GatewayException">The value is no such message.</exception>
    public static ReadOnlyMemory<byte> Read(MessageDescriptor type, ReadOnlySpan<byte> json) => Read(type, json, out _);

    /// <summary>Reads values, one after the other, until one is no such message.</summary>
    /// <exception cref="GatewayException">The first value is no such message.</exception>
    public static List<ReadOnlyMemory<byte>> ReadAll(MessageDescriptor type, ReadOnlySpan<byte> json)
    {
        var messages = new List<ReadOnlyMemory<byte>>();
        while (!json.Trim(" \t\r\n"u8).IsEmpty)
        {
            try
            {
                messages.Add(Read(type, json, out var length));
                json = json[length..];
            }
            catch (GatewayException) when (messages.Count > 0)
            {
                break; // As in etcd, which reads the next one when the others are answered.
            }
        }

        return messages;
    }

    private static ReadOnlyMemory<byte> Read(MessageDescriptor type, ReadOnlySpan<byte> json, out int length)
    {
        length = json.Length;
        if (json.Trim(" \t\r\n"u8).IsEmpty)
        {
            return default;
        }

        JsonElement value;
        try
        {
            var reader = new Utf8JsonReader(json, Options);
            value = JsonElement.ParseValue(ref reader);
            length = (int)reader.BytesConsumed;
        }
        catch (JsonException malformed)
        {
            throw new GatewayException(IsCutOff(json) ? "unexpected EOF" : ProblemOf(json) ?? malformed.Message);
        }

        return Message(type, value);
    }

    /// <summary>In the words of Go's decoder.</summary>
    private static string? ProblemOf(ReadOnlySpan<byte> json)
    {
        try
        {
            GoJsonParser.ParseFirst(json.ToArray());
            return null;
        }
        catch (GoJsonSyntaxException malformed)
        {
            return malformed.Message;
        }
    }

    /// <summary>Whether more text could make it JSON.</summary>
    private static bool IsCutOff(ReadOnlySpan<byte> json)
    {
        try
        {
            var reader = new Utf8JsonReader(json, isFinalBlock: false, new JsonReaderState(Options));
            while (reader.Read())
            {
            }

            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }

    private static ReadOnlyMemory<byte> Message(MessageDescriptor type, JsonElement json)
    {
        if (json.ValueKind == JsonValueKind.Null)
        {
            return default; // Nothing is set.
        }

        if (json.ValueKind != JsonValueKind.Object)
        {
            throw ValueReader.Mismatch(json, "map[string]json.RawMessage");
        }

        var output = new ArrayBufferWriter<byte>();
        var writer = new ProtoWriter(output);
        var values = ValuesOf(type, json);
        foreach (var field in type.Fields.InDeclarationOrder().OrderBy(IsOneOfSeveral)) // etcd tells of the first that is wrong.
        {
            if (values[field.Index].ValueKind is not (JsonValueKind.Undefined or JsonValueKind.Null))
            {
                Write(writer, field, values[field.Index]);
            }
        }

        return output.WrittenMemory;
    }

    private static bool IsOneOfSeveral(FieldDescriptor field) => field.RealContainingOneof is not null;

    /// <summary>The value of each field, by its place in the definition: the last one, and rather by its name of JSON.</summary>
    private static JsonElement[] ValuesOf(MessageDescriptor type, JsonElement json)
    {
        var fields = type.Fields.InDeclarationOrder();
        var values = new JsonElement[fields.Count];
        var areFinal = new bool[fields.Count];
        foreach (var property in json.EnumerateObject())
        {
            var name = GoJsonString.Decode(JsonMarshal.GetRawUtf8PropertyName(property));
            if (fields.FirstOrDefault(field => field.JsonName == name) is { } known)
            {
                (values[known.Index], areFinal[known.Index]) = (property.Value, true);
            }
            else if (type.FindFieldByName(name) is { } old && !areFinal[old.Index])
            {
                values[old.Index] = property.Value;
            } // etcd takes what it does not know, too.
        }

        return values;
    }

    private static void Write(ProtoWriter writer, FieldDescriptor field, JsonElement json)
    {
        if (!field.IsRepeated)
        {
            WriteOne(writer, field, json);
        }
        else if (json.ValueKind == JsonValueKind.Array)
        {
            foreach (var item in json.EnumerateArray())
            {
                WriteOne(writer, field, item);
            }
        }
        else
        {
            throw json.ValueKind == JsonValueKind.String && field.FieldType == FieldType.Enum
                ? ValueReader.NoList(field.EnumType, json)
                : ValueReader.Mismatch(json, "[]json.RawMessage");
        }
    }

    private static void WriteOne(ProtoWriter writer, FieldDescriptor field, JsonElement json)
    {
        switch (field.FieldType)
        {
            case FieldType.Message:
                writer.Bytes(field.FieldNumber, Message(field.MessageType, json).Span);
                break;
            case FieldType.Bytes:
                writer.Bytes(field.FieldNumber, ValueReader.Bytes(json));
                break;
            case FieldType.String:
                writer.Bytes(field.FieldNumber, Encoding.UTF8.GetBytes(ValueReader.Text(json, "string")));
                break;
            case FieldType.Bool when json.ValueKind is JsonValueKind.True or JsonValueKind.False:
                writer.Bool(field.FieldNumber, json.GetBoolean());
                break;
            case FieldType.Bool:
                throw ValueReader.Mismatch(json, "bool");
            case FieldType.Enum:
                writer.Varint(field.FieldNumber, (ulong)(long)ValueReader.Choice(field.EnumType, json));
                break;
            case FieldType.UInt64:
                writer.Varint(field.FieldNumber, ValueReader.Number<ulong>(json, "uint64"));
                break;
            default:
                writer.Varint(field.FieldNumber, (ulong)ValueReader.Number<long>(json, "int64"));
                break;
        }
    }
}
