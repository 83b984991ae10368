using System.Buffers;
using System.Collections.Immutable;
using System.IO.Pipelines;
using System.Net;
using Netcd.Http.Accepting;
using Netcd.Http.Connections;
using Netcd.Http.Requests;
using Netcd.Http.Responses;

namespace Netcd.Http;

/// <summary>One request and its response. The connection reuses the instance for its next request.</summary>
/// <remarks>
/// Only the handler may use it, and only until it returns. Not thread-safe. The parts of the request are raw bytes that stay valid for
/// the same time, even across an await.
/// </remarks>
public sealed class HttpExchange
{
    private readonly HttpConnection _connection;
    private readonly RequestHead _head;
    private readonly BodyReader _requestBody;
    private readonly ResponseWriter _response;

    internal HttpExchange(
        HttpConnection connection, RequestHead head, BodyReader requestBody, DateHeader date, PipeWriter output)
    {
        _connection = connection;
        _head = head;
        _requestBody = requestBody;
        _response = new ResponseWriter(output, date);
    }

    public RequestMethod Method { get; private set; }

    /// <summary>The method as sent.</summary>
    public ReadOnlySpan<byte> MethodText => _head.Line.Method.Of(_head.Text);

    /// <summary>The request target as sent: a path with its query, a whole URL, or <c>*</c>.</summary>
    public ReadOnlySpan<byte> Target => _head.Line.Target.Of(_head.Text);

    /// <summary>The percent-decoded path as raw bytes, not cleaned. Empty if the target has no path.</summary>
    public ReadOnlySpan<byte> Path => _head.Path.Of(_head.Text);

    /// <summary>The path as sent.</summary>
    public ReadOnlySpan<byte> RawPath => _head.Line.Url.Path.Of(Target);

    /// <summary>The query string as sent, without the question mark. Empty if there is none.</summary>
    public ReadOnlySpan<byte> RawQuery => _head.Line.Url.Query.Of(Target);

    /// <summary>The y of HTTP/1.y.</summary>
    public int MinorVersion => _head.Line.Minor;

    /// <summary>The host from the target, or else from the Host header, as sent.</summary>
    public ReadOnlySpan<byte> Host =>
        _head.Line.Url.Host.Length > 0 ? _head.Line.Url.Host.Of(Target) : Header("Host"u8);

    public ReadOnlySpan<byte> ContentType => Header("Content-Type"u8);

    public ReadOnlySpan<byte> Origin => Header("Origin"u8);

    /// <inheritdoc cref="BrowserHeaders.AreOfInsecurePage"/>
    public bool IsFromInsecurePage => BrowserHeaders.AreOfInsecurePage(_head);

    /// <summary>Whether a proxy sends the request, or a browser for a page of another site. Its certificate is then no identity.</summary>
    public bool IsRelayed => ProxyHeaders.AsciiNames.Any(name => !Header(name).IsEmpty)
        || (!Origin.IsEmpty && !(Origin.StartsWith("https://"u8) && Origin["https://"u8.Length..].SequenceEqual(Host)));

    /// <summary>Null for a connection without an address.</summary>
    public EndPoint? RemoteEndPoint => _connection.RemoteEndPoint;

    /// <summary>Null on a port that does not account for memory.</summary>
    public IConnectionMemory? ConnectionMemory => _connection.Memory;

    /// <summary>Whether the request came over TLS.</summary>
    public bool IsTls => _connection.Tls is not null;

    /// <summary>The common name of the client's verified certificate, or null if there is none.</summary>
    public string? ClientCommonName => _connection.Tls?.CommonName;

    /// <summary>
    /// The common names of the client's certificate and then of its CAs, in chain order. Some may be empty. No names without a
    /// certificate.
    /// </summary>
    public ImmutableArray<string> ClientCommonNames => _connection.Tls?.CommonNames ?? [];

    /// <summary>Per-request state for the handler. Null at the start of each request.</summary>
    public object? Tag { get; set; }

    /// <summary>State of the handler that lasts for all requests of the connection.</summary>
    public object? ConnectionTag { get; set; }

    /// <summary>The user that a handler has verified for this request, or null.</summary>
    public string? User { get; set; }

    /// <summary>The size of the response body so far.</summary>
    public long ResponseBytes => _response.BodyBytes;

    /// <summary>Cancelled when the client disconnects or half-closes, and when the server stops.</summary>
    /// <remarks>For long-running requests. As in Go, a client that half-closes counts as disconnected.</remarks>
    public CancellationToken Aborted => _connection.Aborted;

    /// <summary>Cancelled when the client disconnects or half-closes. Unlike <see cref="Aborted"/>, it allocates nothing.</summary>
    public CancellationToken Closed => _connection.Closed;

