using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Netcd.Ctl.Tools.Subtrees;

/// <summary>
/// Reads and writes a subtree as a JSON object with one property per key. Its value is a string or, if needed, an object with
/// <c>value</c>, <c>ttl</c> and <c>dir</c>.
/// </summary>
internal static class SubtreeJson
{
    /// <summary>Yields the text for one entry after the other, either indented or on one line.</summary>
    public static async IAsyncEnumerable<string> WriteAsync(IAsyncEnumerable<SubtreeEntry> entries, bool isIndented)
    {
        var output = new ArrayBufferWriter<byte>();
        await using var json = new Utf8JsonWriter(
            output, new() { Indented = isIndented, NewLine = "\n", Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
        json.WriteStartObject();
        await foreach (var entry in entries)
        {
            WriteEntry(json, entry);
            yield return Take();
        }

        json.WriteEndObject();
        yield return Take() + "\n";

        string Take()
        {
            json.Flush();
            var text = Encoding.UTF8.GetString(output.WrittenSpan);
            output.ResetWrittenCount();
            return text;
        }
    }

    /// <exception cref="FormatException">The document is invalid; the message says where.</exception>
    public static IReadOnlyList<SubtreeEntry> Read(string text, bool isV3 = false)
    {
        try
        {
            using var document = JsonDocument.Parse(
                text, new JsonDocumentOptions { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip });
            return document.RootElement.ValueKind == JsonValueKind.Object
                ? [.. document.RootElement.EnumerateObject().Select(member => ReadEntry(member.Name, member.Value, isV3))]
                : throw new FormatException("it holds no object with keys and values");
        }
        catch (JsonException problem)
        {
            throw new FormatException($"line {problem.LineNumber + 1}: {problem.Message.Split(". ")[0]}", problem);
        }
        catch (InvalidOperationException problem)
        {
            throw new FormatException("a \\u escape is half of a surrogate pair, which is no character", problem);
        }
    }

    private static void WriteEntry(Utf8JsonWriter json, SubtreeEntry entry)
    {
        if (entry.IsPlain)
        {
            json.WriteString(entry.Path, entry.Value);
            return;
        }

        json.WriteStartObject(entry.Name);
        if (entry.IsDirectory)
        {
            json.WriteBoolean("dir", value: true);
        }

        foreach (var (field, text) in entry.Fields())
        {
            json.WriteString(field, text);
        }

        if (entry.TimeToLive is { } seconds)
        {
            json.WriteNumber("ttl", seconds);
        }

        json.WriteEndObject();
    }

    private static SubtreeEntry ReadEntry(string path, JsonElement value, bool isV3)
    {
        var fields = new SubtreeEntryBuilder(path, isV3);
        if (value.ValueKind != JsonValueKind.Object)
        {
            fields.SetField("value", TextOf(path, value));
            return fields.ToEntry();
        }

        foreach (var field in value.EnumerateObject())
        {
            fields.SetField(field.Name, TextOf(path, field.Value));
        }

        return fields.ToEntry();
    }

    /// <summary>Returns a value as a string. Numbers and Booleans keep their literal text.</summary>
    private static string TextOf(string path, JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => value.GetString()!,
        JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => value.GetRawText(),
        var kind => throw new FormatException($"key {path}: a value is text, not {kind.ToString().ToLowerInvariant()}"),
    };
}
