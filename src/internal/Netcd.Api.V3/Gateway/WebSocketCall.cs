using System.Buffers;
using System.Net.WebSockets;
using Grpc.Core;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Methods;
using Netcd.Api.V3.Responses;
using Netcd.Http;
using Netcd.Http.Connections;
using Netcd.Raft;
using Netcd.Server.Scheduling;

namespace Netcd.Api.V3.Gateway;

/// <summary>One call over a WebSocket. A client message carries one or more requests; a server message carries one response.</summary>
/// <param name="socket">The connection, which closes with the call.</param>
/// <param name="method">The called method.</param>
/// <param name="bytesMax">The size limits for a client message as JSON, and for a request as protobuf.</param>
/// <param name="closed">Canceled when the client closes the connection.</param>
/// <param name="memory">The memory reservation for the current client message.</param>
/// <param name="features">Those of the version that the member reports.</param>
internal sealed class WebSocketCall(
    WebSocket socket, V3Method method, (int Json, int Protobuf) bytesMax, CancellationTokenSource closed, RequestMemory.Share memory,
    EtcdFeatures features) : ICallTransport
{
    private const int ReceiveBytes = 4096;

    private GatewayRequests? _requests;
    private Task? _closeMonitor;
    private bool _isInResponse;

    public required HttpExchange Exchange { get; init; }

    /// <summary>Upgrades the connection and serves the call. Without a method, the client gets "Not Found".</summary>
    public static async ValueTask RunAsync(
        HttpExchange exchange, V3Method? method, CallDispatcher dispatcher, (int, int) bytesMax, EtcdFeatures features)
    {
        var isValid = GatewayMetadata.TryRead(exchange, out var origin, out var problem);
        using var closed = CancellationTokenSource.CreateLinkedTokenSource(exchange.Aborted);
        using var timer = CallDeadline.StartTimer(origin, closed.Token);
        await using var stream = await exchange.SwitchProtocolAsync();
        using var socket = WebSocket.CreateFromStream(stream, new WebSocketCreationOptions { IsServer = true });
        using var memory = dispatcher.Memory.Reserve();
        var call = method is null ? null : new WebSocketCall(socket, method, bytesMax, closed, memory, features) { Exchange = exchange };
        try
        {
            var lastMessage = new ArrayBufferWriter<byte>();
            if (call is null)
            {
                lastMessage.Write("Not Found"u8);
            }
            else if ((isValid ? await call.RunAsync(dispatcher, origin, timer) : problem) is { } error)
            {
                new GatewayErrors(features).WriteRefusal(lastMessage, error);
            }

            if (lastMessage.WrittenCount > 0)
            {
                await socket.SendAsync(lastMessage.WrittenMemory, WebSocketMessageType.Text, endOfMessage: true, closed.Token);
            }
        }
        catch (Exception error) when (error is WebSocketException or IOException or OperationCanceledException)
        {
            // The client has disconnected, or the server is stopping.
        }
        finally
        {
            if (call?._closeMonitor is { } monitor)
            {
                await closed.CancelAsync();
                await monitor.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    public async ValueTask<ReadOnlyMemory<byte>?> ReceiveAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            if (_requests?.Next() is { } request)
            {
                return request;
            }

            try
            {
                await ReceiveMessageAsync(cancellationToken);
            }
            catch (GatewayException)
            {
                return null; // As over HTTP, malformed JSON ends the requests of a stream.
            }
        }
    }

    public async ValueTask SendAsync(V3Response response, CancellationToken cancellationToken)
    {
        using var json = new JsonResponseWriter(method, response);
        var frame = new PooledBuffer();
        while (!json.IsComplete)
        {
            await json.WaitForTurnAsync();
            await json.WriteSliceAsync(frame, json.MeasureSlice(Exchange));
            _isInResponse = true;
            await socket.SendAsync(frame.WrittenMemory, WebSocketMessageType.Text, json.IsComplete, cancellationToken);
            frame.Clear();
        }

        _isInResponse = false;
        await IMemberThreads.LeaveSocketThreadAsync();
    }

    public Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Returns the error to send as the last message, if any.</summary>
    private async Task<Status?> RunAsync(CallDispatcher dispatcher, CallMetadata origin, CancellationTokenSource? timer)
    {
        try
        {
            await ReceiveMessageAsync(closed.Token); // The call begins with the first message.
            _closeMonitor = method is { IsLongLived: true, HasRequestStream: false } ? MonitorCloseAsync() : null;
            await dispatcher.RunAsync(new V3Call(method, origin, this, timer?.Token ?? closed.Token));
            return null;
        }
        catch (GatewayException malformed)
        {
            return GatewayRequests.StatusOf(malformed, method);
        }
        catch (RpcException failure) when (!_isInResponse)
        {
            return failure.Status;
        }
        catch (RpcException)
        {
            return null; // An error cannot be sent after a partial message.
        }
        catch (OperationCanceledException) when (!closed.IsCancellationRequested && !_isInResponse)
        {
            return CallDeadline.Exceeded;
        }
    }

    /// <summary>Cancels the call when the client closes the connection, which only a read reveals. Discards further messages.</summary>
    private async Task MonitorCloseAsync()
    {
        var discarded = new byte[ReceiveBytes];
        while (await TryReceiveFrameAsync(discarded, closed.Token) is { MessageType: not WebSocketMessageType.Close })
        {
        }

        await closed.CancelAsync();
    }

    /// <exception cref="OperationCanceledException">The client has closed the connection, or its message is too large.</exception>
    private async Task ReceiveMessageAsync(CancellationToken cancellationToken)
    {
        var json = new ArrayBufferWriter<byte>();
        for (var isComplete = false; !isComplete;)
        {
            var frame = await TryReceiveFrameAsync(json.GetMemory(ReceiveBytes), cancellationToken);
            if (frame is not { MessageType: not WebSocketMessageType.Close } data || json.WrittenCount + data.Count > bytesMax.Json)
            {
                await closed.CancelAsync();
                throw new OperationCanceledException(closed.Token);
            }

            json.Advance(data.Count);
            memory.Resize(2L * json.Capacity);
            isComplete = data.EndOfMessage;
        }

        await IMemberThreads.LeaveSocketThreadAsync();
        _requests = new GatewayRequests(method, json.WrittenSpan, bytesMax.Protobuf, memory, features);
    }

    private async ValueTask<ValueWebSocketReceiveResult?> TryReceiveFrameAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        try
        {
            return await socket.ReceiveAsync(buffer, cancellationToken);
        }
        catch (Exception error) when (error is WebSocketException or IOException)
        {
            return null;
        }
    }
}
