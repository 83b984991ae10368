using System.Globalization;
using System.Text;
using System.Text.Unicode;

namespace Netcd.Ctl.Output;

/// <summary>Handles text that may hold bytes which are not UTF-8, in the form of <see cref="ArgumentBytes"/>.</summary>
internal static class RawText
{
    public static bool IsBinary(string text) =>
        text.AsSpan().ContainsAnyInRange('\udc00', '\udcff') && !Utf8.IsValid(ArgumentBytes.Encode(text));

    /// <summary>Shows each such byte as <c>\xff</c>.</summary>
    public static string Printable(string text)
    {
        if (!IsBinary(text))
        {
            return text;
        }

        var printable = new StringBuilder();
        for (var i = 0; i < text.Length; i++)
        {
            _ = char.IsLowSurrogate(text[i]) && (i == 0 || !char.IsHighSurrogate(text[i - 1]))
                ? printable.Append(CultureInfo.InvariantCulture, $"\\x{text[i] & 0xff:x2}")
                : printable.Append(text[i]);
        }

        return printable.ToString();
    }
}
