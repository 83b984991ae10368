using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Responses;
using Netcd.Server.Counters;

namespace Netcd.Api.V3.Watching;

/// <summary>Sends the responses of a watch stream, one at a time.</summary>
/// <param name="headers">Builds response headers.</param>
/// <param name="counters">The metrics for events and slow watches.</param>
/// <param name="watches">The watches of the stream.</param>
/// <param name="call">The stream.</param>
/// <param name="bytesMax">The maximum response size for a watch that allows fragments.</param>
internal sealed class WatchResponseSender(ResponseHeaders headers, MvccCounters counters, WatchSet watches, V3Call call, int bytesMax)
{
    private const long NoWatchId = -1;

    /// <summary>Most gRPC clients refuse a message over 4 MiB. The difference is for the fields besides the events.</summary>
    private const int EventBytesMax = (4 << 20) - 1024;

    private bool _hasUnflushed;
    private Task _pendingFlush = Task.CompletedTask;
    private volatile V3Response? _sending;

    /// <summary>The number of events sent so far.</summary>
    public long SentEvents { get; private set; }

    /// <inheritdoc cref="V3Call.IsReset"/>
    public bool IsReset => call.IsReset;

    /// <summary>Changes with each slice. Any thread.</summary>
    public long CountSentBytes() => call.ResponseBytes - (_sending?.BytesLeft ?? 0);

    public ValueTask SendCreatedAsync(long id, long revision) =>
        SendAsync(new WatchResponse { WatchId = id, Created = true }, revision);

    public ValueTask SendRejectedAsync(string reason, long revision) => SendAsync(
        new WatchResponse { WatchId = NoWatchId, Created = true, Canceled = true, CancelReason = reason }, revision);

    public ValueTask SendCanceledAsync(long id, long revision, string reason = "") =>
        SendAsync(new WatchResponse { WatchId = id, Canceled = true, CancelReason = reason }, revision);

    /// <summary>Reports that a watch is canceled because revisions that it has not received were compacted.</summary>
    public ValueTask SendCompactedAsync(long id, long compacted) =>
        SendAsync(new WatchResponse { WatchId = id, Canceled = true, CompactRevision = compacted }, revision: 0);

    /// <summary>Sends a progress notification: the watch has received all events up to the revision.</summary>
    public ValueTask SendProgressAsync(long id, long revision) => SendAsync(new WatchResponse { WatchId = id }, revision);

    /// <summary>Sends a progress notification for all watches of the stream.</summary>
    public ValueTask SendStreamProgressAsync(long revision) => SendProgressAsync(NoWatchId, revision);

    /// <summary>Sends events to a watch.</summary>
    /// <param name="watch">The watch.</param>
    /// <param name="events">At least one event.</param>
    /// <param name="revision">The latest revision that was examined.</param>
    public async ValueTask SendEventsAsync(V3Watch watch, EventSlice events, long revision)
    {
        watch.HasSentEvents = true;
        SentEvents += events.Count;
        counters.CountEvents(events.Count);
        counters.AddPendingEvents(events.Count);
        try
        {
            for (var left = events; left.Count > 0;)
            {
                var end = watch.AllowsFragments ? EndOfFragment(left, watch.WithPrevious) : EndOfResponse(left, watch.WithPrevious);
                var isFragment = watch.AllowsFragments && end < left.End;
                await SendAsync(new EventsResponse(headers, revision, watch.Id, left with { End = end }, watch.WithPrevious, isFragment));
                left = left with { First = end };
            }
        }
        finally
        {
            counters.AddPendingEvents(-events.Count);
        }
    }

    /// <summary>
    /// Starts flushing the buffered responses. Call it before any wait; flushing each response would cost one system call each. The
    /// next send waits for the flush if the client is slow.
    /// </summary>
    public void Flush()
    {
        if (_hasUnflushed)
        {
            _hasUnflushed = false;
            _pendingFlush = call.FlushAsync();
        }
    }

    /// <summary>Returns where a response ends: after the last revision that fits, but not before the end of the first.</summary>
    private static int EndOfResponse(EventSlice events, bool withPrevious)
    {
        var (changes, first, _) = events;
        if (changes[first].Record.Revision.Main == changes[events.End - 1].Record.Revision.Main)
        {
            return events.End;
        }

        var (end, bytes) = (first, 0L);
        for (var i = first; i < events.End; i++)
        {
            end = i > first && changes[i].Record.Revision.Main != changes[i - 1].Record.Revision.Main ? i : end;
            bytes += FieldWriter.SizeOf(EventsResponse.SizeOf(changes[i], withPrevious));
            if (bytes > EventBytesMax && end > first)
            {
                return end;
            }
        }

        return events.End;
    }

    /// <summary>A fragment has at least one event, and otherwise stays below the limits of this member and of the client.</summary>
    private int EndOfFragment(EventSlice events, bool withPrevious)
    {
        var (changes, first, _) = events;
        var (end, bytes, framedBytes) = (first, 0L, 0L);
        for (; end < events.End; end++)
        {
            var size = EventsResponse.SizeOf(changes[end], withPrevious);
            (bytes, framedBytes) = (bytes + size, framedBytes + FieldWriter.SizeOf(size));
            if (end > first && (bytes >= bytesMax || framedBytes > EventBytesMax))
            {
                break;
            }
        }

        return end;
    }

    private ValueTask SendAsync(WatchResponse response, long revision)
    {
        response.Header = headers.At(revision);
        return SendAsync(new MessageResponse(response));
    }

    private async ValueTask SendAsync(V3Response response)
    {
        await WaitAsync(new ValueTask(_pendingFlush));
        _sending = response;
        await WaitAsync(call.SendAsync(response));
        _sending = null;
        _hasUnflushed = true;
    }

    /// <summary>Waits for the client to read, and counts its watches as slow in the meantime.</summary>
    private ValueTask WaitAsync(ValueTask write) => write.IsCompleted ? write : WaitForClientAsync(write);

    private async ValueTask WaitForClientAsync(ValueTask write)
    {
        var slow = watches.All.Count;
        counters.AddSlowWatches(slow);
        try
        {
            await write;
        }
        finally
        {
            counters.AddSlowWatches(-slow);
        }
    }
}
