using System.Buffers;
using System.Buffers.Text;
using System.IO.Pipelines;
using Netcd.Http.Connections;
using Netcd.Http.Requests;

namespace Netcd.Http.Responses;

/// <summary>Writes one response at a time to the connection, with the framing of Go's net/http.</summary>
internal sealed class ResponseWriter(PipeWriter output, DateHeader date)
{
    /// <summary>Go sends a Content-Length if the handler returns without writing more than this.</summary>
    private const int KnownLengthBytesMax = 2048;

    /// <summary>Room for the status line, Date, Content-Length, Content-Type, Connection, Transfer-Encoding and the blank line.</summary>
    private const int FixedHeadBytesMax = 256;

    private const int UnknownLength = -1;

    private readonly HeaderLines _headers = new();
    private readonly PooledBuffer _body = new();
    private long _flushedBytes;
    private long _nextChunkBytes;
    private long _chunkBytesLeft;
    private bool _isHttp11;
    private bool _isHead;
    private bool _wantsKeepAlive10;
    private bool _wantsClose;
    private bool _isChunked;
    private bool _isAborted;
    private bool _willClose;
    private bool _hasOwnLength;
    private bool _hasConnection;
    private bool _isSniffedText;

    public int StatusCode { get; set; }

    /// <summary>Whether the headers have been written.</summary>
    public bool HasStarted { get; private set; }

    /// <summary>Whether the response was aborted, so nothing more is sent.</summary>
    public bool IsAborted => _isAborted;

    public IBufferWriter<byte> Body => _body;

    /// <summary>The size of the body so far, until the response is finished.</summary>
    public long BodyBytes => _flushedBytes + _body.Written.Length;

    public void Start(int minorVersion, RequestMethod method, HeaderSummary facts, bool isClosing)
    {
        StatusCode = 200;
        HasStarted = false;
        _flushedBytes = _nextChunkBytes = _chunkBytesLeft = 0;
        _willClose = isClosing || facts.HasAmbiguousLength;
        _hasOwnLength = _hasConnection = _isSniffedText = false;
        _isHttp11 = minorVersion >= 1;
        _isHead = method == RequestMethod.Head;
        _wantsKeepAlive10 = facts.WantsKeepAlive10;
        _wantsClose = facts.WantsClose;
        _isChunked = false;
        _isAborted = false;
    }

    public void AddHeader(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        _headers.Add(name, value);
        if (name.SequenceEqual("Connection"u8))
        {
            _hasConnection = true;
            _willClose |= value.SequenceEqual("close"u8);
        }

        _hasOwnLength |= name.SequenceEqual("Content-Length"u8);
    }

    public void BeginChunk(long bytes) => _nextChunkBytes = bytes;

    public void AddSniffedText() => _isSniffedText = true;

    public void CloseAfterResponse() => _willClose = true;

    /// <summary>Returns whether the request or the handler requires closing the connection after this response.</summary>
    /// <param name="isFinished">Whether the handler is done, so that the length of the body is known.</param>
    public bool DecideClose(bool isFinished)
    {
        var contentLength = isFinished ? KnownLength() : UnknownLength;
        _willClose |= !KeepsAlive10(contentLength) && (!_isHttp11 || _wantsClose);
        return _willClose;
    }

    /// <summary>Discards unsent output and stops sending.</summary>
    public void Abort() => _isAborted = _willClose = true;

    /// <summary>Sends the buffered output. Returns false if the client no longer reads it.</summary>
    public ValueTask<bool> FlushAsync()
    {
        if (_isAborted)
        {
            _body.Clear();
            return new ValueTask<bool>(result: false);
        }

        _flushedBytes += _body.Written.Length;
        WriteBuffered();
        var flush = output.FlushAsync();
        if (!flush.IsCompletedSuccessfully)
        {
            return AwaitAsync(flush);
        }

        OnFlushed(flush.Result);
        return new ValueTask<bool>(!_isAborted);

        async ValueTask<bool> AwaitAsync(ValueTask<FlushResult> pending)
        {
            OnFlushed(await pending);
            return !_isAborted;
        }
    }

    /// <summary>Sends the rest of the response. Returns whether the connection can be reused.</summary>
    public ValueTask<bool> FinishAsync()
    {
        if (_isAborted)
        {
            return new ValueTask<bool>(result: false);
        }

        if (!HasStarted && _body.Written.Length <= KnownLengthBytesMax)
        {
            WriteWhole();
        }
        else
        {
            WriteBuffered();
            WriteEnd();
        }

        var flush = output.FlushAsync();
        if (!flush.IsCompletedSuccessfully)
        {
            return AwaitAsync(flush);
        }

        OnFlushed(flush.Result);
        return new ValueTask<bool>(!_willClose);

        async ValueTask<bool> AwaitAsync(ValueTask<FlushResult> pending)
        {
            OnFlushed(await pending);
            return !_willClose;
        }
    }

