using System.Threading.Channels;
using Netcd.Api.V3.Auth;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Responses;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Watching;

/// <summary>Implements the Watch service for gRPC and the JSON gateway. Thread-safe.</summary>
internal sealed class WatchCalls(Member member, ResponseHeaders headers, CallAuthorizer authorizer, V3Options options)
{
    private const int QueuedRequestsMax = 128;

    private readonly WatchHistoryReader _history = new(member.V3.Store, options);

    /// <summary>Serves a watch stream until the client disconnects. The end of its requests does not cancel its watches.</summary>
    public async Task RunAsync(V3Call call)
    {
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(call.CancellationToken);
        var queue = Channel.CreateBounded<WatchRequest>(
            new BoundedChannelOptions(QueuedRequestsMax) { SingleReader = true, SingleWriter = true });
        var reading = ReadAsync(call.ReadAllAsync<WatchRequest>(cancellation.Token), queue.Writer, cancellation.Token);
        using var watches = new WatchSet(member.V3, options);
        member.V3.MvccCounters.AddWatchStreams(1);
        try
        {
            await new WatchStream(
                watches,
                member.V3.Store,
                _history,
                new WatchAccess(call, authorizer, member),
                new WatchResponseSender(headers, member.V3.MvccCounters, watches, call, options.MessageBytesMax),
                options,
                member)
                .RunAsync(queue.Reader, cancellation.Token);
        }
        finally
        {
            member.V3.MvccCounters.AddWatchStreams(-1);
            await cancellation.CancelAsync();
            await reading;
        }
    }

    /// <summary>Copies the requests to the queue. Never throws: an exception goes to the reader of the queue.</summary>
    private static async Task ReadAsync(
        IAsyncEnumerable<WatchRequest> requests, ChannelWriter<WatchRequest> queue, CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var request in requests.WithCancellation(cancellationToken))
            {
                await queue.WriteAsync(request, cancellationToken);
            }

            queue.Complete();
        }
#pragma warning disable CA1031 // Any exception must close the stream, which would otherwise continue without reading requests.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            queue.Complete(failure);
        }
    }
}
