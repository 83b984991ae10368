using System.Text;
using Netcd.SharedSource;

namespace Netcd.GoText;

/// <summary>
/// Decodes standard base64 as Go does: padding is required, line breaks are allowed anywhere, and any other character is an error.
/// </summary>
public static class GoBase64
{
    private const int GroupDigits = 4;

    /// <exception cref="FormatException">The text is not base64. The message is Go's and includes the byte offset.</exception>
    public static byte[] Decode(string text) =>
        TryDecode(text) ?? throw new FormatException($"illegal base64 data at input byte {FindErrorOffset(Encoding.UTF8.GetBytes(text))}");

    /// <summary>Returns null if the text is not base64. The applier uses it, so its verdict on a text must never change.</summary>
    public static byte[]? TryDecode(string text) => text.AsSpan().IndexOfAny(' ', '\t') < 0 ? Base64Text.TryDecode(text) : null;

    /// <summary>Returns the error offset that Go reports. For an incomplete group, that is the start of the group.</summary>
    private static int FindErrorOffset(ReadOnlySpan<byte> text)
    {
        var digits = 0; // In the current group of four.
        for (var i = 0; i < text.Length; i++)
        {
            if (Base64Text.Digits.Contains((char)text[i], StringComparison.Ordinal))
            {
                digits = (digits + 1) % GroupDigits;
            }
            else if (text[i] == '=' && digits >= 2)
            {
                return FindPaddingErrorOffset(text, i, needsSecond: digits == 2);
            }
            else if (text[i] is not ((byte)'\r' or (byte)'\n'))
            {
                return i;
            }
        }

        return text.Length - digits;
    }

    /// <param name="text">The whole input.</param>
    /// <param name="first">The offset of the first padding character.</param>
    /// <param name="needsSecond">Whether a second padding character must follow.</param>
    private static int FindPaddingErrorOffset(ReadOnlySpan<byte> text, int first, bool needsSecond)
    {
        var next = SkipLineBreaks(text, first + 1);
        return !needsSecond || next == text.Length ? next
            : text[next] != '=' ? next - 1
            : SkipLineBreaks(text, next + 1);
    }

    private static int SkipLineBreaks(ReadOnlySpan<byte> text, int from)
    {
        while (from < text.Length && text[from] is (byte)'\r' or (byte)'\n')
        {
            from++;
        }

        return from;
    }
}