    public void Release()
    {
        _headers.Clear();
        _body.Clear();
    }

    /// <summary>Aborts if the client disconnected, or if the server is stopping and cancelled the wait for a slow client.</summary>
    private void OnFlushed(FlushResult result)
    {
        if (result.IsCompleted || result.IsCanceled)
        {
            Abort();
        }
    }

    /// <summary>An empty response to HEAD has no known length, since the handler may have omitted the body on purpose.</summary>
    private int KnownLength()
    {
        var length = _body.Written.Length;
        return StatusLine.AllowsBody(StatusCode) && !(_isHead && length == 0) && length <= KnownLengthBytesMax
            ? length
            : UnknownLength;
    }

    private bool KeepsAlive10(int contentLength) => _wantsKeepAlive10 &&
        (_isHead || _hasOwnLength || contentLength != UnknownLength || !StatusLine.AllowsBody(StatusCode));

    private void WriteWhole()
    {
        var contentLength = KnownLength();
        var sent = StatusLine.AllowsBody(StatusCode) && !_isHead ? _body.Written : default;
        var span = output.GetSpan(FixedHeadBytesMax + _headers.Bytes + sent.Length);
        var written = WriteHead(span, contentLength);
        sent.CopyTo(span[written..]);
        output.Advance(written + sent.Length);
    }

    private void WriteBuffered()
    {
        if (!HasStarted)
        {
            var span = output.GetSpan(FixedHeadBytesMax + _headers.Bytes);
            output.Advance(WriteHead(span, UnknownLength));
            _headers.Clear();
        }

        var body = _body.Written;
        if (!body.IsEmpty && !_isHead && StatusLine.AllowsBody(StatusCode))
        {
            WriteBodyPart(body);
        }

        _body.Clear();
    }

    private void WriteBodyPart(ReadOnlySpan<byte> piece)
    {
        const int FramingBytesMax = 20;
        var part = new SpanWriter(output.GetSpan(FramingBytesMax + piece.Length));
        if (_isChunked && _chunkBytesLeft <= 0)
        {
            _chunkBytesLeft = Math.Max(_nextChunkBytes, piece.Length);
            _nextChunkBytes = 0;
            Utf8Formatter.TryFormat(_chunkBytesLeft, part.Rest, out var digits, new StandardFormat('x'));
            part.Skip(digits);
            part.Write("\r\n"u8);
        }

        part.Write(piece);
        _chunkBytesLeft -= piece.Length;
        part.Write(_isChunked && _chunkBytesLeft == 0 ? "\r\n"u8 : default);
        output.Advance(part.Written);
    }

    private void WriteEnd()
    {
        if (_isChunked)
        {
            output.Write("0\r\n\r\n"u8);
        }
    }

    /// <summary>Chooses the framing and whether to close the connection, then writes the head in Go's order.</summary>
    private int WriteHead(Span<byte> span, int contentLength)
    {
        HasStarted = true;
        var allowsBody = StatusLine.AllowsBody(StatusCode);
        var keepsAlive10 = KeepsAlive10(contentLength);
        var isUnframed = contentLength == UnknownLength && !_hasOwnLength && allowsBody && !_isHead;
        _willClose |= !keepsAlive10 && (!_isHttp11 || _wantsClose);
        _willClose |= isUnframed && !_isHttp11;
        _isChunked = isUnframed && _isHttp11;

        var head = new SpanWriter(span);
        head.Write(_isHttp11 ? "HTTP/1.1 "u8 : "HTTP/1.0 "u8);
        head.Write(StatusLine.CodeAndReason(StatusCode));
        head.Skip(_headers.CopyTo(head.Rest));
        head.Write(date.Current);
        if (contentLength != UnknownLength && !_hasOwnLength)
        {
            head.Write("Content-Length: "u8);
            head.Write(contentLength);
            head.Write("\r\n"u8);
        }

        head.Write(_isSniffedText ? "Content-Type: text/plain; charset=utf-8\r\n"u8 : default);
        if (!_hasConnection)
        {
            head.Write(_willClose && _isHttp11 ? "Connection: close\r\n"u8 : default);
            head.Write(!_willClose && keepsAlive10 ? "Connection: keep-alive\r\n"u8 : default);
        }

        head.Write(_isChunked ? "Transfer-Encoding: chunked\r\n\r\n"u8 : "\r\n"u8);
        return head.Written;
    }
}
