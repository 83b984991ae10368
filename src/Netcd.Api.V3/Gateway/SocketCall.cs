using System.Buffers;
using System.Net.WebSockets;
using System.Runtime.CompilerServices;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Netcd.Http;

namespace Netcd.Api.V3.Gateway;

/// <summary>
/// A call over a WebSocket: what the client sends is a request, or several; what it gets is an answer each. The connection ends with
/// the call.
/// </summary>
/// <param name="exchange">The request that began it, whose answer has its headers.</param>
/// <param name="bytesMax">How long a message of the client may be.</param>
internal sealed class SocketCall(HttpExchange exchange, int bytesMax)
{
    private const int PartBytes = 4096;

    private WebSocket? _socket;

    /// <summary>Serves it until one side ends it.</summary>
    /// <param name="method">What is called; null if there is no such method.</param>
    public async ValueTask RunAsync(GatewayMethod? method)
    {
        var isTimely = RequestOrigin.TryRead(exchange, out var origin, out var problem);
        var isGone = exchange.Aborted;
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(isGone);
        using var deadline = RequestOrigin.DeadlineOf(origin, ending.Token);
        await using var stream = await exchange.SwitchProtocolAsync();
        using var socket = WebSocket.CreateFromStream(stream, new WebSocketCreationOptions { IsServer = true });
        _socket = socket;
        try
        {
            if (method is null || !isTimely)
            {
                await SendAsync(output => Refuse(output, method is null ? null : problem), isGone);
                return;
            }

            await RunAsync(method, (requests, cancellationToken) => method.Unary is { } callAsync
                ? CallAsync(callAsync, requests, origin, cancellationToken)
                : method.Stream!(requests, answer => SendLineAsync(answer, cancellationToken), origin, cancellationToken), ending, deadline);
        }
        catch (Exception gone) when (gone is WebSocketException or IOException or OperationCanceledException)
        {
            // The client is gone, or the server stops.
        }

        static void Refuse(IBufferWriter<byte> output, Status? problem)
        {
            if (problem is { } status)
            {
                GatewayAnswers.WriteRefusal(output, status);
            }
            else
            {
                output.Write("Not Found"u8);
            }
        }
    }

    private async Task RunAsync(
        GatewayMethod method,
        Func<IAsyncEnumerable<ReadOnlyMemory<byte>>, CancellationToken, Task> callAsync,
        CancellationTokenSource ending,
        CancellationTokenSource? deadline)
    {
        try
        {
            // Before the call begins: only this method can say what is wrong with them.
            if (await ReadTextAsync(ending.Token) is { } text)
            {
                await SocketThread.LeaveAsync();
                var first = MessageReader.ReadAll(method.Request, text.Span);
                await callAsync(ReadAsync(method.Request, first, ending), deadline?.Token ?? ending.Token);
            }
        }
        catch (GatewayException malformed)
        {
            await SendAsync(output => GatewayAnswers.WriteRefusal(output, new Status(method.CodeOfMalformed, malformed.Message)), ending.Token);
        }
        catch (RpcException refused)
        {
            await SendAsync(output => GatewayAnswers.WriteRefusal(output, refused.Status), ending.Token);
        }
        catch (OperationCanceledException) when (deadline is { IsCancellationRequested: true } && !ending.IsCancellationRequested)
        {
            await SendAsync(static output => GatewayAnswers.WriteRefusal(output, RequestOrigin.TooLate), ending.Token);
        }
    }

    private async Task CallAsync(
        UnaryCall callAsync, IAsyncEnumerable<ReadOnlyMemory<byte>> requests, Calls.CallOrigin origin, CancellationToken cancellationToken)
    {
        await foreach (var request in requests)
        {
            var answer = await callAsync(request, origin, cancellationToken);
            await SendAsync(output => GatewayAnswers.Write(output, answer), cancellationToken);
            return; // Like a request over HTTP, it has one.
        }
    }

    /// <summary>Gives what the client asks for. The call ends when the client is gone.</summary>
    private async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(
        MessageDescriptor type,
        List<ReadOnlyMemory<byte>> requests,
        CancellationTokenSource ending,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(ending.Token, cancellationToken);
        while (true)
        {
            foreach (var request in requests)
            {
                yield return request;
            }

            if (await ReadTextAsync(either.Token) is not { } text)
            {
                await ending.CancelAsync();
                yield break;
            }

            await SocketThread.LeaveAsync();
            try
            {
                requests = MessageReader.ReadAll(type, text.Span);
            }
            catch (GatewayException)
            {
                yield break; // As over HTTP: what came before counts.
            }
        }
    }

    /// <summary>Null at the end, also if the client is gone without a word.</summary>
    private async Task<ReadOnlyMemory<byte>?> ReadTextAsync(CancellationToken cancellationToken)
    {
        var text = new ArrayBufferWriter<byte>();
        while (true)
        {
            ValueWebSocketReceiveResult read;
            try
            {
                read = await _socket!.ReceiveAsync(text.GetMemory(PartBytes), cancellationToken); // Set before anything is called.
            }
            catch (Exception gone) when (gone is WebSocketException or IOException)
            {
                return null;
            }

            text.Advance(read.Count);
            if (read.MessageType == WebSocketMessageType.Close || text.WrittenCount > bytesMax)
            {
                return null;
            }

            if (read.EndOfMessage)
            {
                return text.WrittenMemory;
            }
        }
    }

    private Task SendLineAsync(IMessage answer, CancellationToken cancellationToken) =>
        SendAsync(output => GatewayAnswers.WriteLine(output, answer), cancellationToken);

    private async Task SendAsync(Action<IBufferWriter<byte>> write, CancellationToken cancellationToken)
    {
        var output = new ArrayBufferWriter<byte>();
        write(output);
        var line = output.WrittenMemory;
        if (line.Span[^1] == (byte)'\n')
        {
            line = line[..^1];
        }

        await _socket!.SendAsync(line, WebSocketMessageType.Text, endOfMessage: true, cancellationToken);
        await SocketThread.LeaveAsync();
    }
}
