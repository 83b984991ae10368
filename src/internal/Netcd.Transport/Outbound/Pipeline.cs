using System.Buffers;
using System.Net;
using System.Net.Http.Headers;
using System.Threading.Channels;
using Netcd.Raft.Messages;
using Netcd.Raft.Wire;

namespace Netcd.Transport.Outbound;

/// <summary>Sends each message as a POST /raft request. The fallback while no stream is connected. Thread-safe.</summary>
internal sealed class Pipeline(PeerContext contact)
{
    public const string Source = "pipeline";

    private const int QueueMessagesMax = 64;
    private const int WorkerCount = 4;

    /// <summary>
    /// etcd has no timeout here. Without one, a host that disappears during a POST would block its worker for 15 minutes.
    /// </summary>
    private static readonly TimeSpan PostTimeout = TimeSpan.FromSeconds(60);

    private static readonly MediaTypeHeaderValue Protobuf = new("application/protobuf");

    private readonly Channel<Message> _queue = Channel.CreateBounded<Message>(QueueMessagesMax);

    private LocalMember Local => contact.Local;

    /// <summary>Returns false if the queue is full.</summary>
    public bool TryQueue(Message message) => _queue.Writer.TryWrite(message);

    public Task RunAsync(CancellationToken stopped) =>
        Task.WhenAll(Enumerable.Range(0, WorkerCount).Select(_ => WorkAsync(stopped)));

    private async Task WorkAsync(CancellationToken stopped)
    {
        await foreach (var message in _queue.Reader.ReadAllAsync(stopped))
        {
            await TryPostAsync(message, stopped);
        }
    }

    private async Task TryPostAsync(Message message, CancellationToken stopped)
    {
        var isAppend = message.Type == MessageType.Append;
        var startedAt = Local.Time.GetTimestamp();
        var url = contact.Urls.Current;
        try
        {
            await PostAsync(message, url, stopped);
            contact.MarkActive();
            if (isAppend)
            {
                Local.Statistics.Follower(contact.Member).Succeeded(Local.Time.GetElapsedTime(startedAt));
            }
        }
        catch (Exception failure) when (PeerFailures.IsPeerError(failure))
        {
            contact.Urls.MarkUnreachable(url);
            contact.MarkInactive("post", Source, PeerFailures.Classify(failure, url));
            contact.Traffic.CountFailure();
            if (isAppend)
            {
                Local.Statistics.Follower(contact.Member).Failed();
            }

            Local.Receiver.ReportUnreachable(contact.Member);
        }
    }

    private async Task PostAsync(Message message, Uri url, CancellationToken stopped)
    {
        var encoded = new ArrayBufferWriter<byte>();
        MessageCodec.Encode(encoded, message, Local.Options.Dialect);
        using var deadline = new CancellationTokenSource(Local.Options.Extend(PostTimeout), Local.Time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, stopped);
        using var request = PeerHttp.CreateRequest(HttpMethod.Post, url, "/raft");
        PeerHeaders.Add(request, Local);
        request.Content = new ReadOnlyMemoryContent(encoded.WrittenMemory);
        request.Content.Headers.ContentType = Protobuf;
        try
        {
            using var response = await Local.Http.SendAsync(request, linked.Token);
            if (response.StatusCode != HttpStatusCode.NoContent)
            {
                await PeerErrorResponses.ThrowAsync(response, url, contact.Member, Local, linked.Token);
            }

            contact.Traffic.AddSent(encoded.WrittenCount);
        }
        catch (OperationCanceledException) when (!stopped.IsCancellationRequested)
        {
            throw new TimeoutException("no response in time");
        }
    }
}
