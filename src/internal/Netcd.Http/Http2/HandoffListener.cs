using System.Net;
using System.Threading.Channels;
using Microsoft.AspNetCore.Connections;

namespace Netcd.Http.Http2;

/// <summary>A Kestrel transport without a socket: it yields connections that another server has accepted.</summary>
internal sealed class HandoffListener : IConnectionListenerFactory, IConnectionListener
{
    private const int Backlog = 512;

    private readonly Channel<HandoffConnection> _queue = Channel.CreateBounded<HandoffConnection>(
        new BoundedChannelOptions(Backlog) { SingleReader = true, AllowSynchronousContinuations = true }); // Kestrel only queues it.

    public EndPoint EndPoint { get; } = new HandoffEndPoint();

    /// <summary>Queues a connection, and completes when the server is done with it.</summary>
    public async Task ServeAsync(HandoffConnection connection)
    {
        using var shutdown = connection.CloseOnShutdown();
        try
        {
            await _queue.Writer.WriteAsync(connection, connection.ConnectionClosed);
        }
        catch (Exception closed) when (closed is ChannelClosedException or OperationCanceledException)
        {
            return;
        }

        await connection.Completion;
    }

    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) => new(this);

    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
    {
        while (await _queue.Reader.WaitToReadAsync(cancellationToken))
        {
            if (_queue.Reader.TryRead(out var connection))
            {
                return connection;
            }
        }

        return null;
    }

    public ValueTask UnbindAsync(CancellationToken cancellationToken = default) => DisposeAsync();

    public ValueTask DisposeAsync()
    {
        _queue.Writer.TryComplete();
        return ValueTask.CompletedTask;
    }

    private sealed class HandoffEndPoint : EndPoint
    {
        public override string ToString() => "handoff";
    }
}
