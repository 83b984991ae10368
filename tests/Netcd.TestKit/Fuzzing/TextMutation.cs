using System.Text;
using System.Text.RegularExpressions;

namespace Netcd.TestKit.Fuzzing;

/// <summary>Mutates JSON, forms and paths token by token: types, integers, nesting, repetition. A character stands for a byte.</summary>
public static partial class TextMutation
{
    private static readonly string[] Scalars =
    [
        "", "0", "1", "-1", "2147483648", "9223372036", "9223372037", "9223372036854775807", "9223372036854775808", "-9223372036854775808",
        "18446744073709551615", "18446744073709551616", "1e400", "0.5", "true", "false", "null",
        "*", "/", "..", "%", "%00", "%ff", "_hidden",
    ];

    private static readonly string[] JsonValues = ["{}", "[]", "[null]", "[{}]", "\"AA==\"", "\"\\ud800\"", "\"\\u0000\"", "\"\u00ff\""];

    /// <summary>Changes one value of a JSON text, or a few bytes. The text may grow by about <paramref name="growthBytesMax"/>.</summary>
    public static string OfJson(string valid, Random random, int growthBytesMax) => Replace(valid, JsonValue(), random, value =>
    {
        var depth = ProtoMutation.Count(random, itemBytes: 32, growthBytesMax);
        return random.Next(9) switch
        {
            0 => JsonValues[random.Next(JsonValues.Length)],
            1 => Scalar(random),
            2 => Repeat("[", depth) + value + Repeat("]", depth - random.Next(2)),
            3 => Repeat("{\"success\":[{\"request_txn\":", depth) + value + Repeat("}]}", depth),
            4 => Repeat(value + ",", ProtoMutation.Count(random, value.Length + 1, growthBytesMax)) + value,
            5 => $"[{Repeat("{},", ProtoMutation.Count(random, itemBytes: 3, growthBytesMax))}{{}}]",
            6 => $"\"{Repeat("1111", ProtoMutation.Count(random, itemBytes: 4, growthBytesMax))}\"",
            _ => value.StartsWith('"') ? $"\"{Scalar(random)}\"" : Scalar(random),
        };
    });

    /// <summary>Changes one segment of a path, one value of a form, or a few bytes.</summary>
    public static string OfForm(string valid, Random random, int growthBytesMax) => Replace(valid, FormValue(), random, value =>
        random.Next(4) > 0 ? Scalar(random)
        : Repeat(random.GetItems([value, "d/", "a=b&", "%01"], 1)[0], ProtoMutation.Count(random, value.Length + 4, growthBytesMax)));

    private static string Replace(string text, Regex tokens, Random random, Func<string, string> replace)
    {
        ArgumentNullException.ThrowIfNull(random);
        var matches = tokens.Matches(text);
        if (matches.Count == 0 || random.Next(5) == 0)
        {
            return Encoding.Latin1.GetString(Mutation.Of(Encoding.Latin1.GetBytes(text), random));
        }

        var token = matches[random.Next(matches.Count)].Groups["value"];
        return text[..token.Index] + replace(token.Value) + text[(token.Index + token.Length)..];
    }

    private static string Scalar(Random random) => Scalars[random.Next(Scalars.Length)];

    private static string Repeat(string text, int count) => new StringBuilder().Insert(0, text, count).ToString();

    /// <summary>Finds each scalar, object and array that is a value.</summary>
    [GeneratedRegex(
        """(?<=^|[:,\[] ?)(?=(?<value>"[^"]*"(?!:)|[-\w.]+|[\[{](?>"[^"]*"|[^\[\]{}"]|(?<open>[\[{])|(?<-open>[\]}]))*[\]}]))""")]
    private static partial Regex JsonValue();

    [GeneratedRegex("(?<=[/=])(?<value>[^/=&?]+)")]
    private static partial Regex FormValue();
}
