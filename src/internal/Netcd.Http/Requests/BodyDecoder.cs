using System.Buffers;
using System.Text;
using Netcd.GoText;

namespace Netcd.Http.Requests;

/// <summary>The result of <see cref="BodyDecoder.Next"/>.</summary>
internal enum BodyStep
{
    /// <summary>The next part of the body.</summary>
    Data,

    /// <summary>More input is needed.</summary>
    NeedMore,
    Complete,
    Failed,
}

/// <summary>Decodes the framing of a request body: Content-Length, or chunked with extensions and trailers.</summary>
/// <remarks>The limits and error messages are those of Go's net/http.</remarks>
internal struct BodyDecoder
{
    /// <summary>Go reads chunk-size lines and trailers through a buffer of this size.</summary>
    private const int LineBytesMax = 4096;

    /// <summary>
    /// The limit on framing overhead such as chunk extensions, beyond an allowance per chunk of 16 bytes plus twice its data.
    /// </summary>
    private const int ExcessBytesMax = 16 << 10;

    private const int ExcessPerChunk = 16;

    private State _state;
    private long _left;
    private long _excess;

    private enum State
    {
        Done,
        Length,
        ChunkSize,
        ChunkData,
        ChunkEnd,
        Trailer,
        Failed,
    }

    /// <summary>Go's error message, or null if there is no error.</summary>
    public string? Error { get; private set; }

    public readonly bool IsDone => _state == State.Done;

    /// <summary>The remaining bytes of a body with a Content-Length. 0 for a chunked body.</summary>
    public readonly long KnownRemaining => _state == State.Length ? _left : 0;

    public void Start(HeaderSummary facts)
    {
        Error = null;
        _excess = 0;
        _left = facts.ContentLength;
        _state = facts.IsChunked ? State.ChunkSize : _left > 0 ? State.Length : State.Done;
    }

    /// <summary>Decodes the next part of the body, at most <paramref name="bytesMax"/> bytes.</summary>
    /// <param name="input">The received bytes. Advanced past those consumed.</param>
    /// <param name="isLast">Whether this is the end of the input.</param>
    /// <param name="bytesMax">At least 1.</param>
    /// <param name="data">For <see cref="BodyStep.Data"/>, the part as a slice of the input.</param>
    public BodyStep Next(
        ref ReadOnlySequence<byte> input, bool isLast, long bytesMax, out ReadOnlySequence<byte> data)
    {
        data = default;
        while (true)
        {
            var step = _state switch
            {
                State.Done => BodyStep.Complete,
                State.Failed => BodyStep.Failed,
                State.Length or State.ChunkData => TakeData(ref input, bytesMax, out data),
                State.ChunkSize => ReadChunkSize(ref input),
                State.ChunkEnd => ReadChunkEnd(ref input),
                _ => ReadTrailer(ref input, isLast),
            };
            if (step == BodyStep.NeedMore && isLast)
            {
                return FailAtEof();
            }

            if (step != BodyStep.Data || !data.IsEmpty)
            {
                return step;
            }
        }
    }

    private BodyStep TakeData(ref ReadOnlySequence<byte> input, long bytesMax, out ReadOnlySequence<byte> data)
    {
        data = input.Slice(0, Math.Min(input.Length, Math.Min(_left, bytesMax)));
        if (data.IsEmpty)
        {
            return BodyStep.NeedMore;
        }

        input = input.Slice(data.End);
        _left -= data.Length;
        if (_left == 0)
        {
            _state = _state == State.Length ? State.Done : State.ChunkEnd;
        }

        return BodyStep.Data;
    }

    /// <summary>Steps that yield no data also return <see cref="BodyStep.Data"/>, which makes the loop continue.</summary>
    private BodyStep ReadChunkSize(ref ReadOnlySequence<byte> input)
    {
        var end = input.Slice(0, Math.Min(input.Length, LineBytesMax - 1)).PositionOf((byte)'\n');
        if (end is null)
        {
            return input.Length < LineBytesMax - 1 ? BodyStep.NeedMore : Fail("header line too long");
        }

        var line = input.Slice(0, end.Value);
        input = input.Slice(input.GetPosition(1, end.Value));
        _excess += line.Length + 3; // Includes the line feed and the CRLF after the data.
        if (!TryParseSize(line, out var size))
        {
            return BodyStep.Failed;
        }

        _excess = size >= _excess ? 0 : Math.Max(0, _excess - ExcessPerChunk - (2 * size));
        if (_excess > ExcessBytesMax)
        {
            return Fail("chunked encoding contains too much non-data");
        }

        _left = size;
        _state = size == 0 ? State.Trailer : State.ChunkData;
        return BodyStep.Data;
    }

