using System.Buffers;
using System.Globalization;
using System.Text;

namespace Netcd.GoText;

/// <summary>Quotes text as Go's <c>%q</c> does, escaping everything but printable UTF-8.</summary>
public static class GoQuote
{
    /// <summary>That of <c>\U0010ffff</c>.</summary>
    private const int EscapeBytesMax = 10;

    private static readonly SearchValues<byte> PlainBytes = SearchValues.Create(
        " !#$%&'()*+,-./0123456789:;<=>?@ABCDEFGHIJKLMNOPQRSTUVWXYZ[]^_`abcdefghijklmnopqrstuvwxyz{|}~"u8);

    public static string Quote(ReadOnlySpan<byte> text)
    {
        var output = new ArrayBufferWriter<byte>();
        Write(output, text);
        return Encoding.UTF8.GetString(output.WrittenSpan);
    }

    /// <summary>Writes the quoted text as UTF-8.</summary>
    public static void Write(IBufferWriter<byte> output, ReadOnlySpan<byte> text)
    {
        ArgumentNullException.ThrowIfNull(output);
        var plainBytes = text.IndexOfAnyExcept(PlainBytes) is >= 0 and var first ? first : text.Length;
        output.Write("\""u8);
        output.Write(text[..plainBytes]);
        text = text[plainBytes..];
        while (!text.IsEmpty)
        {
            var room = output.GetSpan(EscapeBytesMax);
            var written = 0;
            while (!text.IsEmpty && room.Length - written >= EscapeBytesMax)
            {
                if (IsPlain(text[0]))
                {
                    room[written++] = text[0];
                    text = text[1..];
                }
                else
                {
                    var (read, count) = WriteRune(text, room[written..]);
                    text = text[read..];
                    written += count;
                }
            }

            output.Advance(written);
        }

        output.Write("\""u8);
    }

    /// <summary>Writes each byte as <c>\x2f</c>, without quotes.</summary>
    public static void WriteHex(IBufferWriter<byte> output, ReadOnlySpan<byte> bytes)
    {
        const int EscapeBytes = 4;
        ArgumentNullException.ThrowIfNull(output);
        var room = output.GetSpan(EscapeBytes * bytes.Length);
        for (var i = 0; i < bytes.Length; i++)
        {
            WriteEscape(room[(EscapeBytes * i)..], 'x', bytes[i], digits: 2);
        }

        output.Advance(EscapeBytes * bytes.Length);
    }

    private static bool IsPlain(byte code) => code is >= (byte)' ' and <= (byte)'~' and not ((byte)'"' or (byte)'\\');

    private static (int Read, int Written) WriteRune(ReadOnlySpan<byte> text, Span<byte> room)
    {
        if (Rune.DecodeFromUtf8(text, out var rune, out var bytes) != OperationStatus.Done)
        {
            return (1, WriteEscape(room, 'x', text[0], digits: 2)); // Go escapes one byte and resumes at the next.
        }

        return (bytes, rune.Value switch
        {
            '"' or '\\' => WriteEscape(room, (char)rune.Value),
            >= '\a' and <= '\r' => WriteEscape(room, "abtnvfr"[rune.Value - '\a']),
            < ' ' or 0x7f => WriteEscape(room, 'x', rune.Value, digits: 2),
            _ when IsPrintable(rune) => rune.EncodeToUtf8(room),
            < 0x10000 => WriteEscape(room, 'u', rune.Value, digits: 4),
            _ => WriteEscape(room, 'U', rune.Value, digits: 8),
        });
    }

    private static int WriteEscape(Span<byte> room, char letter, int number = 0, int digits = 0)
    {
        room[0] = (byte)'\\';
        room[1] = (byte)letter;
        for (var at = digits + 1; at > 1; at--, number >>= 4)
        {
            room[at] = "0123456789abcdef"u8[number & 0xf];
        }

        return digits + 2;
    }

    /// <summary>Whether the rune is a letter, mark, number, punctuation or symbol.</summary>
    private static bool IsPrintable(Rune rune) => Rune.GetUnicodeCategory(rune) is not (
        UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.Surrogate or UnicodeCategory.PrivateUse or
        UnicodeCategory.OtherNotAssigned or UnicodeCategory.SpaceSeparator or UnicodeCategory.LineSeparator or
        UnicodeCategory.ParagraphSeparator);
}
