using System.Buffers;

namespace Netcd.Http.Requests;

/// <summary>Percent-encoding of URLs on raw bytes, by Go's rules.</summary>
internal static class PercentEncoding
{
    private static readonly SearchValues<byte> PathBytes = SearchValues.Create(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.~$&+,/:;=@"u8);

    /// <summary>Returns the index of the first % that is not followed by two hexadecimal digits, or -1.</summary>
    public static int IndexOfBadEscape(ReadOnlySpan<byte> text)
    {
        for (var start = 0; ;)
        {
            var percent = text[start..].IndexOf((byte)'%');
            if (percent < 0)
            {
                return -1;
            }

            start += percent;
            if (start + 2 >= text.Length || !IsHexDigit(text[start + 1]) || !IsHexDigit(text[start + 2]))
            {
                return start;
            }

            start += 3;
        }
    }

    public static bool IsWellFormed(ReadOnlySpan<byte> text) => IndexOfBadEscape(text) < 0;

    /// <summary>Decodes well-formed <paramref name="text"/>. The result is never longer than the input.</summary>
    /// <returns>The number of bytes written.</returns>
    public static int Decode(ReadOnlySpan<byte> text, Span<byte> destination, bool plusIsSpace)
    {
        var written = 0;
        for (var i = 0; i < text.Length; i++)
        {
            var c = text[i];
            if (c == '%')
            {
                c = (byte)((HexValue(text[i + 1]) << 4) | HexValue(text[i + 2]));
                i += 2;
            }
            else if (plusIsSpace && c == '+')
            {
                c = (byte)' ';
            }

            destination[written++] = c;
        }

        return written;
    }

    /// <summary>Escapes a decoded path as Go's url.URL does when it has no raw path.</summary>
    public static void EscapePath(ReadOnlySpan<byte> path, IBufferWriter<byte> output)
    {
        foreach (var c in path)
        {
            if (PathBytes.Contains(c))
            {
                output.Write([c]);
            }
            else
            {
                output.Write([(byte)'%', "0123456789ABCDEF"u8[c >> 4], "0123456789ABCDEF"u8[c & 15]]);
            }
        }
    }

    private static bool IsHexDigit(byte c) => char.IsAsciiHexDigit((char)c);

    private static int HexValue(byte digit) => char.IsAsciiDigit((char)digit) ? digit - '0' : (digit | 0x20) - 'a' + 10;
}
