using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Netcd.Kubernetes.Showing;

/// <summary>Writes a tree as kubectl does, through Go's YAML library. Control characters are escaped.</summary>
internal static class KubectlYaml
{
    private const int Columns = 80;

    public static string Write(JsonObject tree)
    {
        using var text = new StringWriter(CultureInfo.InvariantCulture) { NewLine = "\n" };
        var yaml = new Emitter(text, new EmitterSettings().WithBestWidth(Columns).WithMaxSimpleKeyLength(128).WithNewLine("\n"));
        yaml.Emit(new StreamStart());
        yaml.Emit(new DocumentStart());
        Write(yaml, tree);
        yaml.Emit(new DocumentEnd(isImplicit: true));

        // The emitter leaves these two as they are. They occur only within double quotes.
        return text.GetStringBuilder().Replace("\t", "\\t").Replace("\ufeff", "\\uFEFF").ToString();
    }

    private static void Write(Emitter yaml, JsonNode? node)
    {
        switch (node)
        {
            case JsonObject fields:
                yaml.Emit(new MappingStart(AnchorName.Empty, TagName.Empty, isImplicit: true, MappingStyle.Block));
                foreach (var (name, value) in fields.OrderBy(static field => field.Key, GoYaml.KeyOrder))
                {
                    WriteText(yaml, name);
                    Write(yaml, value);
                }

                yaml.Emit(new MappingEnd());
                break;
            case JsonArray items:
                yaml.Emit(new SequenceStart(AnchorName.Empty, TagName.Empty, isImplicit: true, SequenceStyle.Block));
                foreach (var item in items)
                {
                    Write(yaml, item);
                }

                yaml.Emit(new SequenceEnd());
                break;
            case JsonValue value when value.GetValueKind() == JsonValueKind.String:
                WriteText(yaml, value.GetValue<string>());
                break;
            case JsonValue value when value.TryGetValue(out double number):
                yaml.Emit(new Scalar(GoYaml.Format(number)));
                break;
            default:
                yaml.Emit(new Scalar(node?.ToJsonString() ?? "null"));
                break;
        }
    }

    private static void WriteText(Emitter yaml, string text) =>
        yaml.Emit(new Scalar(AnchorName.Empty, TagName.Empty, text, GoYaml.StyleOf(text), isPlainImplicit: true, isQuotedImplicit: true));
}
