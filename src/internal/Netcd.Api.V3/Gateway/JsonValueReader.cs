using System.Globalization;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using Google.Protobuf.Reflection;
using Netcd.GoText;

namespace Netcd.Api.V3.Gateway;

/// <summary>Reads scalar values from a request's JSON. As in etcd, <c>null</c> means zero or empty.</summary>
internal static class JsonValueReader
{
    private const NumberStyles Digits = NumberStyles.AllowLeadingSign | NumberStyles.AllowLeadingWhite | NumberStyles.AllowTrailingWhite;

    /// <summary>Reads bytes from a base64 string or an array of numbers.</summary>
    public static byte[] Bytes(JsonElement json)
    {
        if (json.ValueKind == JsonValueKind.Array)
        {
            return [.. json.EnumerateArray().Select(static item => item.ValueKind == JsonValueKind.String
                ? throw Mismatch(item, "uint8")
                : Number<byte>(item, "uint8"))];
        }

        var text = Text(json, "[]uint8");
        try
        {
            return GoBase64.Decode(text);
        }
        catch (FormatException malformed)
        {
            return DecodeVariant(text) ?? throw new GatewayException(malformed.Message);
        }
    }

    /// <summary>Decodes URL-safe or unpadded base64, which the gateway of later etcd versions accepts too.</summary>
    private static byte[]? DecodeVariant(string text)
    {
        var standard = text.Replace('-', '+').Replace('_', '/');
        standard = text.Contains('=', StringComparison.Ordinal) ? standard : standard.PadRight((text.Length + 3) / 4 * 4, '=');
        return text.Any(char.IsWhiteSpace) ? null : GoBase64.TryDecode(standard);
    }

    public static string Text(JsonElement json, string type) => json.ValueKind switch
    {
        JsonValueKind.String => GoJsonString.Decode(JsonMarshal.GetRawUtf8Value(json)[1..^1]), // System.Text.Json rejects invalid UTF-8.
        JsonValueKind.Null => "",
        _ => throw Mismatch(json, type),
    };

    /// <summary>Reads an enum value by name or number.</summary>
    public static int EnumValue(EnumDescriptor type, JsonElement json)
    {
        if (json.ValueKind != JsonValueKind.String)
        {
            return Number<int>(json, GoNameOf(type));
        }

        var name = JsonMarshal.GetRawUtf8Value(json)[1..^1]; // Not unescaped, because no enum name needs escaping.
        return type.FindValueByName(Encoding.UTF8.GetString(name))?.Number
            ?? throw new GatewayException($"unknown value {GoQuote.Quote(name)} for enum {GoNameOf(type)}");
    }

    public static bool IsUnknownName(EnumDescriptor type, JsonElement json) =>
        json.ValueKind == JsonValueKind.String && type.FindValueByName(Text(json, "string")) is null;

    /// <summary>Reads an integer in any notation, such as <c>5.0</c> or <c>"1e3"</c>. Returns null for all other values.</summary>
    public static long? WholeNumber(JsonElement json)
    {
        const NumberStyles Notations = NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent;
        var text = JsonMarshal.GetRawUtf8Value(json);
        text = json.ValueKind == JsonValueKind.String ? text[1..^1] : text;
        return long.TryParse(text, Notations, CultureInfo.InvariantCulture, out var number) ? number : null;
    }

    /// <summary>Creates etcd's error for an enum name where an array is expected.</summary>
    public static GatewayException ArrayExpected(EnumDescriptor type, JsonElement json)
    {
        EnumValue(type, json); // An unknown name is reported first.
        return new GatewayException($"invalid target \"slice\" for enum {GoNameOf(type)}");
    }

    /// <summary>Reads a number, or a string that contains one.</summary>
    public static TNumber Number<TNumber>(JsonElement json, string type)
        where TNumber : IBinaryInteger<TNumber>
    {
        var text = JsonMarshal.GetRawUtf8Value(json);
        var kind = KindOf(json);
        if (kind == GoJsonKind.String)
        {
            text = text[1..^1];
            kind = KindOfContent(text);
        }

        return kind switch
        {
            GoJsonKind.Null => TNumber.Zero,
            GoJsonKind.Number when TNumber.TryParse(text, Digits, CultureInfo.InvariantCulture, out var number) => number,
            GoJsonKind.Number => throw new GatewayException(
                $"json: cannot unmarshal number {Encoding.UTF8.GetString(text).Trim()} into Go value of type {type}"),
            _ => throw Mismatch(kind, type),
        };
    }

    public static GatewayException Mismatch(JsonElement json, string type) => Mismatch(KindOf(json), type);

    private static GatewayException Mismatch(GoJsonKind kind, string type) =>
        new($"json: cannot unmarshal {new GoJsonValue(kind).KindName} into Go value of type {type}");

    private static GoJsonKind KindOf(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Object => GoJsonKind.Object,
        JsonValueKind.Array => GoJsonKind.Array,
        JsonValueKind.String => GoJsonKind.String,
        JsonValueKind.Number => GoJsonKind.Number,
        JsonValueKind.Null => GoJsonKind.Null,
        _ => GoJsonKind.Bool,
    };

    /// <summary>Parses the content of a string as JSON and returns its kind.</summary>
    private static GoJsonKind KindOfContent(ReadOnlySpan<byte> text)
    {
        try
        {
            return GoJsonParser.ParseWhole(text.ToArray()).Kind;
        }
        catch (GoJsonSyntaxException malformed)
        {
            throw new GatewayException(malformed.Message);
        }
    }

    /// <summary>Returns the Go name of an enum. Go has no nested types, so the names are joined.</summary>
    private static string GoNameOf(EnumDescriptor type) => type.ContainingType is { } outer
        ? $"{type.File.Package}.{outer.Name}_{type.Name}"
        : type.FullName;
}
