using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.Extensions.Logging;

namespace Netcd.Http.Accepting;

/// <summary>
/// Wraps <paramref name="inner"/> with a limit on concurrent connections. Further connections wait, as in etcd; Kestrel's own limit
/// would close them.
/// </summary>
public sealed class LimitedListenerFactory(IConnectionListenerFactory inner, ConnectionLimit limit, ILoggerFactory loggers)
    : IConnectionListenerFactory
{
    private readonly ConnectionSlots _slots = new(limit, loggers.CreateLogger<LimitedListenerFactory>());

    public async ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new Listener(await inner.BindAsync(endpoint, cancellationToken), _slots);

    private sealed class Listener(IConnectionListener inner, ConnectionSlots slots) : IConnectionListener
    {
        private readonly CancellationTokenSource _unbound = new();

        public EndPoint EndPoint => inner.EndPoint;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            if (await inner.AcceptAsync(cancellationToken) is not { } accepted)
            {
                return null;
            }

            if (accepted.Features.Get<IConnectionSocketFeature>() is { } feature)
            {
                SocketThreads.CompleteInline(feature.Socket);
            }

            try
            {
                return await slots.AcquireAsync(accepted, EndPoint, _unbound.Token);
            }
            catch (OperationCanceledException)
            {
                await accepted.DisposeAsync();
                return null;
            }
        }

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default)
        {
            _unbound.Cancel();
            return inner.UnbindAsync(cancellationToken);
        }

        public ValueTask DisposeAsync()
        {
            _unbound.Dispose();
            return inner.DisposeAsync();
        }
    }
}