    /// <summary>Whether a flush found that the client no longer reads the response, so the handler can stop writing.</summary>
    public bool IsResponseAborted => _response.IsAborted;

    /// <summary>
    /// Default 200. Cannot change after the first flush. Forced to 503 if there was not enough memory for the request body.
    /// </summary>
    public int StatusCode
    {
        get => _response.StatusCode;
        set => _response.StatusCode = _requestBody.WasOutOfMemory ? 503 : value;
    }

    /// <summary>The response body. Memory obtained from it is invalid after the next flush.</summary>
    /// <remarks>
    /// A body of up to 2048 bytes that is never flushed is sent with a Content-Length; any other is chunked. Writes are buffered until
    /// the next flush, so send a large body in <see cref="Slices"/>.
    /// </remarks>
    public IBufferWriter<byte> Body => _response.Body;

    /// <summary>The first value of a request header, empty if it is absent.</summary>
    public ReadOnlySpan<byte> Header(ReadOnlySpan<byte> name) => _head.Value(name);

    /// <summary>The number of request header fields, for a handler that forwards them.</summary>
    public int HeaderCount => _head.Fields.Length;

    /// <summary>The name of the header field at an index, as sent.</summary>
    public ReadOnlySpan<byte> HeaderNameAt(int index) => _head.Fields[index].Name.Of(_head.Text);

    /// <summary>The value of the header field at an index, as sent.</summary>
    public ReadOnlySpan<byte> HeaderValueAt(int index) => _head.Fields[index].Value.Of(_head.Text);

    /// <summary>Whether any of the request body is still unread.</summary>
    public bool HasUnreadBody => !_requestBody.IsDone;

    /// <summary>Zeroes the body after the handler returns. Call it before reading a body that contains a password.</summary>
    public void MarkBodySecret() => _requestBody.MarkSecret();

    /// <summary>Unpins headers with credentials, as a flush does. Call it before a long wait, since long pins fragment the heap.</summary>
    public void UnpinHeaders() => _head.Unpin();

    /// <summary>Reads the request body. Call it at most once.</summary>
    /// <param name="bytesMax">The size limit. Reading stops one byte past it, and the connection then closes after the response.</param>
    public ValueTask<RequestBody> ReadBodyAsync(int bytesMax) => _requestBody.ReadAsync(bytesMax);

    /// <summary>Reads and discards the request body to check that it is complete. A truncated request must have no effect.</summary>
    /// <param name="bytesMax">The size limit. Reading stops one byte past it, and the connection then closes after the response.</param>
    public ValueTask<RequestBody> DiscardBodyAsync(int bytesMax) => _requestBody.DiscardAsync(bytesMax);

    /// <summary>Streams the next part of a request body that is too large to buffer.</summary>
    /// <returns>The number of bytes read, or 0 at the end of the body.</returns>
    /// <exception cref="IOException">The body is malformed or truncated. The message is Go's.</exception>
    /// <exception cref="OperationCanceledException">The body did not arrive in time. Call <see cref="AbandonBody"/> then.</exception>
    public ValueTask<int> ReadBodyPartAsync(Memory<byte> buffer, CancellationToken cancellationToken) =>
        _requestBody.ReadPartAsync(buffer, cancellationToken);

    /// <summary>Leaves the rest of the request body unread: the connection closes after the response.</summary>
    public void AbandonBody() => _requestBody.Abandon();

    /// <summary>Adds a response header.</summary>
    /// <param name="name">The name in canonical case, such as <c>X-Etcd-Index</c>.</param>
    /// <param name="value">The value. Line breaks become spaces.</param>
    public void AddHeader(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value) => _response.AddHeader(name, value);

    /// <summary>
    /// Adds the Content-Type that Go sniffs when a handler writes text without setting one. It is written after the other headers, next
    /// to Content-Length.
    /// </summary>
    public void AddSniffedTextType() => _response.AddSniffedText();

    /// <summary>Writes to <see cref="Body"/>.</summary>
    public void Write(ReadOnlySpan<byte> bytes) => _response.Body.Write(bytes);

    /// <summary>Returns how much of a large body to write before the next flush.</summary>
    public int MeasureSlice() => _connection.MeasureSlice();

    /// <summary>Makes the next flushes one chunk, which must get exactly so many bytes. Those that are not flushed yet count.</summary>
    public void BeginChunk(long bytes) => _response.BeginChunk(bytes);

    /// <summary>Sends the headers, unless already sent, and then the bytes written since the last flush as one chunk.</summary>
    /// <remarks>Waits for a slow client. Does nothing after the client disconnects: see <see cref="Aborted"/>.</remarks>
    public ValueTask FlushAsync()
    {
        UnpinHeaders();
        if (!_response.HasStarted && !_requestBody.IsDone)
        {
            return SkipBodyAndFlushAsync();
        }

        var flush = _response.FlushAsync();
        if (!flush.IsCompletedSuccessfully)
        {
            return AwaitFlushAsync(flush);
        }

        OnFlushed(flush.Result);
        return ValueTask.CompletedTask;
    }

