using System.Buffers;
using System.Globalization;
using System.IO.Pipelines;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Netcd.Http.Connections;
using Netcd.Http.Responses;

namespace Netcd.Http.Bridging;

/// <summary>Passes an answer of HTTP/1.1 on over HTTP/2, each piece as it comes. It trusts the answer, which is netcd's own.</summary>
internal sealed class BridgedAnswer(PipeReader input, HttpResponse response, TimeProvider time)
{
    private const int SwitchingProtocols = 101;
    private const int PieceBytesMax = 64 * 1024; // A client has a minute for each, as over HTTP/1.1.

    private bool _isChunked;

    /// <summary>Passes it on to its end.</summary>
    /// <returns>False if another protocol follows instead, of which nothing was read; nothing was sent then.</returns>
    /// <exception cref="IOException">The answer was cut off, or the client is gone.</exception>
    /// <exception cref="TimeoutException">The client takes none of it.</exception>
    public async Task<bool> TryPassOnAsync()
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
            await (_isChunked ? PassChunksAsync() : PassAsync(response.ContentLength));
        }

        await response.CompleteAsync().WaitAsync(SilenceLimit.TimeMax, time);
        return true;
    }

    /// <summary>Passes on the other protocol that follows the head, to its end.</summary>
    /// <exception cref="TimeoutException">The client takes none of it.</exception>
    public async Task PassSocketAsync(Stream socket)
    {
        while (await input.ReadAsync() is { Buffer.IsEmpty: false } read)
        {
            var piece = read.Buffer.Slice(0, Math.Min(PieceBytesMax, read.Buffer.Length));
            var bytes = piece.ToArray(); // A write that timed out may outlive the memory of the pipe.
            input.AdvanceTo(piece.End);
            await socket.WriteAsync(bytes).AsTask().WaitAsync(SilenceLimit.TimeMax, time);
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
                    break; // HTTP/2 does without them.
                default:
                    response.Headers.Append(name, value);
                    break;
            }
        }
    }

    private async Task PassChunksAsync()
    {
        await FlushAsync(); // A watcher wants to know that it watches.
        while (long.Parse(await ReadLineAsync(), NumberStyles.HexNumber, CultureInfo.InvariantCulture) is > 0 and var bytes)
        {
            await PassAsync(bytes);
            await FlushAsync();
            await ReadLineAsync();
        }

        while (await ReadLineAsync() is { Length: > 0 } line)
        {
            var (name, value) = Split(line);
            response.AppendTrailer(name, value);
        }
    }

    /// <summary>Passes on so many bytes; null: all there are.</summary>
    private async Task PassAsync(long? bytes)
    {
        var left = bytes ?? long.MaxValue;
        while (left > 0)
        {
            var read = await input.ReadAsync();
            var piece = read.Buffer.Slice(0, Math.Min(Math.Min(left, PieceBytesMax), read.Buffer.Length));
            foreach (var part in piece)
            {
                response.BodyWriter.Write(part.Span);
            }

            var isOver = piece.IsEmpty && read.IsCompleted;
            left -= piece.Length;
            input.AdvanceTo(piece.End);
            if (isOver && bytes is null)
            {
                return;
            }

            if (isOver)
            {
                throw CutOff();
            }

            if (left > 0)
            {
                await FlushAsync(); // What follows the last piece sends that, too.
            }
        }
    }

    private async Task FlushAsync()
    {
        await response.BodyWriter.FlushAsync().AsTask().WaitAsync(SilenceLimit.TimeMax, time);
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
                throw CutOff();
            }
        }
    }

    private static (string Name, string Value) Split(string line)
    {
        var colon = line.IndexOf(':', StringComparison.Ordinal);
        return (line[..colon], line[(colon + 1)..].Trim());
    }

    private static EndOfStreamException CutOff() => new("The answer was cut off.");
}
