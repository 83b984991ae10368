using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.Unicode;
using Netcd.Kubernetes.Schema;
using Netcd.Wire;

namespace Netcd.Kubernetes.Decoding;

/// <summary>Turns one object's protobuf into the JSON that Go would write for it.</summary>
internal sealed class ProtobufDecoder
{
    /// <summary>Bytes of an unknown type are taken for a message if they parse as one, down to this depth.</summary>
    private const int GuessedDepthMax = 32;

    private const long YearOneSeconds = -62_135_596_800;
    private const long YearTenThousandSeconds = 253_402_300_800;

    private readonly DecodeBudget _budget = new();

    /// <summary>The fields that the table lacks, with the parts of the tree that have them.</summary>
    public List<(JsonObject Parent, string Name)> UnknownFields { get; } = [];

    /// <summary>Adds the fields of a message to a part of the tree.</summary>
    public void Fill(JsonObject target, ApiType type, ReadOnlyMemory<byte> message, int depth)
    {
        foreach (var stored in WireField.ReadAll(message))
        {
            if (type.FindField(stored.Number) is { } field && (field.IsVarint ? stored.IsVarint : stored.IsDelimited))
            {
                AddKnown(target, field, stored, depth);
            }
            else if (AddUnknown(target, stored, depth) is { } name)
            {
                UnknownFields.Add((target, name));
            }
        }

        foreach (var field in type.Fields.Where(static field => field.Unset == UnsetRule.Null))
        {
            target.TryAdd(field.Name, value: null);
        }
    }

    private static string? FormatTime(WireField time, string format) =>
        time.Bytes.IsEmpty || time[1].Varint == YearOneSeconds ? null
        : time[1].Varint is > YearOneSeconds and < YearTenThousandSeconds && time[2].Varint is >= 0 and < 1_000_000_000
            ? DateTimeOffset.FromUnixTimeSeconds(time[1].Varint).AddTicks(time[2].Varint / TimeSpan.NanosecondsPerTick)
                .ToString(format, CultureInfo.InvariantCulture)
        : throw new WireFormatException($"the time in field {time.Number} is out of range");

    private static bool IsText(ReadOnlySpan<byte> bytes) =>
        Utf8.IsValid(bytes) && !bytes.ContainsAnyInRange((byte)0, (byte)8) && !bytes.ContainsAnyInRange((byte)14, (byte)31)
        && bytes is not [(byte)'\n', ..]; // That is the tag of field 1.

    private static bool IsMessage(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            return WireField.ReadAll(bytes).All(static field => field.IsVarint || field.IsDelimited);
        }
        catch (WireFormatException)
        {
            return false;
        }
    }

    private void AddKnown(JsonObject target, ApiField field, WireField stored, int depth)
    {
        if (field.IsInline)
        {
            Fill(target, ApiType.All[field.Type], stored.Bytes, depth);
        }
        else if (field.Shape == FieldShape.List)
        {
            (target[field.Name] ??= new JsonArray()).AsArray().Add(Read(field.Type, stored, depth + 1));
        }
        else if (field.Shape == FieldShape.Map)
        {
            (target[field.Name] ??= new JsonObject())[_budget.AddText(stored[1].Text, depth)] = Read(field.Type, stored[2], depth + 1);
        }
        else if (field.Unset != UnsetRule.Omit || stored.Varint != 0 || !stored.Bytes.IsEmpty)
        {
            target[field.Name] = Read(field.Type, stored, depth);
        }
    }

    private JsonNode? Read(string type, WireField stored, int depth)
    {
        _budget.AddNode(depth);
        switch (type)
        {
            case "string":
                return _budget.AddText(stored.Text, depth);
            case "int":
                return stored.Varint;
            case "bool":
                return stored.Varint != 0;
            case "bytes":
                return Convert.ToBase64String(stored.Bytes.Span);
            case "Time":
                return FormatTime(stored, "yyyy-MM-dd'T'HH:mm:ss'Z'");
            case "MicroTime":
                return FormatTime(stored, "yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'");
            case "Quantity":
                return Read("string", stored[1], depth);
            case "IntOrString":
                return stored[1].Varint == 0 ? stored[2].Varint : Read("string", stored[3], depth);
            case "FieldsV1" or "RawExtension":
                return stored[1].Bytes is { IsEmpty: false } raw ? JsonDecoder.Decode(raw, _budget, depth) : null;
            case "Strings":
                return new JsonArray([.. WireField.ReadAll(stored.Bytes).Select(item => Read("string", item, depth + 1))]);
            default:
                var message = new JsonObject();
                Fill(message, ApiType.All[type], stored.Bytes, depth + 1);
                return message;
        }
    }

    /// <summary>Returns the name that the field gets, if this is its first occurrence. Several become a list.</summary>
    private string? AddUnknown(JsonObject target, WireField stored, int depth)
    {
        var (name, value) = ($"field {stored.Number}", Guess(stored, depth));
        if (target.TryAdd(name, value))
        {
            return name;
        }

        var items = target[name] as JsonArray ?? (JsonArray)(target[name] = new JsonArray(target[name]?.DeepClone()));
        items.Add(value);
        return null;
    }

    private JsonNode? Guess(WireField stored, int depth)
    {
        var isText = stored.IsDelimited && IsText(stored.Bytes.Span);
        if (!stored.IsDelimited || isText || depth > GuessedDepthMax || !IsMessage(stored.Bytes))
        {
            return Read(stored.IsVarint ? "int" : isText ? "string" : "bytes", stored, depth);
        }

        _budget.AddNode(depth);
        var message = new JsonObject();
        foreach (var field in WireField.ReadAll(stored.Bytes))
        {
            AddUnknown(message, field, depth + 1);
        }

        return message;
    }
}
