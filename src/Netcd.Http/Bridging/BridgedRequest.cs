using System.Buffers;
using System.Globalization;
using System.IO.Pipelines;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Netcd.Http.Http2;
using Netcd.Http.Requests;

namespace Netcd.Http.Bridging;

/// <summary>Writes a request of HTTP/2 as one of HTTP/1.1.</summary>
internal static class BridgedRequest
{
    private const int SocketKeyBytes = 16; // RFC 6455 §4.1.

    /// <summary>Writes the head. What would be several lines there, or no header at all, is refused.</summary>
    /// <param name="request">As it came.</param>
    /// <param name="protocol">What the client wants to speak from then on (RFC 8441), such as <c>websocket</c>; null for a plain request.</param>
    /// <param name="output">Of no use after a refusal.</param>
    public static HeadProblem TryWriteHead(HttpRequest request, string? protocol, PipeWriter output)
    {
        var target = HeaderDecoding.UnwrapTarget(request.HttpContext.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget);
        var method = protocol is null ? request.Method : HttpMethods.Get;
        if (!GoToken.IsToken(Write(output, method)) || WriteTarget(output, target).ContainsAnyInRange((byte)0, (byte)' '))
        {
            return HeadProblem.Malformed;
        }

        output.Write(" HTTP/1.1\r\nHost: "u8);
        if (!GoToken.IsHeaderValue(Write(output, request.Headers.Host.ToString())))
        {
            return HeadProblem.MalformedHost;
        }

        output.Write("\r\n"u8);
        foreach (var (name, values) in request.Headers)
        {
            foreach (var value in values)
            {
                if (!IsOfTheConnection(name, value ?? "") && WriteHeader(output, name, value ?? "") is not HeadProblem.None and var problem)
                {
                    return problem;
                }
            }
        }

        Write(output, protocol is null ? EndOf(request) : EndOf(protocol));
        return HeadProblem.None;
    }

    /// <summary>Whether the length of the body is unknown, so that it has to be sent in chunks.</summary>
    public static bool IsChunked(HttpRequest request) => request.ContentLength is null
        && request.HttpContext.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: true };

    /// <summary>Sends what the client sends, as fast as it is read. The output is complete then, or cut if the client is gone.</summary>
    /// <param name="body">What the client sends.</param>
    /// <param name="isChunked">Whether it has to be framed.</param>
    /// <param name="output">With the head, which is sent first.</param>
    /// <param name="answered">Nobody needs the rest any more.</param>
    public static async Task SendAsync(PipeReader body, bool isChunked, PipeWriter output, CancellationToken answered)
    {
        Exception? cut = null;
        try
        {
            var isRead = !(await output.FlushAsync(answered)).IsCompleted;
            while (isRead)
            {
                var read = await body.ReadAsync(answered);
                WritePiece(output, read.Buffer, isChunked);
                body.AdvanceTo(read.Buffer.End);
                if (read.IsCompleted && isChunked)
                {
                    output.Write("0\r\n\r\n"u8);
                }

                isRead = !(await output.FlushAsync(answered)).IsCompleted && !read.IsCompleted;
            }
        }
        catch (OperationCanceledException) when (answered.IsCancellationRequested)
        {
        }
        catch (Exception gone) when (gone is IOException or OperationCanceledException)
        {
            cut = new ConnectionResetException("The client is gone.", gone); // Half a body must not pass for a whole one.
        }

        await output.CompleteAsync(cut);
    }

    private static ReadOnlySpan<byte> WriteTarget(PipeWriter output, string target)
    {
        output.Write(" "u8);
        return Write(output, target);
    }

    private static HeadProblem WriteHeader(PipeWriter output, string name, string value)
    {
        if (!GoToken.IsToken(Write(output, name)))
        {
            return HeadProblem.InvalidHeaderName;
        }

        output.Write(": "u8);
        if (!GoToken.IsHeaderValue(Write(output, value)))
        {
            return HeadProblem.InvalidHeaderValue;
        }

        output.Write("\r\n"u8);
        return HeadProblem.None;
    }

    /// <summary>Whether a header is about the connection or the framing, which are others here.</summary>
    private static bool IsOfTheConnection(string name, string value) => name.StartsWith(':') || name.ToUpperInvariant() switch
    {
        "HOST" or "CONTENT-LENGTH" or "TRANSFER-ENCODING" or "CONNECTION" or "KEEP-ALIVE" or "PROXY-CONNECTION" or "UPGRADE" or "TE" => true,
        "EXPECT" => value.Equals("100-continue", StringComparison.OrdinalIgnoreCase), // HTTP/2 has told the client to go on.
        _ => false,
    };

    private static string EndOf(HttpRequest request)
    {
        var framing = request.ContentLength is { } bytes ? string.Create(CultureInfo.InvariantCulture, $"Content-Length: {bytes}\r\n")
            : IsChunked(request) ? "Transfer-Encoding: chunked\r\n"
            : "";
        return $"{framing}Connection: close\r\n\r\n";
    }

    /// <summary>HTTP/1.1 also wants a key, which tells old servers from those that know the protocol.</summary>
    private static string EndOf(string protocol) =>
        $"Connection: Upgrade\r\nUpgrade: {(protocol == "websocket" ? protocol : "unknown")}\r\n"
        + $"Sec-WebSocket-Key: {Convert.ToBase64String(RandomNumberGenerator.GetBytes(SocketKeyBytes))}\r\n\r\n";

    private static void WritePiece(PipeWriter output, in ReadOnlySequence<byte> piece, bool isChunked)
    {
        if (piece.IsEmpty)
        {
            return; // An empty chunk would be the last.
        }

        if (isChunked)
        {
            Write(output, string.Create(CultureInfo.InvariantCulture, $"{piece.Length:x}\r\n"));
        }

        foreach (var part in piece)
        {
            output.Write(part.Span);
        }

        if (isChunked)
        {
            output.Write("\r\n"u8);
        }
    }

    /// <summary>Gives what was written, valid until more is.</summary>
    private static ReadOnlySpan<byte> Write(PipeWriter output, string text)
    {
        var span = output.GetSpan(text.Length);
        var bytes = Encoding.Latin1.GetBytes(text, span); // As HeaderDecoding read it.
        output.Advance(bytes);
        return span[..bytes];
    }
}
