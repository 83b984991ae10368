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

/// <summary>Writes an HTTP/2 request as an HTTP/1.1 request.</summary>
internal static class BridgedRequest
{
    private const int WebSocketKeyBytes = 16; // RFC 6455 §4.1.

    /// <summary>Writes the request head. Rejects values that would span several lines or would not be valid headers in HTTP/1.1.</summary>
    /// <param name="request">The HTTP/2 request.</param>
    /// <param name="protocol">
    /// The protocol of an extended CONNECT (RFC 8441), such as <c>websocket</c>, or null for a plain request.
    /// </param>
    /// <param name="output">The destination. Unusable after a rejection.</param>
    public static HeadError TryWriteHead(HttpRequest request, string? protocol, PipeWriter output)
    {
        var target = HeaderDecoding.UnwrapTarget(request.HttpContext.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget);
        var method = protocol is null ? request.Method : HttpMethods.Get;
        if (!GoToken.IsToken(Write(output, method)) || WriteTarget(output, target).ContainsAnyInRange((byte)0, (byte)' '))
        {
            return HeadError.Malformed;
        }

        output.Write(" HTTP/1.1\r\nHost: "u8);
        if (!GoToken.IsHeaderValue(Write(output, request.Headers.Host.ToString())))
        {
            return HeadError.MalformedHost;
        }

        output.Write("\r\n"u8);
        foreach (var (name, values) in request.Headers)
        {
            foreach (var value in values)
            {
                if (!IsHopByHop(name, value ?? "") && WriteHeader(output, name, value ?? "") is not HeadError.None and var problem)
                {
                    return problem;
                }
            }
        }

        Write(output, protocol is null ? FinalHeaders(request) : FinalHeaders(protocol));
        return HeadError.None;
    }

    /// <summary>Whether the body's length is unknown, so it needs chunked encoding.</summary>
    public static bool IsChunked(HttpRequest request) => request.ContentLength is null
        && request.HttpContext.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: true };

    /// <summary>Copies the request body with backpressure. Then completes the output, with an error if the client disconnected.</summary>
    /// <param name="body">The client's request body.</param>
    /// <param name="isChunked">Whether to use chunked encoding.</param>
    /// <param name="output">Already holds the head, which is flushed first.</param>
    /// <param name="responseDone">Cancelled when the response is done and the rest of the body is not needed.</param>
    public static async Task SendAsync(PipeReader body, bool isChunked, PipeWriter output, CancellationToken responseDone)
    {
        Exception? error = null;
        try
        {
            var shouldContinue = !(await output.FlushAsync(responseDone)).IsCompleted;
            while (shouldContinue)
            {
                var read = await body.ReadAsync(responseDone);
                WritePiece(output, read.Buffer, isChunked);
                body.AdvanceTo(read.Buffer.End);
                if (read.IsCompleted && isChunked)
                {
                    output.Write("0\r\n\r\n"u8);
                }

                shouldContinue = !(await output.FlushAsync(responseDone)).IsCompleted && !read.IsCompleted;
            }
        }
        catch (OperationCanceledException) when (responseDone.IsCancellationRequested)
        {
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            error = new ConnectionResetException("The client is gone.", exception); // A partial body must not look complete.
        }

        await output.CompleteAsync(error);
    }

    private static ReadOnlySpan<byte> WriteTarget(PipeWriter output, string target)
    {
        output.Write(" "u8);
        return Write(output, target);
    }

    private static HeadError WriteHeader(PipeWriter output, string name, string value)
    {
        if (!GoToken.IsToken(Write(output, name)))
        {
            return HeadError.InvalidHeaderName;
        }

        output.Write(": "u8);
        if (!GoToken.IsHeaderValue(Write(output, value)))
        {
            return HeadError.InvalidHeaderValue;
        }

        output.Write("\r\n"u8);
        return HeadError.None;
    }

    /// <summary>Whether a header concerns the connection or the framing. The bridge writes its own.</summary>
    private static bool IsHopByHop(string name, string value) => name.StartsWith(':') || name.ToUpperInvariant() switch
    {
        "HOST" or "CONTENT-LENGTH" or "TRANSFER-ENCODING" or "CONNECTION" or "KEEP-ALIVE" or "PROXY-CONNECTION" or "UPGRADE" or "TE" =>
            true,
        "EXPECT" => value.Equals("100-continue", StringComparison.OrdinalIgnoreCase), // The HTTP/2 server has already sent 100 Continue.
        _ => false,
    };

    private static string FinalHeaders(HttpRequest request)
    {
        var framing = request.ContentLength is { } bytes ? string.Create(CultureInfo.InvariantCulture, $"Content-Length: {bytes}\r\n")
            : IsChunked(request) ? "Transfer-Encoding: chunked\r\n"
            : "";
        return $"{framing}Connection: close\r\n\r\n";
    }

    /// <summary>An HTTP/1.1 upgrade also needs a key, which distinguishes WebSocket servers from older ones.</summary>
    private static string FinalHeaders(string protocol) =>
        $"Connection: Upgrade\r\nUpgrade: {(protocol == "websocket" ? protocol : "unknown")}\r\n"
        + $"Sec-WebSocket-Key: {Convert.ToBase64String(RandomNumberGenerator.GetBytes(WebSocketKeyBytes))}\r\n\r\n";

    private static void WritePiece(PipeWriter output, in ReadOnlySequence<byte> piece, bool isChunked)
    {
        if (piece.IsEmpty)
        {
            return; // An empty chunk would end the body.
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

    /// <summary>Returns the bytes written. They are valid until the next write.</summary>
    private static ReadOnlySpan<byte> Write(PipeWriter output, string text)
    {
        var span = output.GetSpan(text.Length);
        var bytes = Encoding.Latin1.GetBytes(text, span); // As HeaderDecoding read it.
        output.Advance(bytes);
        return span[..bytes];
    }
}