    /// <summary>Strict, like current Go, to prevent request smuggling through a proxy that parses the line differently.</summary>
    private bool TryParseSize(ReadOnlySequence<byte> line, out long size)
    {
        size = 0;
        Span<byte> copy = stackalloc byte[LineBytesMax];
        line.CopyTo(copy);
        var text = copy[..(int)line.Length];
        var carriageReturn = text.IndexOf((byte)'\r');
        if (carriageReturn < 0 || carriageReturn != text.Length - 1)
        {
            Fail(carriageReturn < 0 ? "chunked line ends with bare LF" : "invalid CR in chunked line");
            return false;
        }

        text = text[..^1].TrimEnd(" \t"u8);
        var semicolon = text.IndexOf((byte)';');
        var digits = semicolon < 0 ? text : text[..semicolon];
        if (digits.IsEmpty)
        {
            Fail("empty hex number for chunk length");
            return false;
        }

        for (var i = 0; i < digits.Length; i++)
        {
            var digit = (char)digits[i];
            if (!char.IsAsciiHexDigit(digit))
            {
                Fail("invalid byte in chunk length");
                return false;
            }

            if (i == 16)
            {
                Fail("http chunk length too large");
                return false;
            }

            size = (size << 4) | (uint)(char.IsAsciiDigit(digit) ? digit - '0' : (digit | 0x20) - 'a' + 10);
        }

        // Sixteen digits can overflow a signed long. No client sends that much, so saturate.
        size = size < 0 ? long.MaxValue : size;
        return true;
    }

    private BodyStep ReadChunkEnd(ref ReadOnlySequence<byte> input)
    {
        if (input.Length < 2)
        {
            return BodyStep.NeedMore;
        }

        if (!StartsWithLineEnd(input))
        {
            return Fail("malformed chunked encoding");
        }

        input = input.Slice(2);
        _state = State.ChunkSize;
        return BodyStep.Data;
    }

    private BodyStep ReadTrailer(ref ReadOnlySequence<byte> input, bool isLast)
    {
        if (input.Length < 2)
        {
            return isLast ? Fail("http: unexpected EOF reading trailer") : BodyStep.NeedMore;
        }

        if (StartsWithLineEnd(input))
        {
            input = input.Slice(2);
            _state = State.Done;
            return BodyStep.Complete;
        }

        Span<byte> copy = stackalloc byte[LineBytesMax];
        var start = input.Slice(0, Math.Min(input.Length, LineBytesMax));
        start.CopyTo(copy);
        var text = copy[..(int)start.Length];
        if (text.IndexOf("\r\n\r\n"u8) < 0)
        {
            return isLast || text.Length == LineBytesMax
                ? Fail("http: suspiciously long trailer after chunked body")
                : BodyStep.NeedMore;
        }

        return SkipTrailerLines(text, ref input);
    }

    /// <summary>Validates and discards trailer fields, which etcd never reads.</summary>
    private BodyStep SkipTrailerLines(ReadOnlySpan<byte> text, ref ReadOnlySequence<byte> input)
    {
        if (text[0] is (byte)' ' or (byte)'\t')
        {
            var initial = text[..text.IndexOf((byte)'\n')].TrimEnd((byte)'\r');
            return Fail("malformed MIME header initial line: " + Encoding.UTF8.GetString(initial));
        }

        for (var start = 0; ;)
        {
            var end = start + text[start..].IndexOf((byte)'\n');
            var line = text[start..end].TrimEnd((byte)'\r');
            start = end + 1;
            if (line.IsEmpty)
            {
                input = input.Slice(start);
                _state = State.Done;
                return BodyStep.Complete;
            }

            if (line[0] is not ((byte)' ' or (byte)'\t') && !line.Contains((byte)':'))
            {
                return Fail("malformed MIME header: missing colon: " + GoQuote.Quote(line));
            }
        }
    }

    private static bool StartsWithLineEnd(ReadOnlySequence<byte> input)
    {
        Span<byte> two = stackalloc byte[2];
        input.Slice(0, 2).CopyTo(two);
        return two.SequenceEqual("\r\n"u8);
    }

    /// <summary>Fails a truncated body. The connection has closed, so there is no later request to misframe.</summary>
    private BodyStep FailAtEof()
    {
        var hadLength = _state == State.Length;
        Fail("unexpected EOF");
        _state = hadLength ? State.Done : _state;
        return BodyStep.Failed;
    }

    private BodyStep Fail(string error)
    {
        Error = error;
        _state = State.Failed;
        return BodyStep.Failed;
    }
}
