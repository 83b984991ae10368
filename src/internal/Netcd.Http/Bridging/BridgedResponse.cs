using System.Buffers;
using System.Globalization;
using System.IO.Pipelines;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Netcd.Http.Connections;
using Netcd.Http.Http2;
using Netcd.Http.Responses;

namespace Netcd.Http.Bridging;

/// <summary>Streams an HTTP/1.1 response to an HTTP/2 client. Does not validate the response, which is netcd's own.</summary>
internal sealed class BridgedResponse(PipeReader input, HttpResponse response, TimeProvider time)
{
    private const int SwitchingProtocols = 101;
    private const int WriteBytesMax = 64 * 1024; // The client has a minute to read each write, as over HTTP/1.1.

    private bool _isChunked;

    /// <summary>Forwards the whole response.</summary>
    /// <returns>False if the response switches protocols. Then nothing was sent, and no byte of the new protocol was read.</returns>
    /// <exception cref="IOException">The response was truncated, or the client disconnected.</exception>
    /// <exception cref="TimeoutException">The client stopped reading.</exception>
    public async Task<bool> TryForwardAsync()
    {
        var status = int.Parse((await ReadLineAsync()).AsSpan("HTTP/1.1 ".Length, 3), CultureInfo.InvariantCulture);
        response.StatusCode = status == SwitchingProtocols ? StatusCodes.Status200OK : status;
        await ReadHeadersAsync();
        if (status == SwitchingProtocols)
        {
            return false;
        }

        if (!HttpMethods.IsHead(response.HttpContext.Request.Method) && StatusLine.AllowsBody(status))
        {
            await (_isChunked ? ForwardChunksAsync() : ForwardBytesAsync(response.ContentLength));
        }

        await response.CompleteAsync().WaitAsync(StallTimeout.TimeMax, time);
        return true;
    }

    /// <summary>Forwards the rest of the stream after a protocol switch.</summary>
    /// <exception cref="TimeoutException">The client stopped reading.</exception>
    public async Task ForwardUpgradedAsync(Stream socket)
    {
        while (await input.ReadAsync() is { Buffer.IsEmpty: false } read)
        {
            var piece = read.Buffer.Slice(0, Math.Min(WriteBytesMax, read.Buffer.Length));
            var bytes = piece.ToArray(); // Copy, because a write that times out may outlive the pipe's memory.
            input.AdvanceTo(piece.End);
            await socket.WriteAsync(bytes).AsTask().WaitAsync(StallTimeout.TimeMax, time);
        }
    }

    private async Task ReadHeadersAsync()
    {
        while (await ReadLineAsync() is { Length: > 0 } line)
        {
            var (name, value) = Split(line);
            switch (name)
            {
                case "Transfer-Encoding":
                    _isChunked = true;
                    break;
                case "Connection" or "Upgrade" or "Sec-WebSocket-Accept":
                    break; // HTTP/2 does not use these.
                default:
                    response.Headers.Append(name, value);
                    break;
            }
        }
    }

    private async Task ForwardChunksAsync()
    {
        await FlushAsync(); // Send the headers now: they tell a watcher that its watch is established.
        while (long.Parse(await ReadLineAsync(), NumberStyles.HexNumber, CultureInfo.InvariantCulture) is > 0 and var bytes)
        {
            await ForwardBytesAsync(bytes);
            await ReadLineAsync(); // It comes with the last bytes, and would keep their buffer during the flush.
            await FlushAsync();
        }

        await ReadLineAsync(); // The empty line that ends the body.
    }

    /// <summary>Forwards the given number of bytes, or all that remain if null.</summary>
    private async Task ForwardBytesAsync(long? bytes)
    {
        var left = bytes ?? long.MaxValue;
        while (left > 0)
        {
            var read = await input.ReadAsync();
            var piece = read.Buffer.Slice(0, Math.Min(Math.Min(left, WriteBytesMax), read.Buffer.Length));
            foreach (var part in piece)
            {
                Http2Slices.Write(response.HttpContext, part.Span);
            }

            var isEndOfInput = piece.IsEmpty && read.IsCompleted;
            left -= piece.Length;
            input.AdvanceTo(piece.End);
            if (isEndOfInput && bytes is null)
            {
                return;
            }

            if (isEndOfInput)
            {
                throw Truncated();
            }

            if (left > 0)
            {
                await FlushAsync(); // The caller flushes the last piece.
            }
        }
    }

    private async Task FlushAsync()
    {
        await response.BodyWriter.FlushAsync().AsTask().WaitAsync(StallTimeout.TimeMax, time);
        if (response.HttpContext.RequestAborted.IsCancellationRequested)
        {
            throw new ConnectionResetException("The client is gone.");
        }
    }

    private async ValueTask<string> ReadLineAsync()
    {
        while (true)
        {
            var read = await input.ReadAsync();
            if (read.Buffer.PositionOf((byte)'\n') is { } end)
            {
                var line = Encoding.Latin1.GetString(read.Buffer.Slice(0, end)).TrimEnd('\r');
                input.AdvanceTo(read.Buffer.GetPosition(1, end));
                return line;
            }

            input.AdvanceTo(read.Buffer.Start, read.Buffer.End);
            if (read.IsCompleted)
            {
                throw Truncated();
            }
        }
    }

    private static (string Name, string Value) Split(string line)
    {
        var colon = line.IndexOf(':', StringComparison.Ordinal);
        return (line[..colon], line[(colon + 1)..].Trim());
    }

    private static EndOfStreamException Truncated() => new("The response was truncated.");
}
