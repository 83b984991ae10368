using System.Buffers.Text;

namespace Netcd.LoadTest.Http;

/// <summary>Parses consecutive HTTP responses incrementally: status, body and end of each.</summary>
/// <remarks>Handles only what the two servers send: Content-Length or chunked encoding.</remarks>
internal sealed class ResponseReader
{
    private const int MaxHeadBytes = 2048;

    private readonly byte[] _head = new byte[MaxHeadBytes];
    private int _headLength;
    private ParserState _state = ParserState.End;
    private long _remaining;

    private enum ParserState
    {
        Head,
        Body,
        ChunkSize,
        Chunk,
        ChunkEnd,
        LastLine,
        End,
    }

    public int Status { get; private set; }

    public bool IsComplete => _state == ParserState.End;

    /// <summary>Whether the headers of the next response are still incomplete.</summary>
    public bool IsInHeaders => _state is ParserState.Head or ParserState.End;

    /// <summary>Consumes at least one byte and returns the count. <paramref name="body"/> receives those that belong to the body.</summary>
    public int Feed(ReadOnlySpan<byte> input, out ReadOnlySpan<byte> body)
    {
        body = default;
        switch (_state)
        {
            case ParserState.End:
                _headLength = 0;
                _state = ParserState.Head;
                return FeedHead(input);
            case ParserState.Head:
                return FeedHead(input);
            case ParserState.Body:
            case ParserState.Chunk:
                body = input[..(int)Math.Min(input.Length, _remaining)];
                _remaining -= body.Length;
                if (_remaining == 0)
                {
                    _state = _state == ParserState.Body ? ParserState.End : ParserState.ChunkEnd;
                }

                return body.Length;
            case ParserState.ChunkSize:
                return FeedChunkSize(input);
            case ParserState.ChunkEnd:
                return FeedLineEnd(input, next: ParserState.ChunkSize);
            case ParserState.LastLine:
                return FeedLineEnd(input, next: ParserState.End);
            default:
                throw new InvalidOperationException($"{_state}");
        }
    }

    private int FeedHead(ReadOnlySpan<byte> input)
    {
        var before = _headLength;
        var copied = Math.Min(input.Length, MaxHeadBytes - before);
        input[..copied].CopyTo(_head.AsSpan(before));
        _headLength += copied;
        var end = _head.AsSpan(0, _headLength).IndexOf("\r\n\r\n"u8);
        if (end < 0)
        {
            return copied > 0 ? copied : throw new InvalidDataException("A response has an endless head.");
        }

        ParseHead(_head.AsSpan(0, end + 2));
        return end + 4 - before;
    }

    private void ParseHead(ReadOnlySpan<byte> head)
    {
        Status = ParseInt(head["HTTP/1.1 ".Length..]);
        var length = head.IndexOf("Content-Length: "u8);
        if (length >= 0)
        {
            _remaining = ParseInt(head[(length + "Content-Length: ".Length)..]);
            _state = _remaining == 0 ? ParserState.End : ParserState.Body;
            return;
        }

        _remaining = 0;
        _state = head.IndexOf("Transfer-Encoding: chunked"u8) >= 0 ? ParserState.ChunkSize : ParserState.End;
    }

    private int FeedChunkSize(ReadOnlySpan<byte> input)
    {
        for (var i = 0; i < input.Length; i++)
        {
            if (input[i] == '\n')
            {
                _state = _remaining == 0 ? ParserState.LastLine : ParserState.Chunk;
                return i + 1;
            }

            _remaining = input[i] == '\r' ? _remaining : (_remaining * 16) + HexDigit(input[i]);
        }

        return input.Length;
    }

    private static int HexDigit(byte digit) => char.IsAsciiDigit((char)digit) ? digit - '0' : (digit | 0x20) - 'a' + 10;

    private int FeedLineEnd(ReadOnlySpan<byte> input, ParserState next)
    {
        var end = input.IndexOf((byte)'\n');
        _state = end < 0 ? _state : next;
        return end < 0 ? input.Length : end + 1;
    }

    private static int ParseInt(ReadOnlySpan<byte> text) => Utf8Parser.TryParse(text, out int number, out _)
        ? number
        : throw new InvalidDataException("A response has no number where there must be one.");
}
