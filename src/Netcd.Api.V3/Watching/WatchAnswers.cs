using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Responses;
using Netcd.Mvcc.History;
using Netcd.Server.Stats;

namespace Netcd.Api.V3.Watching;

/// <summary>Sends what watches have to say, one answer after the other.</summary>
/// <param name="headers">Names this member in answers.</param>
/// <param name="counts">Counts what is sent.</param>
/// <param name="watches">The watches of the stream.</param>
/// <param name="call">The stream.</param>
/// <param name="bytesMax">How long an answer to a client may be that takes it in pieces.</param>
internal sealed class WatchAnswers(ResponseHeaders headers, KeyCounts counts, WatchSet watches, V3Call call, int bytesMax)
{
    private const long NoWatch = -1;
    private const int HeldBytesMax = 64 * 1024;

    private long _heldBytes;
    private Task _leaving = Task.CompletedTask;

    public ValueTask CreatedAsync(long id, long revision) =>
        SendAsync(new WatchResponse { WatchId = id, Created = true }, revision);

    public ValueTask RefusedAsync(string reason, long revision) => SendAsync(
        new WatchResponse { WatchId = NoWatch, Created = true, Canceled = true, CancelReason = reason }, revision);

    public ValueTask CancelledAsync(long id, long revision) =>
        SendAsync(new WatchResponse { WatchId = id, Canceled = true }, revision);

    /// <summary>Tells that a watch ends because history that it has not seen is gone.</summary>
    public ValueTask CompactedAsync(long id, long compacted) =>
        SendAsync(new WatchResponse { WatchId = id, Canceled = true, CompactRevision = compacted }, revision: 0);

    /// <summary>Tells that a watch has seen everything up to a revision.</summary>
    public ValueTask ProgressAsync(long id, long revision) => SendAsync(new WatchResponse { WatchId = id }, revision);

    /// <summary>Tells that all watches of the stream have seen everything up to a revision.</summary>
    public ValueTask ProgressOfAllAsync(long revision) => ProgressAsync(NoWatch, revision);

    /// <summary>Tells a watch what happened.</summary>
    /// <param name="watch">The watch to tell.</param>
    /// <param name="changes">At least one change.</param>
    /// <param name="revision">The newest revision that was looked at.</param>
    public async ValueTask EventsAsync(Watch watch, List<KeyChange> changes, long revision)
    {
        watch.WasTold = true;
        counts.CountEvents(changes.Count);
        counts.ChangePendingEvents(changes.Count);
        try
        {
            await SendAsync(watch, changes, revision);
        }
        finally
        {
            counts.ChangePendingEvents(-changes.Count);
        }
    }

    /// <summary>
    /// Has all that was sent leave. To be called before a wait: one answer at a time would cost a system call for each. A slow client is
    /// waited for when there is more to send.
    /// </summary>
    public void Flush()
    {
        if (_heldBytes > 0)
        {
            _heldBytes = 0;
            _leaving = call.FlushAsync();
        }
    }

    private async ValueTask SendAsync(Watch watch, List<KeyChange> changes, long revision)
    {
        for (var (first, next) = (0, 0); next < changes.Count; first = next)
        {
            next = watch.TakesFragments ? EndOfFragment(changes, first, watch.WithPrevious) : changes.Count;
            await SendAsync(new EventsResponse(headers, revision, watch.Id, changes, first..next, watch.WithPrevious));
        }
    }

    /// <summary>A fragment has at least one event, and otherwise stays below the message limit.</summary>
    private int EndOfFragment(List<KeyChange> changes, int first, bool withPrevious)
    {
        var (end, bytes) = (first + 1, (long)EventsResponse.SizeOf(changes[first], withPrevious));
        while (end < changes.Count && (bytes += EventsResponse.SizeOf(changes[end], withPrevious)) < bytesMax)
        {
            end++;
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
        await WaitAsync(new ValueTask(_leaving));
        await WaitAsync(call.SendAsync(response));
        _heldBytes += response.Length;
        if (_heldBytes > HeldBytesMax)
        {
            Flush();
        }
    }

    /// <summary>Waits for the client, whose watches are slow meanwhile.</summary>
    private ValueTask WaitAsync(ValueTask taken) => taken.IsCompleted ? taken : WaitForClientAsync(taken);

    private async ValueTask WaitForClientAsync(ValueTask taken)
    {
        var slow = watches.All.Count;
        counts.ChangeSlowWatches(slow);
        try
        {
            await taken;
        }
        finally
        {
            counts.ChangeSlowWatches(-slow);
        }
    }
}
