using System.Threading.Channels;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Responses;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Watching;

/// <summary>Serves watches to clients of gRPC and of the JSON gateway. Thread-safe.</summary>
internal sealed class WatchCalls(Member member, ResponseHeaders headers, V3Options options)
{
    private const int RequestsWaitingMax = 128;

    private readonly WatchHistory _history = new(member.V3.Revisions, options);

    /// <summary>Serves a watch stream until the client disconnects. The end of its requests does not cancel its watches.</summary>
    public async Task RunAsync(V3Call call)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(call.CancellationToken);
        var queue = Channel.CreateBounded<WatchRequest>(
            new BoundedChannelOptions(RequestsWaitingMax) { SingleReader = true, SingleWriter = true });
        var reading = ReadAsync(call.ReadAllAsync<WatchRequest>(ending.Token), queue.Writer, ending.Token);
        using var watches = new WatchSet(member.V3, options);
        member.V3.KeyCounts.ChangeWatchStreams(1);
        try
        {
            await new WatchStream(
                watches,
                member.V3.Revisions,
                _history,
                new WatchAnswers(headers, member.V3.KeyCounts, watches, call, options.MessageBytesMax),
                options,
                member.Clock)
                .RunAsync(queue.Reader, ending.Token);
        }
        finally
        {
            member.V3.KeyCounts.ChangeWatchStreams(-1);
            await ending.CancelAsync();
            await reading;
        }
    }

    /// <summary>Never fails: the reader of the queue learns how the requests ended.</summary>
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
#pragma warning disable CA1031 // It ends the stream, which would otherwise go on deaf.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            queue.Complete(failure);
        }
    }
}
