using System.Threading.Channels;
using Netcd.Api.V3.Answers;
using Netcd.Api.V3.Messages;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Watching;

/// <summary>Serves watches to clients of gRPC and of the JSON gateway. Thread-safe.</summary>
internal sealed class WatchCalls(Member member, AnswerHeaders headers, V3Options options)
{
    private const int RequestsWaitingMax = 128;

    private readonly WatchHistory _history = new(member.V3.Revisions, options);

    /// <summary>Serves a stream whose answers are wanted as messages.</summary>
    public Task RunAsync(
        IAsyncEnumerable<WatchRequest> requests, Func<WatchResponse, Task> sendAsync, CancellationToken cancellationToken) =>
        RunAsync(requests, new DecodedAnswers(sendAsync), cancellationToken);

    /// <summary>Serves a stream until its client is gone.</summary>
    /// <param name="requests">What the client asks; its end does not end the watches.</param>
    /// <param name="output">Where the answers go.</param>
    /// <param name="cancellationToken">Says that the client is gone.</param>
    public async Task RunAsync(IAsyncEnumerable<WatchRequest> requests, IWatchOutput output, CancellationToken cancellationToken)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var queue = Channel.CreateBounded<WatchRequest>(
            new BoundedChannelOptions(RequestsWaitingMax) { SingleReader = true, SingleWriter = true });
        var reading = ReadAsync(requests, queue.Writer, ending.Token);
        using var watches = new WatchSet(member.V3, options);
        member.V3.KeyCounts.ChangeWatchStreams(1);
        try
        {
            await new WatchStream(
                watches,
                member.V3.Revisions,
                _history,
                new WatchAnswers(headers, member.V3.KeyCounts, watches, output, options.MessageBytesMax),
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
