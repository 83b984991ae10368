using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using Google.Protobuf.Reflection;
using Netcd.GoText;
using Netcd.Wire;

namespace Netcd.Api.V3.Gateway;

/// <summary>
/// Transcodes JSON to an encoded protobuf message, using the message descriptor. Accepts what etcd's gateway accepts and reports errors
/// in the same words, which are those of Go's JSON decoder.
/// </summary>
/// <param name="isProtoJson">
/// Whether to read as etcd 3.6 does, where that refuses an ambiguous request or accepts more. Its other errors keep the older words.
/// </param>
internal readonly struct JsonMessageReader(bool isProtoJson)
{
    /// <summary>Uses the same depth limit as all other JSON parsing in netcd.</summary>
    private static readonly JsonReaderOptions Options = new() { MaxDepth = GoJsonParser.DepthMax };

    /// <summary>Reads the first JSON value and ignores the rest. Empty input yields an empty message.</summary>
    /// <exception cref="GatewayException">The value is not a valid message of this type.</exception>
    public ReadOnlyMemory<byte> Read(MessageDescriptor type, ReadOnlySpan<byte> json) => Read(type, json, out _);

    /// <summary>Reads consecutive JSON values, up to the first invalid one.</summary>
    /// <exception cref="GatewayException">The first value is not a valid message of this type.</exception>
    public List<ReadOnlyMemory<byte>> ReadAll(MessageDescriptor type, ReadOnlySpan<byte> json)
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
                break; // As in etcd, which reads the next value only after responding to the earlier ones.
            }
        }

        return messages;
    }

    private ReadOnlyMemory<byte> Read(MessageDescriptor type, ReadOnlySpan<byte> json, out int length)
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
            throw new GatewayException(IsTruncated(json) ? "unexpected EOF" : GoSyntaxErrorOf(json) ?? malformed.Message);
        }

        var message = EncodeMessage(type, value);
        MisspelledPassword.Refuse(type, value, message);
        return message;
    }

    /// <summary>Returns the syntax error as Go's JSON decoder words it, or null if there is none.</summary>
    private static string? GoSyntaxErrorOf(ReadOnlySpan<byte> json)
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

    /// <summary>Returns whether the input is a prefix of valid JSON.</summary>
    private static bool IsTruncated(ReadOnlySpan<byte> json)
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

    private ReadOnlyMemory<byte> EncodeMessage(MessageDescriptor type, JsonElement json)
    {
        if (json.ValueKind == JsonValueKind.Null)
        {
            return default; // No field is set.
        }

        if (json.ValueKind != JsonValueKind.Object)
        {
            throw JsonValueReader.Mismatch(json, "map[string]json.RawMessage");
        }

        var output = new ArrayBufferWriter<byte>();
        var writer = new ProtoWriter(output);
        if (isProtoJson)
        {
            RequireUnambiguous(type, json);
        }

        var values = ValuesOf(type, json);
        foreach (var field in type.Fields.InDeclarationOrder().OrderBy(IsInOneof)) // etcd reports the first invalid field.
        {
            if (values[field.Index].ValueKind is not (JsonValueKind.Undefined or JsonValueKind.Null))
            {
                Write(writer, field, values[field.Index]);
            }
        }

        return output.WrittenMemory;
    }

    private static bool IsInOneof(FieldDescriptor field) => field.RealContainingOneof is not null;

    /// <summary>Refuses a field that is given twice, under either of its names, and a second field of a oneof.</summary>
    private static void RequireUnambiguous(MessageDescriptor type, JsonElement json)
    {
        var fields = type.Fields.InDeclarationOrder();
        var (isGiven, isOneofSet) = (new bool[fields.Count], new bool[type.Oneofs.Count]);
        foreach (var property in json.EnumerateObject())
        {
            var name = GoJsonString.Decode(JsonMarshal.GetRawUtf8PropertyName(property));
            if (fields.FirstOrDefault(field => field.JsonName == name || field.Name == name) is not { } known)
            {
                continue;
            }

            isGiven[known.Index] = isGiven[known.Index] ? throw new GatewayException($"proto: duplicate field \"{name}\"") : true;
            if (known.RealContainingOneof is { } oneof && property.Value.ValueKind != JsonValueKind.Null)
            {
                isOneofSet[oneof.Index] = isOneofSet[oneof.Index]
                    ? throw new GatewayException($"proto: error parsing \"{name}\", oneof {oneof.FullName} is already set")
                    : true;
            }
        }
    }

    /// <summary>
    /// Returns the value of each field, in declaration order. The last occurrence wins, and the JSON name takes precedence over the
    /// proto name.
    /// </summary>
    private static JsonElement[] ValuesOf(MessageDescriptor type, JsonElement json)
    {
        var fields = type.Fields.InDeclarationOrder();
        var values = new JsonElement[fields.Count];
        var isSetByJsonName = new bool[fields.Count];
        foreach (var property in json.EnumerateObject())
        {
            var name = GoJsonString.Decode(JsonMarshal.GetRawUtf8PropertyName(property));
            if (fields.FirstOrDefault(field => field.JsonName == name) is { } known)
            {
                (values[known.Index], isSetByJsonName[known.Index]) = (property.Value, true);
            }
            else if (type.FindFieldByName(name) is { } protoField && !isSetByJsonName[protoField.Index])
            {
                values[protoField.Index] = property.Value;
            } // Ignore unknown fields, as etcd does.
        }

        return values;
    }

    private void Write(ProtoWriter writer, FieldDescriptor field, JsonElement json)
    {
        if (!field.IsRepeated)
        {
            WriteValue(writer, field, json);
        }
        else if (json.ValueKind == JsonValueKind.Array)
        {
            foreach (var item in json.EnumerateArray())
            {
                WriteValue(writer, field, item);
            }
        }
        else
        {
            throw json.ValueKind == JsonValueKind.String && field.FieldType == FieldType.Enum
                ? JsonValueReader.ArrayExpected(field.EnumType, json)
                : JsonValueReader.Mismatch(json, "[]json.RawMessage");
        }
    }

    private void WriteValue(ProtoWriter writer, FieldDescriptor field, JsonElement json)
    {
        switch (field.FieldType)
        {
            case FieldType.Message:
                writer.Bytes(field.FieldNumber, EncodeMessage(field.MessageType, json).Span);
                break;
            case FieldType.Bytes:
                writer.Bytes(field.FieldNumber, JsonValueReader.Bytes(json));
                break;
            case FieldType.String:
                writer.Bytes(field.FieldNumber, Encoding.UTF8.GetBytes(JsonValueReader.Text(json, "string")));
                break;
            case FieldType.Bool when json.ValueKind is JsonValueKind.True or JsonValueKind.False:
                writer.Bool(field.FieldNumber, json.GetBoolean());
                break;
            case FieldType.Bool:
                throw JsonValueReader.Mismatch(json, "bool");
            case FieldType.Enum when isProtoJson && JsonValueReader.IsUnknownName(field.EnumType, json):
                break;
            case FieldType.Int64 when isProtoJson && JsonValueReader.WholeNumber(json) is { } whole:
                writer.Varint(field.FieldNumber, (ulong)whole);
                break;
            case FieldType.Enum:
                writer.Varint(field.FieldNumber, (ulong)(long)JsonValueReader.EnumValue(field.EnumType, json));
                break;
            case FieldType.UInt64:
                writer.Varint(field.FieldNumber, JsonValueReader.Number<ulong>(json, "uint64"));
                break;
            default:
                writer.Varint(field.FieldNumber, (ulong)JsonValueReader.Number<long>(json, "int64"));
                break;
        }
    }
}
