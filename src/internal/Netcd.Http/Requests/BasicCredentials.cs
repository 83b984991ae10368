using System.Buffers;
using System.Buffers.Text;

namespace Netcd.Http.Requests;

/// <summary>Parses the Authorization header of HTTP Basic authentication (RFC 7617) as Go does.</summary>
public static class BasicCredentials
{
    private static readonly SearchValues<byte> Whitespace = SearchValues.Create(" \t\r\n"u8);

    private static ReadOnlySpan<byte> Scheme => "Basic "u8;

    /// <summary>Decodes the user name and password, split at the first colon.</summary>
    /// <param name="header">The header's value.</param>
    /// <param name="buffer">Scratch space at least as long as the header. May be the header itself. The caller must zero it.</param>
    /// <param name="name">A slice of the buffer.</param>
    /// <param name="password">A slice of the buffer.</param>
    public static bool TryRead(
        ReadOnlySpan<byte> header, Span<byte> buffer, out ReadOnlySpan<byte> name, out ReadOnlySpan<byte> password)
    {
        name = default;
        password = default;
        if (header.Length <= Scheme.Length
            || !System.Text.Ascii.EqualsIgnoreCase(header[..Scheme.Length], Scheme)
            || !TryDecode(header[Scheme.Length..], buffer, out var bytes))
        {
            return false;
        }

        var colon = buffer[..bytes].IndexOf((byte)':');
        if (colon < 0)
        {
            return false;
        }

        name = buffer[..colon];
        password = buffer[(colon + 1)..bytes];
        return true;
    }

    /// <summary>Decodes base64 without whitespace. As in Go, the unused bits after the last byte may have any value.</summary>
    private static bool TryDecode(ReadOnlySpan<byte> text, Span<byte> buffer, out int bytes)
    {
        bytes = 0;
        if (text.Length % 4 != 0 || text.ContainsAny(Whitespace))
        {
            return false;
        }

        text.CopyTo(buffer);
        var copy = buffer[..text.Length];
        ClearUnusedBits(copy);
        return Base64.DecodeFromUtf8InPlace(copy, out bytes) == OperationStatus.Done;
    }

    private static void ClearUnusedBits(Span<byte> text)
    {
        var (at, mask) = text switch
        {
            [.., (byte)'=', (byte)'='] => (text.Length - 3, 0x30),
            [.., (byte)'='] => (text.Length - 2, 0x3c),
            _ => (-1, 0),
        };
        if (at < 0)
        {
            return;
        }

        var digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"u8;
        var digit = digits.IndexOf(text[at]);
        if (digit >= 0)
        {
            text[at] = digits[digit & mask];
        }
    }
}
