using System.Globalization;
using Netcd.Host.Ports;

namespace Netcd.Flags;

/// <summary>Stray characters that a value picked up from the file or web page it was copied from.</summary>
/// <param name="Cause">For example "the value ends with a carriage return".</param>
/// <param name="Advice">How to fix it.</param>
internal sealed record StrayText(string Cause, string Advice)
{
    private const string Quotes = "\"'`\u201C\u201D\u201E\u2018\u2019\u201A";

    /// <summary>Detects stray characters. Returns null if there are none.</summary>
    public static StrayText? Detect(string text) => text switch
    {
        "" => null,
        [.., '\r'] => new("the value ends with a carriage return", "save the file that sets it with Unix line endings"),
        [.., '\n'] => new("the value ends with a line feed", "remove it"),
        _ when text.Any(IsInvisible) => new(
            string.Create(
                CultureInfo.InvariantCulture, $"the value has a control character in it, U+{(int)text.First(IsInvisible):X4}"),
            "remove it"),
        [.., var last] when char.IsWhiteSpace(last) => new("the value has a blank at its end", "remove it"),
        [var first, ..] when char.IsWhiteSpace(first) => new("the value has a blank at its beginning", "remove it"),
        [var first, .., var last]
            when Quotes.Contains(first, StringComparison.Ordinal) && Quotes.Contains(last, StringComparison.Ordinal) =>
            new("the value has quotes around it", "remove them: what sets it takes them for a part of the value"),
        _ => null,
    };

    /// <summary>Makes a value safe to log: escapes control characters, such as \r, and masks URL passwords.</summary>
    public static string Sanitize(string text) => EscapeInvisible(UrlPassword.Mask(text));

    private static string EscapeInvisible(string text) => text.Any(IsInvisible)
        ? string.Concat(text.Select(character => character switch
        {
            '\r' => "\\r",
            '\n' => "\\n",
            '\t' => "\\t",
            _ when IsInvisible(character) => string.Create(CultureInfo.InvariantCulture, $"\\u{(int)character:x4}"),
            _ => character.ToString(),
        }))
        : text;

    public override string ToString() => $"{Cause} ({Advice})";

    /// <summary>Zero-width joiners and non-joiners are allowed, because some languages and emoji use them.</summary>
    private static bool IsInvisible(char character) =>
        char.IsControl(character)
        || (character is not ('\u200C' or '\u200D') && char.GetUnicodeCategory(character) is UnicodeCategory.Format
            or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator);
}