    /// <summary>
    /// Responds with 101 and the added headers, and returns the connection's stream for another protocol. The connection closes when
    /// the handler returns.
    /// </summary>
    public async ValueTask<Stream> SwitchProtocolAsync()
    {
        StatusCode = 101;
        await FlushAsync();
        Abort(); // The HTTP response is finished, so write no more of it.
        return _connection.OpenStream();
    }

    /// <summary>Leaves the response incomplete and closes the connection after this exchange.</summary>
    public void Abort() => _response.Abort();

    /// <summary>Aborts the connection at once, even while a flush waits for a slow client. Thread-safe.</summary>
    public void Disconnect() => _connection.Disconnect();

    internal void Start()
    {
        var facts = _head.Summary;
        Tag = null;
        User = null;
        Method = ParseMethod(MethodText);
        _requestBody.Start(facts);
        _response.Start(_head.Line.Minor, Method, facts, _connection.IsClosing);
    }

    /// <summary>Responds to the requests that never reach a handler in Go either.</summary>
    internal bool TryRespondDirectly()
    {
        if (_head.Summary.ExpectsOther)
        {
            StatusCode = 417;
            AddHeader("Connection"u8, "close"u8);
            return true;
        }

        if (Method == RequestMethod.Options && Target is [(byte)'*'])
        {
            AddHeader("Content-Length"u8, "0"u8);
            return true;
        }

        return false;
    }

    /// <summary>Sends the rest of the response.</summary>
    internal ValueTask<ConnectionDisposition> FinishAsync()
    {
        if (!_requestBody.IsDone || _connection.IsClosing || _connection.IsAborted)
        {
            return FinishSlowPathAsync();
        }

        var finished = _response.FinishAsync();
        return finished.IsCompletedSuccessfully
            ? new ValueTask<ConnectionDisposition>(GetDisposition(finished.Result))
            : AwaitAsync(finished);

        async ValueTask<ConnectionDisposition> AwaitAsync(ValueTask<bool> pending) => GetDisposition(await pending);
    }

    internal void Release()
    {
        _requestBody.Release();
        _response.Release();
    }

    private static RequestMethod ParseMethod(ReadOnlySpan<byte> text) => text.Length switch
    {
        3 when text.SequenceEqual("GET"u8) => RequestMethod.Get,
        3 when text.SequenceEqual("PUT"u8) => RequestMethod.Put,
        4 when text.SequenceEqual("HEAD"u8) => RequestMethod.Head,
        4 when text.SequenceEqual("POST"u8) => RequestMethod.Post,
        6 when text.SequenceEqual("DELETE"u8) => RequestMethod.Delete,
        7 when text.SequenceEqual("OPTIONS"u8) => RequestMethod.Options,
        7 when text.SequenceEqual("CONNECT"u8) => RequestMethod.Connect,
        _ => RequestMethod.Other,
    };

    private async ValueTask SkipBodyAndFlushAsync()
    {
        await SkipBodyAsync(isFinished: false);
        await AwaitFlushAsync(_response.FlushAsync());
    }

    private async ValueTask AwaitFlushAsync(ValueTask<bool> flush) => OnFlushed(await flush);

    private void OnFlushed(bool isConnected)
    {
        if (!isConnected)
        {
            _connection.OnClientDisconnected();
        }
    }

    private async ValueTask<ConnectionDisposition> FinishSlowPathAsync()
    {
        if (_connection.IsClosing)
        {
            _response.CloseAfterResponse();
        }

        // etcd drops its watchers' connections when it stops, so the client sees an incomplete response.
        if (_connection.IsClosing && _connection.IsAborted && _response.HasStarted)
        {
            _response.Abort();
        }

        if (!_response.HasStarted)
        {
            await SkipBodyAsync(isFinished: true);
        }

        return GetDisposition(await _response.FinishAsync());
    }

    /// <summary>
    /// Drains the request body before sending the headers, as Go does. Some clients read nothing until they finish writing.
    /// </summary>
    private async ValueTask SkipBodyAsync(bool isFinished)
    {
        if (_requestBody.IsDone || _response.DecideClose(isFinished))
        {
            return;
        }

        if (_requestBody.Expected100 || !await _requestBody.SkipAsync())
        {
            _response.CloseAfterResponse();
        }
    }

    private ConnectionDisposition GetDisposition(bool keepAlive) =>
        keepAlive && _requestBody.IsDone ? ConnectionDisposition.KeepAlive :
        _requestBody.IsTooLongToSkip ? ConnectionDisposition.CloseUnread : ConnectionDisposition.Close;
}
