using System.Globalization;
using Netcd.Host.Ports;

namespace Netcd.Flags;

/// <summary>What a value has brought along from the file or the page that it was copied from.</summary>
/// <param name="Cause">Such as "the value ends with a carriage return".</param>
/// <param name="Advice">What to do about it.</param>
internal sealed record StrayText(string Cause, string Advice)
{
    private const string Quotes = "\"'`\u201C\u201D\u201E\u2018\u2019\u201A";

    /// <summary>Null if there is nothing that hardly anybody means.</summary>
    public static StrayText? In(string text) => text switch
    {
        "" => null,
        [.., '\r'] => new("the value ends with a carriage return", "save the file that sets it with the line ends of Unix"),
        [.., '\n'] => new("the value ends with a line feed", "remove it"),
        _ when text.Any(IsInvisible) => new(
            string.Create(
                CultureInfo.InvariantCulture, $"the value has a control character in it, U+{(int)text.First(IsInvisible):X4}"),
            "remove it"),
        [.., var last] when char.IsWhiteSpace(last) => new("the value has a blank at its end", "remove it"),
        [var first, ..] when char.IsWhiteSpace(first) => new("the value has a blank at its beginning", "remove it"),
        [var first, .., var last] when Quotes.Contains(first, StringComparison.Ordinal) && Quotes.Contains(last, StringComparison.Ordinal) =>
            new("the value has quotes around it", "remove them: what sets it takes them for a part of the value"),
        _ => null,
    };

    /// <summary>A value as it can stand in a line: with \r for a carriage return, and without the password of a URL.</summary>
    public static string Shown(string text) => Visible(UrlPassword.Mask(text));

    private static string Visible(string text) => text.Any(IsInvisible)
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

    /// <summary>Words of some languages have joiners in them, and so have emoji.</summary>
    private static bool IsInvisible(char character) =>
        char.IsControl(character)
        || (character is not ('\u200C' or '\u200D') && char.GetUnicodeCategory(character) is UnicodeCategory.Format
            or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator);
}
