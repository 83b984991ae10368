using Google.Protobuf;
using Grpc.Core;

namespace Netcd.Client.V3.Connections;

/// <summary>An open gRPC stream. Disposing it cancels the call.</summary>
internal sealed class RpcStream<T>(IAsyncStreamReader<T> responses, Func<IMessage, Task> send, IDisposable call) : IDisposable
{
    private readonly object _sendLock = new();
    private Task _lastSend = Task.CompletedTask;

    public T Current => responses.Current;

    /// <summary>Waits for the first response, and disposes the stream if there is none.</summary>
    public async Task<RpcStream<T>> StartAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await responses.MoveNext(cancellationToken).ConfigureAwait(false)
                ? this
                : throw new RpcException(new Status(StatusCode.Unavailable, "the member closed the stream without a response"));
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public Task<bool> MoveNextAsync(CancellationToken cancellationToken) => responses.MoveNext(cancellationToken);

    /// <summary>Sends a request after all earlier ones. The reader reports a failure.</summary>
    public Task TrySendAsync(IMessage request)
    {
        lock (_sendLock)
        {
            return _lastSend = SendAfterAsync(_lastSend, request);
        }
    }

    public void Dispose() => call.Dispose();

    private async Task SendAfterAsync(Task previous, IMessage request)
    {
        await previous.ConfigureAwait(false);
        try
        {
            await send(request).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is RpcException or InvalidOperationException or IOException or OperationCanceledException)
        {
        }
    }
}
