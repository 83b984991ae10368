using Grpc.Core;
using Netcd.Client.V3.Connections;
using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Watching;

/// <summary>Assigns the watches of one channel to streams. Thread-safe.</summary>
/// <remarks>A stream keeps the token that it was opened with, so new watches get a new stream after each login.</remarks>
internal sealed class WatchStreams(EndpointChannel channel, FailoverInvoker invoker)
{
    private readonly object _gate = new();
    private ClientWatchStream? _shared;

    /// <summary>False once the endpoint has shown that it needs a stream for each watch, as etcd's gRPC proxy does.</summary>
    public bool CanShare { get; set; } = true;

    /// <summary>Asks the member for a watch, and waits for its first response. That stays unread.</summary>
    /// <exception cref="RpcException">The stream has ended first, or the wait was canceled.</exception>
    public async Task<(WatchSubscription Subscription, WatchResponse First)> SubscribeAsync(
        WatchCreateRequest request, long startRevision, string token, bool isExclusive, CancellationToken cancellationToken)
    {
        while (true)
        {
            var subscription = new WatchSubscription(request, startRevision);
            Add(subscription, token, isExclusive);
            using (cancellationToken.UnsafeRegister(static state => ((WatchSubscription)state!).Dispose(), subscription))
            {
                if (await subscription.PeekAsync().ConfigureAwait(false) is { } first)
                {
                    return cancellationToken.IsCancellationRequested ? throw Canceled() : (subscription, first);
                }
            }

            // Without a failure, its stream has turned out to take only one watch.
            if (cancellationToken.IsCancellationRequested || subscription.Failure is not null)
            {
                throw subscription.Failure is { } failure ? new RpcException(failure.Status) : Canceled();
            }

            RpcException Canceled()
            {
                subscription.Dispose();
                return new RpcException(Status.DefaultCancelled);
            }
        }
    }

    private void Add(WatchSubscription subscription, string token, bool isExclusive)
    {
        if (isExclusive || !CanShare)
        {
            ClientWatchStream.Open(channel, invoker, token, isShared: false, subscription);
            return;
        }

        lock (_gate)
        {
            if (_shared?.Token != token || !_shared.TryAdd(subscription))
            {
                _shared = ClientWatchStream.Open(channel, invoker, token, isShared: true, subscription);
            }
        }
    }
}
