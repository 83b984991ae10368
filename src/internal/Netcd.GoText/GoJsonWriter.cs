using System.Buffers;
using System.Buffers.Text;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Text;
using System.Text.Unicode;

namespace Netcd.GoText;

/// <summary>
/// Writes JSON byte for byte as Go's encoding/json does. It writes directly into the output's buffer, so call <see cref="Flush"/> at
/// the end. Large values are written in chunks and are never held in memory twice.
/// </summary>
public ref struct GoJsonWriter(IBufferWriter<byte> output)
{
    private const int ChunkBytes = 256;
    private const int NumberBytesMax = 20;
    private const int EscapeBytesMax = 6;
    private const int BlockBytes = 16;

    // Bytes that need no escaping: ASCII except quotes, backslash, control characters and HTML metacharacters.
    private static readonly SearchValues<byte> SafeBytes = SearchValues.Create(
        " !#$%'()*+,-./0123456789:;=?@ABCDEFGHIJKLMNOPQRSTUVWXYZ[]^_`abcdefghijklmnopqrstuvwxyz{|}~\u007f"u8);

    private static readonly SearchValues<byte> RareEscapes = SearchValues.Create(RareEscapeBytes);

    // The ASCII bytes that need an escape, and the first byte of U+2028 and U+2029.
    private static readonly SearchValues<byte> EscapeStarts = SearchValues.Create([.. RareEscapeBytes, .. "\"\\\n"u8, 0xe2]);

    private Span<byte> _buffer;
    private int _used;
    private long _committed;

    /// <summary>The number of bytes written, including those not yet committed to the output.</summary>
    public readonly long BytesWritten => _committed + _used;

    /// <summary>The ASCII bytes that need an escape, without the frequent quotes, backslashes and newlines.</summary>
    private static ReadOnlySpan<byte> RareEscapeBytes =>
        "\0\x01\x02\x03\x04\x05\x06\a\b\t\v\f\r\x0e\x0f\x10\x11\x12\x13\x14\x15\x16\x17\x18\x19\x1a\e\x1c\x1d\x1e\x1f&<>"u8;

    /// <summary>Returns how many bytes <see cref="Text"/> writes between the quotes. Much faster than writing them.</summary>
    public static long MeasureText(ReadOnlySpan<byte> text)
    {
        if (!text.ContainsAnyExcept(SafeBytes))
        {
            return text.Length;
        }

        var bytes = (long)text.Length + text.Count((byte)'"') + text.Count((byte)'\\') + text.Count((byte)'\n');
        for (var rest = text; rest.IndexOfAny(RareEscapes) is >= 0 and var at; rest = rest[(at + 1)..])
        {
            bytes += rest[at] is (byte)'\r' or (byte)'\t' ? 1 : EscapeBytesMax - 1;
        }

        if (Ascii.IsValid(text))
        {
            return bytes;
        }

        var separators = text.Count("\u2028"u8) + text.Count("\u2029"u8);
        return bytes + ((long)separators * (EscapeBytesMax - "\u2028"u8.Length)) + (CountInvalid(text) * (EscapeBytesMax - 1));
    }

    /// <summary>Copies text that is already JSON.</summary>
    // Inlined, a literal becomes a few stores. Native AOT has no profile data to find that out.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Raw(scoped ReadOnlySpan<byte> text)
    {
        if (text.TryCopyTo(_buffer[_used..]))
        {
            _used += text.Length;
        }
        else
        {
            RawInChunks(text);
        }
    }

    /// <summary>Writes a quoted string. Each byte that is not valid UTF-8 becomes <c>\ufffd</c>.</summary>
    public void Text(scoped ReadOnlySpan<byte> text)
    {
        var free = _buffer[_used..];
        if (text.Length > free.Length - 2 || text.ContainsAnyExcept(SafeBytes))
        {
            TruncatedText(text, long.MaxValue);
            return;
        }

        free[0] = (byte)'"';
        text.CopyTo(free[1..]);
        free[text.Length + 1] = (byte)'"';
        _used += text.Length + 2;
    }

    /// <summary>
    /// Writes a quoted string, truncated to <paramref name="bytesMax"/> bytes between the quotes. Never splits a character or an
    /// escape.
    /// </summary>
    /// <returns>Whether the string was truncated.</returns>
    public bool TruncatedText(scoped ReadOnlySpan<byte> text, long bytesMax)
    {
        Raw("\""u8);
        var consumed = PartOfText(text, bytesMax);
        Raw("\""u8);
        return consumed < text.Length;
    }

    /// <summary>The same without the quotes. Returns the number of input bytes consumed.</summary>
    public int PartOfText(scoped ReadOnlySpan<byte> text, long bytesMax)
    {
        var length = text.Length;
        var left = bytesMax;
        while (!text.IsEmpty && left > 0)
        {
            var plain = text[..(int)Math.Min(text.Length, left)].IndexOfAnyExcept(SafeBytes);
            if (plain != 0)
            {
                plain = (int)Math.Min(plain < 0 ? text.Length : plain, left);
                Raw(text[..plain]);
                text = text[plain..];
                left -= plain;
                continue;
            }

            if (left < EscapeBytesMax)
            {
                break;
            }

            var before = BytesWritten;
            text = text[Escape(text, left)..];
            left -= BytesWritten - before;
        }

        return length - text.Length;
    }

    /// <summary>Writes base64 without quotes.</summary>
    public void RawBase64(scoped ReadOnlySpan<byte> bytes)
    {
        Reserve(Base64.GetMaxEncodedToUtf8Length(bytes.Length));
        Base64.EncodeToUtf8(bytes, _buffer[_used..], out _, out var written);
        _used += written;
    }

    public void Number(long value)
    {
        Reserve(NumberBytesMax);
        Utf8Formatter.TryFormat(value, _buffer[_used..], out var written);
        _used += written;
    }

    public void Number(ulong value)
    {
        Reserve(NumberBytesMax);
        Utf8Formatter.TryFormat(value, _buffer[_used..], out var written);
        _used += written;
    }

    /// <summary>Writes a quoted RFC 3339 time in UTC, with as many fraction digits as needed.</summary>
    /// <param name="unixNs">Nanoseconds since the Unix epoch.</param>
    public void Time(long unixNs)
    {
        Reserve(GoTime.TextBytesMax + 2);
        _buffer[_used++] = (byte)'"';
        _used += GoTime.Format(unixNs, _buffer[_used..]);
        _buffer[_used++] = (byte)'"';
    }

    /// <summary>Commits the written bytes to the output.</summary>
    public void Flush()
    {
        Commit();
        _buffer = default;
    }

    private void RawInChunks(scoped ReadOnlySpan<byte> text)
    {
        while (text.Length > _buffer.Length - _used)
        {
            var fits = _buffer.Length - _used;
            text[..fits].CopyTo(_buffer[_used..]);
            _used += fits;
            text = text[fits..];
            Reserve(ChunkBytes);
        }

        text.CopyTo(_buffer[_used..]);
        _used += text.Length;
    }

    /// <summary>Writes a character that is not safe, and what follows it as far as the buffer takes it.</summary>
    /// <remarks>In JSON or YAML, every few bytes need an escape. A search and a copy for each would cost several times as much.</remarks>
    /// <returns>The number of input bytes consumed.</returns>
    private int Escape(scoped ReadOnlySpan<byte> text, long bytesMax)
    {
        Reserve(EscapeBytesMax);
        var room = _buffer.Slice(_used, (int)Math.Min(_buffer.Length - _used, bytesMax));
        var (read, written) = text[0] < 0x80 ? (1, EscapeAscii(text[0], room)) : WriteNonAscii(text, room);
        while (text.Length - read >= 2 * BlockBytes && room.Length - written >= BlockBytes * (EscapeBytesMax + 1))
        {
            if (text[read] >= 0x80)
            {
                var (consumed, count) = WriteNonAscii(text[read..], room[written..]);
                (read, written) = (read + consumed, written + count);
                continue;
            }

            // Each copy is of a whole block, and what follows the safe bytes is then overwritten.
            var (start, others) = (read, FindUnsafe(Vector128.Create(text[read..])) | (1u << BlockBytes));
            for (; ; others &= others - 1)
            {
                var end = start + BitOperations.TrailingZeroCount(others);
                Vector128.Create(text[read..]).CopyTo(room[written..]);
                (read, written) = (end, written + end - read);
                if (end == start + BlockBytes || text[end] >= 0x80)
                {
                    break;
                }

                written += EscapeAscii(text[read++], room[written..]);
            }
        }

        _used += written;
        return read;
    }

    /// <summary>Returns a bit for each byte that is none of the <see cref="SafeBytes"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static uint FindUnsafe(Vector128<byte> bytes)
    {
        var others = Vector128.LessThan(bytes.AsSByte(), Vector128.Create((sbyte)' ')).AsByte()
            | Vector128.Equals(bytes, Vector128.Create((byte)'"')) | Vector128.Equals(bytes, Vector128.Create((byte)'\\'))
            | Vector128.Equals(bytes, Vector128.Create((byte)'<')) | Vector128.Equals(bytes, Vector128.Create((byte)'>'))
            | Vector128.Equals(bytes, Vector128.Create((byte)'&'));
        return others.ExtractMostSignificantBits();
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int EscapeAscii(byte special, Span<byte> room)
    {
        var letter = (char)special switch { '"' or '\\' => (char)special, '\n' => 'n', '\r' => 'r', '\t' => 't', _ => 'u' };
        (room[0], room[1]) = ((byte)'\\', (byte)letter);
        if (letter != 'u')
        {
            return 2;
        }

        (room[2], room[3], room[4], room[5]) = ((byte)'0', (byte)'0', HexDigit(special >> 4), HexDigit(special & 0xf));
        return EscapeBytesMax;
    }

    /// <summary>Copies valid text up to the next character that may need an escape, or writes the first character.</summary>
    private static (int Read, int Written) WriteNonAscii(ReadOnlySpan<byte> text, Span<byte> room)
    {
        var isValid = Rune.DecodeFromUtf8(text, out var rune, out var bytes) == OperationStatus.Done;
        if (!isValid || rune.Value is 0x2028 or 0x2029)
        {
            (!isValid ? "\\ufffd"u8 : rune.Value == 0x2028 ? "\\u2028"u8 : "\\u2029"u8).CopyTo(room);
            return (isValid ? bytes : 1, EscapeBytesMax); // Go replaces byte by byte.
        }

        var rest = text[bytes..Math.Max(bytes, Math.Min(Math.Min(text.Length, ChunkBytes), room.Length - EscapeBytesMax))];
        rest = rest.IndexOfAny(EscapeStarts) is >= 0 and var end ? rest[..end] : rest;
        Utf8.ToUtf16(rest, stackalloc char[ChunkBytes], out var validBytes, out _, replaceInvalidSequences: false);
        bytes += validBytes;
        text[..bytes].CopyTo(room);
        return (bytes, bytes);
    }

    private void Reserve(int bytes)
    {
        if (_buffer.Length - _used < bytes)
        {
            Commit();
            _buffer = output.GetSpan(Math.Max(bytes, ChunkBytes));
        }
    }

    private void Commit()
    {
        output.Advance(_used);
        _committed += _used;
        _used = 0;
    }

    private static long CountInvalid(ReadOnlySpan<byte> text)
    {
        var count = 0L;
        for (var rest = Utf8.IsValid(text) ? [] : text; !rest.IsEmpty;)
        {
            var isValid = Rune.DecodeFromUtf8(rest, out _, out var bytes) == OperationStatus.Done;
            count += isValid ? 0 : 1;
            rest = rest[(isValid ? bytes : 1)..];
        }

        return count;
    }

    private static byte HexDigit(int value) => "0123456789abcdef"u8[value];
}
