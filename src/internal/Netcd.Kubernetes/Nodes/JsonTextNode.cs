using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;

namespace Netcd.Kubernetes.Nodes;

/// <summary>The encoding of custom resources, and of all with <c>--storage-media-type application/json</c>.</summary>
/// <remarks>It reads the text at each access, since a parsed document would take several times its memory.</remarks>
internal sealed class JsonTextNode(ReadOnlyMemory<byte> content) : ObjectNode
{
    private static readonly JsonReaderOptions Options = new() { MaxDepth = 10_000 }; // As Go's decoder.

    public override string Text
    {
        get
        {
            try
            {
                return Open().GetString() ?? "";
            }
            catch (InvalidOperationException)
            {
                return "";
            }
        }
    }

    public override long Number => content.Span.SequenceEqual("true"u8) ? 1 : long.TryParse(content.Span, out var number) ? number : 0;

    public override byte[] Bytes => content.Span is [(byte)'"', ..] && Open().TryGetBytesFromBase64(out var bytes) ? bytes : [];

    public override DateTimeOffset? Time => content.Span is [(byte)'"', ..] && Open().TryGetDateTimeOffset(out var time) ? time : null;

    public override ReadOnlyMemory<byte> Encoded => content;

    public override IEnumerable<ObjectNode> Items(string field) =>
        (this[field] as JsonTextNode)?.ReadChildren().Select(static child => child.Node) ?? [];

    public override IEnumerable<ObjectNode> Stored(string field) => ReadChildren()
        .Where(child => child.Name == field && !child.Node.Encoded.Span.SequenceEqual("null"u8)).Select(static child => child.Node);

    public override ObjectNode With(string field, params IEnumerable<ObjectNode> stored)
    {
        var children = ReadChildren().FindAll(child => child.Name != field);
        children.AddRange(stored.OfType<JsonTextNode>().Select(node => (field, node)));
        var output = new ArrayBufferWriter<byte>();
        using var writer = new Utf8JsonWriter(output);
        writer.WriteStartObject();
        foreach (var (name, node) in children)
        {
            writer.WritePropertyName(name);
            writer.WriteRawValue(node.Encoded.Span, skipInputValidation: true);
        }

        writer.WriteEndObject();
        writer.Flush();
        return new JsonTextNode(output.WrittenMemory);
    }

    public override ObjectNode WithBytes(string field, byte[] bytes) =>
        With(field, new JsonTextNode(Encoding.ASCII.GetBytes($"\"{Convert.ToBase64String(bytes)}\"")));

    public override ObjectNode WithText(string field, string text) =>
        With(field, new JsonTextNode(Encoding.UTF8.GetBytes($"\"{JsonEncodedText.Encode(text)}\"")));

    public override ObjectNode WithNumber(string field, long number) =>
        With(field, new JsonTextNode(Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture))));

    public override ObjectNode WithTime(string field, DateTimeOffset time) =>
        WithText(field, time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'", CultureInfo.InvariantCulture));

    private Utf8JsonReader Open()
    {
        var reader = new Utf8JsonReader(content.Span, Options);
        reader.Read();
        return reader;
    }

    /// <summary>The items of an array have no names.</summary>
    private List<(string Name, JsonTextNode Node)> ReadChildren()
    {
        var children = new List<(string, JsonTextNode)>();
        try
        {
            var name = "";
            for (var reader = Open(); reader.Read() && reader.CurrentDepth > 0;)
            {
                if (reader.TokenType == JsonTokenType.PropertyName)
                {
                    name = reader.GetString() ?? "";
                    continue;
                }

                var start = (int)reader.TokenStartIndex;
                reader.Skip();
                children.Add((name, new JsonTextNode(content[start..(int)reader.BytesConsumed])));
            }

            return children;
        }
        catch (Exception malformed) when (malformed is JsonException or InvalidOperationException)
        {
            return [];
        }
    }
}
