using System.Globalization;

namespace Netcd.Ctl.Output;

/// <summary>
/// Escapes a value for single-line output: line breaks become <c>\n</c>, and control characters cannot move the terminal's cursor.
/// </summary>
internal static class SingleLine
{
    public static string Escape(string value)
    {
        var line = RawText.Printable(value).ReplaceLineEndings("\\n");
        return line.Any(static one => char.IsControl(one) || BidiEscapingStream.IsOverride(one))
            ? string.Concat(line.Select(Escape))
            : line;
    }

    private static string Escape(char one) =>
        char.IsControl(one) ? string.Create(CultureInfo.InvariantCulture, $"\\x{(int)one:x2}")
        : BidiEscapingStream.IsOverride(one) ? BidiEscapingStream.Escape(one)
        : one.ToString();
}
