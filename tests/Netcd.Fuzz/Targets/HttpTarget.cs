using System.IO.Pipelines;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
using Netcd.Api.V3.Gateway;
using Netcd.Http;
using Netcd.Http.Forms;
using Netcd.Http.Requests;
using Netcd.Http.Routing;

namespace Netcd.Fuzz.Targets;

/// <summary>One HTTP/1.1 connection over a pipe. The first byte of an input says in what pieces the rest arrives.</summary>
internal sealed class HttpTarget : IFuzzTarget, IHttpHandler, ILogger<HttpConnectionHandler>
{
    private const int BodyBytesMax = 10 << 20;
    private const int SmallBodyBytesMax = 16;
    private const string Chunked = "Transfer-Encoding: chunked\r\n\r\n5;a=b\r\nhello\r\n10\r\n0123456789abcdef\r\n0\r\nSum: 1\r\n\r\n";

    private static readonly PipeOptions Inline =
        new(readerScheduler: PipeScheduler.Inline, writerScheduler: PipeScheduler.Inline, pauseWriterThreshold: 0);

    private static readonly string[] Requests =
    [
        "GET /v2/keys/a%20b?wait=true&x=%41+b HTTP/1.1\r\nHost: a:1\r\nX: y\r\n folded\r\n\r\nHEAD /a/../b//c HTTP/1.0\r\n\r\n",
        "GET http://u:p@[::1%25e]:80/a/./b?c#d HTTP/1.0\nConnection: keep-alive\n\nOPTIONS * HTTP/1.1\r\nHost: a\r\n\r\n",
        "CONNECT a:1 HTTP/1.1\r\nHost: a\r\nAuthorization: Basic cm9vdDpwdw==\r\nOrigin: https://a\r\nConnection: close\r\n\r\n",
        "POST /b HTTP/1.1\r\nHost: a\r\nContent-Type: a/b; c=\"d\\\"\"; e*0*=utf-8''%41\r\nContent-Length: 9\r\n\r\na=b&c=%41\r\n",
        "PUT /b HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 1\r\nContent-Length: 1\r\n\r\na",
        "GET /f HTTP/1.1\r\nHost: a\r\nUpgrade: websocket\r\nConnection: a, Upgrade\r\nSec-WebSocket-Key: a\r\n"
            + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Protocol: Bearer, a.1\r\nGrpc-Timeout: 300m\r\n\r\n",
        .. "bdfpsu".Select(static path => $"PUT /{path} HTTP/1.1\r\nHost: a\r\nTrailer: Sum\r\n{Chunked}"),
        .. "dfpsu".Select(static path => $"PUT /{path} HTTP/1.1\r\nHost: a\r\nContent-Length: 20\r\n\r\n01234567890123456789"),
    ];

    private Exception? _logged;

    public IEnumerable<byte[]> Seeds =>
        from request in Requests
        from pieceBytes in "\0\u0003"
        select Encoding.Latin1.GetBytes(pieceBytes + request);

    public IEnumerable<string> Words =>
    [
        .. Requests.SelectMany(static request => request.Split('\n')).Select(static line => $"{line}\n"),
        "DELETE ", "HTTP/2.0", "Transfer-Encoding: identity\r\n", "Pragma: no-cache\r\n", "Via: a\r\n", "%2f", "%zz", "/..", "://",
        "9999999", "9223372036854775807", "7fffffff", "ffffffffffffffff", "\u0016\u0003\u0001",
    ];

    public void Run(byte[] input)
    {
        if (input is not [var pieceBytes, .. var requests])
        {
            return;
        }

        _logged = null;
        var pipe = new Pipe(Inline);
        var connection = new DefaultConnectionContext { Transport = new PipePair(pipe.Reader, PipeWriter.Create(Stream.Null)) };
        var serving = new HttpConnectionHandler(this, TimeProvider.System, this).OnConnectedAsync(connection);
        foreach (var piece in requests.Chunk(pieceBytes == 0 ? input.Length : pieceBytes).TakeWhile(_ => !serving.IsCompleted))
        {
            pipe.Writer.WriteAsync(piece).AsTask().GetAwaiter().GetResult();
        }

        pipe.Writer.Complete();
        serving.GetAwaiter().GetResult();
        if (_logged is not null)
        {
            throw _logged;
        }
    }

    /// <summary>Reads each header that netcd parses. The path chooses one of the ways to take a body.</summary>
    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        if (GoMux.TryRespond(exchange))
        {
            return;
        }

        ReadHead(exchange);
        switch (exchange.Path is [_, var letter, ..] ? (char)letter : ' ')
        {
            case 'b':
                ReadForm((await exchange.ReadBodyAsync(BodyBytesMax)).Bytes.Span);
                break;
            case 's':
                exchange.MarkBodySecret();
                await exchange.ReadBodyAsync(SmallBodyBytesMax);
                break;
            case 'd':
                await exchange.DiscardBodyAsync(SmallBodyBytesMax);
                break;
            case 'p':
                await ReadPartsAsync(exchange);
                break;
            case 'f':
                await exchange.FlushAsync();
                break;
        }

        exchange.Write(exchange.Target);
    }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Error;

    /// <summary>The connection catches what a handler throws, and logs it.</summary>
    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _logged = new InvalidOperationException(formatter(state, exception), exception);

    private static void ReadHead(HttpExchange exchange)
    {
        ReadForm(exchange.RawQuery);
        _ = (MediaType.Parse(exchange.ContentType), exchange.IsRelayed, exchange.Host.Length);
        GatewayMetadata.TryRead(exchange, out var metadata, out _);
        var credentials = metadata.ReadCredentials();
        BasicCredentials.TryRead(credentials, credentials, out _, out _);
        _ = WebSocketHandshake.IsUpgradeRequest(exchange) && WebSocketHandshake.TryAccept(exchange);
    }

    private static void ReadForm(ReadOnlySpan<byte> text)
    {
        var form = new FormReader(text);
        while (form.Read())
        {
        }
    }

    private static async ValueTask ReadPartsAsync(HttpExchange exchange)
    {
        var part = new byte[7];
        try
        {
            while (await exchange.ReadBodyPartAsync(part, CancellationToken.None) > 0)
            {
            }
        }
        catch (IOException)
        {
            exchange.AbandonBody();
        }
    }

    private sealed record PipePair(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
