using System.Globalization;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Netcd.Ctl.Tools.Subtrees;

/// <summary>
/// Reads and writes a subtree as YAML, with the same structure as <see cref="SubtreeJson"/>. Values are quoted, so that no parser takes
/// one for a number.
/// </summary>
internal static class SubtreeYaml
{
    /// <summary>Yields the text for one entry after the other.</summary>
    public static async IAsyncEnumerable<string> WriteAsync(IAsyncEnumerable<SubtreeEntry> entries)
    {
        using var text = new StringWriter(CultureInfo.InvariantCulture) { NewLine = "\n" };
        var yaml = new Emitter(text, new EmitterSettings().WithBestWidth(int.MaxValue).WithNewLine("\n"));
        yaml.Emit(new StreamStart());
        yaml.Emit(new DocumentStart());
        BeginObject(yaml);
        await foreach (var entry in entries)
        {
            WriteEntry(yaml, entry);
            yield return text.ToString();
            text.GetStringBuilder().Clear();
        }

        yaml.Emit(new MappingEnd());
        yaml.Emit(new DocumentEnd(isImplicit: true));
        yaml.Emit(new StreamEnd());
        yield return text.ToString();
    }

    /// <exception cref="FormatException">The document is invalid; the message says where.</exception>
    public static IReadOnlyList<SubtreeEntry> Read(string text, bool isV3 = false)
    {
        try
        {
            var yaml = new Parser(new StringReader(text));
            yaml.Consume<StreamStart>();
            if (yaml.Accept<StreamEnd>(out _))
            {
                // An empty file comes from a failed export, and --delete would remove everything.
                throw new FormatException("it is empty; {} stands for no keys");
            }

            yaml.Consume<DocumentStart>();
            if (!yaml.TryConsume<MappingStart>(out _))
            {
                throw new FormatException("it holds no object with keys and values");
            }

            var entries = new List<SubtreeEntry>();
            while (!yaml.TryConsume<MappingEnd>(out _))
            {
                entries.Add(ReadEntry(yaml, ReadText(yaml, "a key"), isV3));
            }

            yaml.Consume<DocumentEnd>();
            return yaml.Accept<StreamEnd>(out _) ? entries : throw new FormatException("it holds more than one document");
        }
        catch (YamlException problem)
        {
            throw new FormatException($"line {problem.Start.Line}: {problem.Message}", problem);
        }
    }

    private static void WriteEntry(Emitter yaml, SubtreeEntry entry)
    {
        WriteText(yaml, entry.Name);
        if (entry.IsPlain)
        {
            WriteText(yaml, entry.Value!);
            return;
        }

        BeginObject(yaml);
        if (entry.IsDirectory)
        {
            WritePlain(yaml, "dir");
            WritePlain(yaml, "true");
        }

        foreach (var (field, text) in entry.Fields())
        {
            WritePlain(yaml, field);
            WriteText(yaml, text);
        }

        if (entry.TimeToLive is { } seconds)
        {
            WritePlain(yaml, "ttl");
            WritePlain(yaml, seconds.ToString(CultureInfo.InvariantCulture));
        }

        yaml.Emit(new MappingEnd());
    }

    private static void BeginObject(Emitter yaml) =>
        yaml.Emit(new MappingStart(AnchorName.Empty, TagName.Empty, isImplicit: true, MappingStyle.Block));

    private static void WritePlain(Emitter yaml, string text) => yaml.Emit(new Scalar(text));

    private static void WriteText(Emitter yaml, string text) => yaml.Emit(
        new Scalar(AnchorName.Empty, TagName.Empty, text, ScalarStyle.DoubleQuoted, isPlainImplicit: false, isQuotedImplicit: true));

    private static SubtreeEntry ReadEntry(Parser yaml, string path, bool isV3)
    {
        var fields = new SubtreeEntryBuilder(path, isV3);
        if (!yaml.TryConsume<MappingStart>(out _))
        {
            fields.SetField("value", ReadText(yaml, $"the value of {path}"));
            return fields.ToEntry();
        }

        while (!yaml.TryConsume<MappingEnd>(out _))
        {
            fields.SetField(ReadText(yaml, $"a field of {path}"), ReadText(yaml, $"a field of {path}"));
        }

        return fields.ToEntry();
    }

    /// <summary>Reads a scalar as a string. Numbers and Booleans keep their literal text.</summary>
    private static string ReadText(Parser yaml, string what) => yaml.TryConsume<Scalar>(out var text)
        ? text.Value
        : throw new FormatException($"line {yaml.Current?.Start.Line}: {what} is text, and no list, object or reference");
}
