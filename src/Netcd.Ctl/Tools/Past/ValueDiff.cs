using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Unicode;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Kubernetes.Showing;

namespace Netcd.Ctl.Tools.Past;

/// <summary>How a value has changed, for <c>diff</c>, <c>archive changes</c> and <c>undo</c>. An absent value is null.</summary>
internal sealed class ValueDiff
{
    private const int IndentationBytesMax = 4_000_000;

    private readonly string? _before;
    private readonly string? _after;

    public ValueDiff(Invocation call, string key, ReadOnlyMemory<byte>? before, ReadOnlyMemory<byte>? after)
    {
        Objects = ComparedValues.Of(before ?? default, after ?? default, call.Flags.Switch(PastFlags.ShowSecrets.Name), key);
        (_before, _after) = (Objects.Before.ToText() ?? TextOf(before), Objects.After.ToText() ?? TextOf(after));
        if (IsObject || before is not { } old || after is not { } now)
        {
            return;
        }

        if (_before == _after && !old.Span.SequenceEqual(now.Span))
        {
            (_before, _after) = ($"{_before} (before)", $"{_after} (after)");
        }
        else if (Indent(old) is { } left && Indent(now) is { } right && left != right)
        {
            (_before, _after) = (left, right);
        }
    }

    public ComparedValues Objects { get; }

    /// <summary>Whether a side is a Kubernetes object, readable or not.</summary>
    public bool IsObject => Objects is not { Before: { Decoded: null, Problem: null }, After: { Decoded: null, Problem: null } };

    /// <summary>Whether nothing has changed, or only what a diff leaves out.</summary>
    public bool IsEmpty => _before == _after;

    public List<string> ToLines() => UnifiedDiff.Between(_before, _after);

    /// <summary>Adds the hunks to a JSON result, as one text.</summary>
    public void Write(Utf8JsonWriter json) => json.WriteString("diff", string.Concat(ToLines().Select(static line => $"{line}\n")));

    private static string? TextOf(ReadOnlyMemory<byte>? value) => value is not { } bytes ? null
        : Utf8.IsValid(bytes.Span) && !bytes.Span.Contains((byte)0) ? Encoding.UTF8.GetString(bytes.Span)
        : $"# binary, {bytes.Length} bytes";

    /// <summary>Gives each field of JSON on one line a line of its own. Returns null for any other value, or too long a text.</summary>
    private static string? Indent(ReadOnlyMemory<byte> value)
    {
        if (value.Span is not [(byte)'{' or (byte)'[', ..] || !Utf8.IsValid(value.Span) || value.Span[..^1].Contains((byte)'\n'))
        {
            return null;
        }

        try
        {
            var indentation = 0;
            for (var reader = new Utf8JsonReader(value.Span); reader.Read();)
            {
                if ((indentation += 2 * reader.CurrentDepth) > IndentationBytesMax)
                {
                    return null;
                }
            }

            using var document = JsonDocument.Parse(value);
            var output = new ArrayBufferWriter<byte>();
            using var json = new Utf8JsonWriter(
                output, new() { Indented = true, NewLine = "\n", Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
            document.WriteTo(json);
            json.Flush();
            return Encoding.UTF8.GetString(output.WrittenSpan);
        }
        catch (Exception other) when (other is JsonException or InvalidOperationException)
        {
            return null;
        }
    }
}
