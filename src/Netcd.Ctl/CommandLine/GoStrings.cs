using System.Buffers;
using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.RegularExpressions;
using Netcd.Ctl.Output;
using Netcd.GoText;

namespace Netcd.Ctl.CommandLine;

/// <summary>Quotes, splits and parses command-line text as Go does. Strings hold raw bytes; see <see cref="ArgumentBytes"/>.</summary>
internal static partial class GoStrings
{
    private const string EscapeLetters = "abfnrtv\\\"";
    private const string EscapedCharacters = "\a\b\f\n\r\t\v\\\"";

    public static string Quote(string text) => GoQuote.Quote(ArgumentBytes.Encode(text));

    /// <summary>Decodes a string literal in double quotes or backquotes. Returns null if an escape sequence is invalid.</summary>
    public static string? Unquote(string literal)
    {
        if (literal[0] == '`')
        {
            return literal[1..^1];
        }

        var bytes = new ArrayBufferWriter<byte>();
        foreach (var part in LiteralPart().Matches(literal[1..^1]).Select(match => match.Value))
        {
            byte[]? decoded = part switch
            {
                ['\\', 'x', _, _] => Convert.FromHexString(part[2..]),
                ['\\', >= '0' and <= '3', _, _] => [Convert.ToByte(part[1..], fromBase: 8)],
                ['\\', 'u' or 'U', _, ..] => Rune.TryCreate(Convert.ToUInt32(part[2..], fromBase: 16), out var rune)
                    ? Encoding.UTF8.GetBytes(rune.ToString())
                    : null,
                ['\\', var letter] => EscapeLetters.IndexOf(letter, StringComparison.Ordinal) is >= 0 and var index
                    ? [(byte)EscapedCharacters[index]]
                    : null,
                _ => ArgumentBytes.Encode(part),
            };
            if (decoded is null)
            {
                return null;
            }

            bytes.Write(decoded);
        }

        return ArgumentBytes.Decode(bytes.WrittenSpan);
    }

    /// <summary>Splits a line of <c>txn</c> or <c>watch -i</c> into words, which may be quoted.</summary>
    /// <exception cref="CommandException">A quoted word has an invalid escape sequence.</exception>
    public static string[] SplitWords(string line) =>
    [
        .. Word().Matches(line).Select(match => match.Value[0] switch
        {
            '\'' => match.Value[1..^1],
            '"' => Unquote(match.Value) ?? throw V3Exit.Error(V3Exit.InvalidInput, "invalid syntax"),
            _ => match.Value,
        }),
    ];

    /// <summary>Parses a decimal or hexadecimal integer.</summary>
    /// <param name="text">The digits, without a prefix.</param>
    /// <param name="radix">10 or 16.</param>
    /// <param name="fail">Creates the exception from Go's error message.</param>
    public static long ParseInt(string text, int radix, Func<string, Exception> fail) =>
        (long)Parse(text, radix, "ParseInt", long.MinValue, long.MaxValue, fail);

    /// <summary>Parses a hexadecimal member ID.</summary>
    public static ulong ParseId(string text, Func<string, Exception> fail) => (ulong)Parse(text, 16, "ParseUint", 0, ulong.MaxValue, fail);

    private static BigInteger Parse(string text, int radix, string function, long min, ulong max, Func<string, Exception> fail)
    {
        var digits = min < 0 && text is ['-' or '+', ..] ? text[1..] : text;
        if (digits.Length == 0 || !digits.All(digit => radix == 16 ? char.IsAsciiHexDigit(digit) : char.IsAsciiDigit(digit)))
        {
            throw fail($"strconv.{function}: parsing {Quote(text)}: invalid syntax");
        }

        var value = BigInteger.Parse($"0{digits}", radix == 16 ? NumberStyles.HexNumber : NumberStyles.None, CultureInfo.InvariantCulture);
        value = text[0] == '-' ? -value : value;
        return value >= min && value <= max ? value : throw fail($"strconv.{function}: parsing {Quote(text)}: value out of range");
    }

    [GeneratedRegex(@"\\x[0-9a-fA-F]{2}|\\[0-3][0-7]{2}|\\u[0-9a-fA-F]{4}|\\U[0-9a-fA-F]{8}|\\.|[^\\]+", RegexOptions.Singleline)]
    private static partial Regex LiteralPart();

    [GeneratedRegex("""
        "(?:[^"\\]|\\.)*"|'[^']*'|[^'" \t\n\f\r][^ \t\n\f\r]*
        """)]
    private static partial Regex Word();
}
