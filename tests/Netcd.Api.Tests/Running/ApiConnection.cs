using System.Buffers;
using System.Globalization;
using System.IO.Pipelines;
using System.Text;
using Microsoft.AspNetCore.Connections;

namespace Netcd.Api.Tests.Running;

/// <summary>An in-memory client connection.</summary>
internal sealed class ApiConnection(DefaultConnectionContext context, Task serving) : IAsyncDisposable
{
    private static readonly TimeSpan IoTimeout = TimeSpan.FromSeconds(30);

    private readonly PipeReader _input = context.Application!.Input;
    private readonly PipeWriter _output = context.Application!.Output;

    /// <summary>Sends a request with a form body (none if empty) and reads the whole response.</summary>
    public async Task<ApiResponse> SendAsync(string method, string target, string form, params string[] headers)
    {
        await WriteAsync(method, target, form, headers);
        return await ReadAsync(method);
    }

    public async Task WriteAsync(string method, string target, string form, params string[] headers)
    {
        var head = new StringBuilder($"{method} {target} HTTP/1.1\r\nHost: test\r\n");
        if (form.Length > 0 && !headers.Any(header => header.StartsWith("Content-Type", StringComparison.Ordinal)))
        {
            head.Append("Content-Type: application/x-www-form-urlencoded\r\n");
        }

        if (form.Length > 0)
        {
            head.Append(CultureInfo.InvariantCulture, $"Content-Length: {form.Length}\r\n");
        }

        foreach (var header in headers)
        {
            head.Append(header).Append("\r\n");
        }

        await _output.WriteAsync(Encoding.Latin1.GetBytes(head.Append("\r\n").Append(form).ToString()));
    }

    /// <summary>Sends all or part of the body for headers that <see cref="WriteAsync"/> has sent.</summary>
    public async Task WriteBodyAsync(string latin1) => await _output.WriteAsync(Encoding.Latin1.GetBytes(latin1));

    /// <summary>Half-closes the connection: the client stops sending but keeps reading.</summary>
    public async Task ShutdownSendAsync() => await _output.CompleteAsync();

    public async Task<ApiResponse> ReadAsync(string method)
    {
        var head = await ReadHeadAsync();
        var response = new ApiResponse(head, Body: "");
        if (method == "HEAD")
        {
            return response;
        }

        if (response["Content-Length"] is { } length)
        {
            return response with { Body = await ReadTextAsync(int.Parse(length, CultureInfo.InvariantCulture)) };
        }

        var body = new StringBuilder();
        while (response["Transfer-Encoding"] == "chunked" && await ReadChunkAsync() is { } chunk)
        {
            body.Append(chunk);
        }

        return response with { Body = body.ToString() };
    }

    public Task<string> ReadHeadAsync() => ReadUntilAsync("\r\n\r\n");

    /// <summary>Reads one chunk. Returns null for the terminating empty chunk.</summary>
    public async Task<string?> ReadChunkAsync()
    {
        var length = int.Parse(await ReadUntilAsync("\r\n"), NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        var text = await ReadTextAsync(length + 2);
        return length == 0 ? null : text[..^2];
    }

    /// <summary>Reads until the server closes the connection.</summary>
    public async Task<string> ReadToEndAsync()
    {
        while (true)
        {
            var read = await _input.ReadAsync().AsTask().WaitAsync(IoTimeout);
            if (read.IsCompleted)
            {
                return Encoding.Latin1.GetString(read.Buffer);
            }

            _input.AdvanceTo(read.Buffer.Start, read.Buffer.End);
        }
    }

    /// <summary>Simulates a client disconnect as the transport would report it.</summary>
    public async Task DisconnectAsync()
    {
        await _output.CompleteAsync();
        context.Abort();
        await serving.WaitAsync(IoTimeout);
    }

    /// <summary>Does not dispose the context: its abort runs on another thread and would find it disposed.</summary>
    public async ValueTask DisposeAsync() => await DisconnectAsync();

    private async Task<string> ReadUntilAsync(string terminator)
    {
        var delimiter = Encoding.ASCII.GetBytes(terminator);
        while (true)
        {
            var read = await _input.ReadAsync().AsTask().WaitAsync(IoTimeout);
            var buffered = read.Buffer.ToArray();
            var length = buffered.AsSpan().IndexOf(delimiter);
            if (length >= 0)
            {
                _input.AdvanceTo(read.Buffer.GetPosition(length + delimiter.Length));
                return Encoding.Latin1.GetString(buffered, 0, length);
            }

            Assert.False(read.IsCompleted, "The connection ended early after: " + Encoding.Latin1.GetString(buffered));
            _input.AdvanceTo(read.Buffer.Start, read.Buffer.End);
        }
    }

    private async Task<string> ReadTextAsync(int bytes)
    {
        if (bytes == 0)
        {
            return ""; // The pipe would block until data arrives.
        }

        var read = await _input.ReadAtLeastAsync(bytes).AsTask().WaitAsync(IoTimeout);
        Assert.True(read.Buffer.Length >= bytes, "The connection ended early.");
        var text = Encoding.Latin1.GetString(read.Buffer.Slice(0, bytes));
        _input.AdvanceTo(read.Buffer.GetPosition(bytes));
        return text;
    }
}
