using System.Text.Json;
using System.Text.Json.Nodes;

namespace Netcd.Kubernetes.Decoding;

/// <summary>Reads JSON or CBOR into a tree. Unlike <c>JsonNode.Parse</c>, it finds all damage at once, and keeps to a budget.</summary>
internal static class JsonDecoder
{
    public static JsonNode? Decode(ReadOnlyMemory<byte> value, DecodeBudget budget, int depth)
    {
        var json = CborTranscoder.IsCbor(value.Span) ? CborTranscoder.ToJson(value) : value;
        var reader = new Utf8JsonReader(json.Span, new JsonReaderOptions { MaxDepth = DecodeBudget.DepthMax + 2 });
        reader.Read();
        var tree = Read(ref reader, budget, depth);
        reader.Read(); // It throws if anything follows.
        return tree;
    }

    /// <summary>Returns a field that is text; otherwise nothing.</summary>
    public static string TextOf(this JsonObject? node, string field) =>
        node?[field] is JsonValue value && value.TryGetValue(out string? text) ? text : "";

    private static JsonNode? Read(ref Utf8JsonReader reader, DecodeBudget budget, int depth)
    {
        budget.AddNode(depth);
        switch (reader.TokenType)
        {
            case JsonTokenType.StartObject:
                var fields = new JsonObject();
                while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
                {
                    var name = budget.AddText(reader.GetString() ?? "", depth);
                    reader.Read();
                    fields[name] = Read(ref reader, budget, depth + 1);
                }

                return fields;
            case JsonTokenType.StartArray:
                var items = new JsonArray();
                while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
                {
                    items.Add(Read(ref reader, budget, depth + 1));
                }

                return items;
            case JsonTokenType.String:
                return budget.AddText(reader.GetString() ?? "", depth);
            case JsonTokenType.Number:
                return reader.TryGetInt64(out var whole) ? (JsonNode)whole
                    : reader.TryGetDouble(out var number) && double.IsFinite(number) ? number
                    : throw new JsonException("A number is too large.");
            default:
                return reader.TokenType == JsonTokenType.Null ? null : reader.GetBoolean();
        }
    }
}
