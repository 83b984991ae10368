using System.Buffers;
using System.Buffers.Text;
using System.Runtime.CompilerServices;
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

    // Bytes that need no escaping: ASCII except quotes, backslash, control characters and HTML metacharacters.
    private static readonly SearchValues<byte> SafeBytes = SearchValues.Create(
        " !#$%'()*+,-./0123456789:;=?@ABCDEFGHIJKLMNOPQRSTUVWXYZ[]^_`abcdefghijklmnopqrstuvwxyz{|}~\u007f"u8);

    // The other ASCII bytes, without the frequent quotes and newlines.
    private static readonly SearchValues<byte> RareEscapes = SearchValues.Create(
        "\0\x01\x02\x03\x04\x05\x06\a\b\t\v\f\r\x0e\x0f\x10\x11\x12\x13\x14\x15\x16\x17\x18\x19\x1a\e\x1c\x1d\x1e\x1f&<>\\"u8);

    private Span<byte> _buffer;
    private int _used;
    private long _committed;

    /// <summary>The number of bytes written, including those not yet committed to the output.</summary>
    public readonly long BytesWritten => _committed + _used;

    /// <summary>Returns how many bytes <see cref="Text"/> writes between the quotes. Much faster than writing them.</summary>
    public static long MeasureText(ReadOnlySpan<byte> text)
    {
        if (!text.ContainsAnyExcept(SafeBytes))
        {
            return text.Length;
        }

        var bytes = (long)text.Length + text.Count((byte)'"') + text.Count((byte)'\n');
        for (var rest = text; rest.IndexOfAny(RareEscapes) is >= 0 and var at; rest = rest[(at + 1)..])
        {
            bytes += rest[at] is (byte)'\\' or (byte)'\r' or (byte)'\t' ? 1 : EscapeBytesMax - 1;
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
            text = text[(text[0] < 0x80 ? Escape(text[0]) : MultiByteRune(text))..];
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

    // This and the next method return the number of input bytes consumed.
    private int Escape(byte special)
    {
        switch (special)
        {
            case (byte)'"':
                Raw("\\\""u8);
                break;
            case (byte)'\\':
                Raw("\\\\"u8);
                break;
            case (byte)'\n':
                Raw("\\n"u8);
                break;
            case (byte)'\r':
                Raw("\\r"u8);
                break;
            case (byte)'\t':
                Raw("\\t"u8);
                break;
            default:
                Raw("\\u00"u8);
                Raw([HexDigit(special >> 4), HexDigit(special & 0xf)]);
                break;
        }

        return 1;
    }

    private int MultiByteRune(scoped ReadOnlySpan<byte> text)
    {
        if (Rune.DecodeFromUtf8(text, out var rune, out var bytes) != OperationStatus.Done)
        {
            Raw("\\ufffd"u8);
            return 1; // Go replaces byte by byte.
        }

        switch (rune.Value)
        {
            case 0x2028:
                Raw("\\u2028"u8);
                break;
            case 0x2029:
                Raw("\\u2029"u8);
                break;
            default:
                Raw(text[..bytes]);
                break;
        }

        return bytes;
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
