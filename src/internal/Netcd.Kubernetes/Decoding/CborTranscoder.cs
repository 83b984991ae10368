using System.Buffers;
using System.Formats.Cbor;
using System.Text;
using System.Text.Json;

namespace Netcd.Kubernetes.Decoding;

/// <summary>Turns Kubernetes' CBOR into its JSON. Kubernetes writes text as byte strings, and marks real bytes with a tag.</summary>
internal static class CborTranscoder
{
    /// <summary>Kubernetes begins each value with the tag "self-described CBOR".</summary>
    public static bool IsCbor(ReadOnlySpan<byte> value) => value is [0xd9, 0xd9, 0xf7, ..];

    public static ReadOnlyMemory<byte> ToJson(ReadOnlyMemory<byte> value)
    {
        // The reader's own limit is lower than the budget's, and than the depth of some schemas of custom resources.
        var options = new CborReaderOptions { ConformanceMode = CborConformanceMode.Lax, MaxDepth = int.MaxValue };
        var (reader, output) = (new CborReader(value, options), new ArrayBufferWriter<byte>());
        using (var json = new Utf8JsonWriter(output))
        {
            Copy(reader, json, depth: 0);
        }

        return reader.BytesRemaining == 0 ? output.WrittenMemory : throw new CborContentException("Bytes follow the value.");
    }

    private static void Copy(CborReader reader, Utf8JsonWriter json, int depth)
    {
        DecodeBudget.RequireDepth(depth);
        var isBase64 = false;
        while (reader.PeekState() == CborReaderState.Tag)
        {
            isBase64 = reader.ReadTag() == CborTag.Base64StringLaterEncoding;
        }

        switch (reader.PeekState())
        {
            case CborReaderState.StartMap:
                reader.ReadStartMap();
                json.WriteStartObject();
                while (reader.PeekState() != CborReaderState.EndMap)
                {
                    json.WritePropertyName(ReadText(reader));
                    Copy(reader, json, depth + 1);
                }

                reader.ReadEndMap();
                json.WriteEndObject();
                break;
            case CborReaderState.StartArray:
                reader.ReadStartArray();
                json.WriteStartArray();
                while (reader.PeekState() != CborReaderState.EndArray)
                {
                    Copy(reader, json, depth + 1);
                }

                reader.ReadEndArray();
                json.WriteEndArray();
                break;
            case CborReaderState.UnsignedInteger or CborReaderState.NegativeInteger:
                json.WriteNumberValue(reader.ReadInt64());
                break;
            case CborReaderState.HalfPrecisionFloat or CborReaderState.SinglePrecisionFloat or CborReaderState.DoublePrecisionFloat:
                json.WriteNumberValue(reader.ReadDouble() is var number && double.IsFinite(number)
                    ? number
                    : throw new CborContentException("JSON has no such number."));
                break;
            case CborReaderState.Boolean:
                json.WriteBooleanValue(reader.ReadBoolean());
                break;
            case CborReaderState.Null:
                reader.ReadNull();
                json.WriteNullValue();
                break;
            default:
                json.WriteStringValue(isBase64 ? Convert.ToBase64String(reader.ReadByteString()) : ReadText(reader));
                break;
        }
    }

    private static string ReadText(CborReader reader) =>
        reader.PeekState() is CborReaderState.ByteString or CborReaderState.StartIndefiniteLengthByteString
            ? Encoding.UTF8.GetString(reader.ReadByteString())
            : reader.ReadTextString();
}
