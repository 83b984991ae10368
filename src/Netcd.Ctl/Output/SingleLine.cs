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
        return line.Any(char.IsControl)
            ? string.Concat(
                line.Select(one => char.IsControl(one) ? string.Create(CultureInfo.InvariantCulture, $"\\x{(int)one:x2}") : one.ToString()))
            : line;
    }
}
