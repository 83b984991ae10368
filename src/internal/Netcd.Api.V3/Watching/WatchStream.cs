using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Responses;
using Netcd.Http.Accepting;
using Netcd.Mvcc;
using Netcd.Mvcc.Requests;
using Netcd.Mvcc.Watching;
using Netcd.Platform;
using Netcd.Server.Logging;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Watching;

/// <summary>Serves all watches of one client stream on a single task, so that responses stay in order.</summary>
/// <remarks>
/// Synced watches share a queue of the revisions that affect them. A watch that starts at a past revision, or whose changes did
/// not fit into the queue or were dropped from it, is unsynced: it reads from history until it has caught up with the others.
/// Only a compaction can prevent that.
/// </remarks>
internal sealed class WatchStream(
    WatchSet watches, MvccReader revisions, WatchHistoryReader historyReader, WatchAccess access, WatchResponseSender sender,
    V3Options options, Member member)
{
    private const int RequestsPerIterationMax = 128; // A client that keeps sending requests must still receive events.
    private const int InlineChangesMax = 128; // A larger revision is matched on the thread pool.
    private const long NoCompaction = -1; // In etcd 3.4, this start revision means "from now on".

    private static readonly ReadOnlyMemory<byte> FirstKey = new byte[] { 0 }; // As a range end, it means "no upper bound".

    private readonly List<(V3Watch Watch, EventSlice Events)> _matches = []; // Of the revision that is being sent.
    private readonly Queue<V3Watch> _catchUpQueue = []; // The unsynced watches that have not yet read history in this pass.
    private long _readsPerWatch;
    private long _queuedInPass;
    private long _nextRevision = revisions.CurrentRevision + 1; // The first revision not yet sent to the synced watches.
    private bool _isProgressRequested;
    private ITimer? _progressTimer; // Starts with the first watch that wants progress notifications.
    private volatile bool _isProgressDue;

    /// <summary>Serves the stream until the client disconnects.</summary>
    /// <param name="receiveAsync">Returns the next request, or null at their end. A client that has ended them still gets events.</param>
    /// <param name="cancellationToken">Canceled when the client disconnects.</param>
    /// <exception cref="OperationCanceledException">The client has disconnected.</exception>
    public async Task RunAsync(Func<CancellationToken, Task<WatchRequest?>> receiveAsync, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var waking = stop.Token.UnsafeRegister(static watches => ((WatchSet)watches!).Wake(), watches);
        watches.ReportProgressBy(sender.CountSentBytes);
        var receiving = receiveAsync(stop.Token);
        try
        {
            while (true)
            {
                var changed = watches.Changed; // Read this before taking the changes, or a wake-up could be lost.
                for (var i = 0; i < RequestsPerIterationMax && receiving is { IsCompleted: true }; i++)
                {
                    var request = await receiving;
                    receiving = request is null ? null : receiveAsync(stop.Token);
                    await (request is null ? Task.CompletedTask : HandleAsync(request));
                }

                if (sender.IsReset)
                {
                    return;
                }

                cancellationToken.ThrowIfCancellationRequested();
                await WaitForTurnAsync(isLong: watches.Unsynced.Count > 0);
                await SendPendingAsync(cancellationToken);
                if (watches.Unsynced.Count == 0)
                {
                    await (receiving is null ? changed : Task.WhenAny(changed, receiving));
                }
            }
        }
        finally
        {
            _progressTimer?.Dispose();
            stop.Cancel();
            await (receiving ?? Task.CompletedTask).ConfigureAwait(
                ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Lets requests pass on a busy member, and moves long work to the thread pool. Nothing stays buffered meanwhile.</summary>
    private RunQueue.Awaiter WaitForTurnAsync(bool isLong)
    {
        var turn = isLong ? RunQueue.LeaveAsync(when: true) : RunQueue.BulkTurnAsync(when: RunQueue.IsBulkTurnOver, isEvent: true);
        if (!turn.IsCompleted)
        {
            sender.Flush();
        }

        return turn;
    }

    /// <summary>Sends the queued changes, some history and the progress that is due.</summary>
    private async ValueTask SendPendingAsync(CancellationToken cancellationToken)
    {
        var (clock, times) = (member.Clock, member.V3.MvccCounters.WatchTimes);
        var (startedAt, sentBefore) = (clock.GetTimestamp(), sender.SentEvents);
        bool hasOverflowed;
        using (var batch = watches.TakeChanges())
        {
            hasOverflowed = batch.FirstMissed is not null;
            await SendChangesAsync(batch);
        }

        // If the queue overflowed in every pass, the watches would never all be synced at once, which a progress response requires.
        await CatchUpAsync(fullPass: _isProgressRequested && hasOverflowed, cancellationToken);
        if (sender.SentEvents > sentBefore)
        {
            times.RecordEvents(sender.SentEvents - sentBefore, clock.GetElapsedTime(startedAt));
        }

        if (access.HasChanged())
        {
            await CancelDeniedAsync(); // Before any progress, which would cover events that were withheld.
        }

        // Send progress and flush in every iteration: under steady writes, there may never be one without changes.
        if (_isProgressRequested && watches.Unsynced.Count == 0)
        {
            _isProgressRequested = false;
            await SendRequestedProgressAsync();
        }

        if (_isProgressDue)
        {
            _isProgressDue = false;
            startedAt = clock.GetTimestamp();
            await SendPeriodicProgressAsync();
            times.RecordProgress(clock.GetElapsedTime(startedAt));
        }

        sender.Flush();
    }

    private async Task HandleAsync(WatchRequest request)
    {
        var receivedAt = member.Clock.GetTimestamp();
        switch (request.RequestUnionCase)
        {
            case WatchRequest.RequestUnionOneofCase.CreateRequest:
                await CreateAsync(request.CreateRequest);
                break;
            case WatchRequest.RequestUnionOneofCase.CancelRequest:
                if (watches.TryRemove(request.CancelRequest.WatchId, out var cancelled))
                {
                    await sender.SendCanceledAsync(cancelled.Id, revisions.CurrentRevision);
                }

                break;
            case WatchRequest.RequestUnionOneofCase.ProgressRequest:
                _isProgressRequested = true; // Clients take the response to mean that all events up to its revision have been sent.
                break;
        }

        member.V3.MvccCounters.WatchTimes.RecordControl(member.Clock.GetElapsedTime(receivedAt));
    }

    private async Task CreateAsync(WatchCreateRequest request)
    {
        var current = revisions.CurrentRevision;
        if (request.StartRevision < 0 && member.Cluster.Features.CancelsNegativeWatch)
        {
            await sender.SendRejectedAsync(RpcErrors.Of(V3Error.Compacted).Status.Detail, current);
            return;
        }

        var keys = new KeyRange(request.Key.IsEmpty ? FirstKey : request.Key.Memory, request.RangeEnd.Memory);
        if (await access.FindDenialAsync(keys) is { } denial)
        {
            await sender.SendRejectedAsync(denial, current);
            return;
        }

        if (!keys.IsOneKey && !keys.IsOpen && keys.End.Span.SequenceCompareTo(keys.Key.Span) <= 0)
        {
            await sender.SendRejectedAsync("mvcc: watcher range is empty", current);
            return;
        }

        if (request.WatchId != 0 && watches.Contains(request.WatchId))
        {
            await sender.SendRejectedAsync("mvcc: duplicate watch ID provided on the WatchStream", current);
            return;
        }

        if (watches.All.Count >= options.WatchesPerStreamMax)
        {
            member.Guards.Report(Guard.FixedLimit);
            await sender.SendRejectedAsync($"mvcc: too many watchers on the WatchStream (limit {options.WatchesPerStreamMax})", current);
            return;
        }

        var owner = access.IdentifyOwner();
        if (owner.Requester.AdmitWatch() is { } refusal)
        {
            await sender.SendRejectedAsync(refusal, current);
            return;
        }

        var id = request.WatchId == 0 ? watches.AllocateId() : request.WatchId;
        var isFromNow = request.StartRevision == 0
            || (request.StartRevision == NoCompaction && revisions.CompactedRevision == NoCompaction);
        var watch = new V3Watch(id, keys, request) { Owner = owner };
        if (!watches.TryAdd(watch))
        {
            owner.Requester.EndWatch();
            await sender.SendRejectedAsync(IConnectionMemory.Refusal, current);
            return;
        }

        current = revisions.CurrentRevision; // Read it again: only later revisions are guaranteed to be queued.
        watch.NextRevision = isFromNow ? current + 1 : request.StartRevision;
        if (watch.NextRevision <= current)
        {
            watches.MarkUnsynced(watch);
        }

        if (watch.WantsProgress)
        {
            _progressTimer ??= member.Clock.CreateTimer(OnProgressDue, state: null, options.ProgressInterval, options.ProgressInterval);
        }

        await sender.SendCreatedAsync(id, current);
    }

    private void OnProgressDue(object? state)
    {
        _isProgressDue = true;
        watches.Wake();
    }

    /// <summary>Advances some of the unsynced watches. A pass over all of them may take many loop iterations.</summary>
    private async Task CatchUpAsync(bool fullPass, CancellationToken cancellationToken)
    {
        if (_catchUpQueue.Count == 0 || fullPass)
        {
            // Read more history than was queued, so that the gap shrinks in each pass as long as the client keeps up with the writers.
            (_readsPerWatch, _queuedInPass) = (1 + (_queuedInPass / options.WatchBatchRevisionsMax), 0);
            _catchUpQueue.Clear();
            foreach (var unsynced in watches.Unsynced)
            {
                _catchUpQueue.Enqueue(unsynced);
            }
        }

        var watchesMax = fullPass ? _catchUpQueue.Count : options.WatchesPerCatchUpMax;
        for (var left = watchesMax; left > 0 && _catchUpQueue.TryDequeue(out var watch); left--)
        {
            for (var i = 0; i < _readsPerWatch && watch.IsUnsynced; i++)
            {
                await SendHistoryAsync(watch, cancellationToken);
            }
        }
    }

    /// <summary>Sends one batch of history to an unsynced watch, up to the position of the synced watches.</summary>
    private async Task SendHistoryAsync(V3Watch watch, CancellationToken cancellationToken)
    {
        sender.Flush(); // The read may have to wait for the watches of other streams.
        using var values = watches.PinValues();
        if (await historyReader.ReadAsync(watch, cancellationToken) is not { } history)
        {
            await CancelCompactedAsync(watch);
            return;
        }

        // Leave out the revisions that the synced watches have yet to receive: this watch receives those with them.
        var events = EventSlice.Of(history.Changes)
            .SkipWhile(watch.NextRevision, static (change, first) => change.Record.Revision.Main < first)
            .TakeWhile(_nextRevision, static (change, end) => change.Record.Revision.Main < end);
        if (watch.HasFilter)
        {
            events = EventSlice.Of(events.Enumerate().Where(change => watch.Accepts(change.Record.IsTombstone)).ToList());
        }

        watch.NextRevision = Math.Min(history.Next, _nextRevision);
        if (watch.NextRevision == _nextRevision)
        {
            watches.MarkSynced(watch);
        }

        if (events.Count > 0 && await access.AllowsAsync(watch))
        {
            await sender.SendEventsAsync(watch, events, history.Revision);
        }
    }

    /// <summary>Sends the queued changes to the synced watches.</summary>
    private async Task SendChangesAsync(FeedBatch batch)
    {
        while (batch.TryRead(out var changes))
        {
            _queuedInPass++;
            await WaitForTurnAsync(isLong: changes.Count > InlineChangesMax);
            watches.Matcher.Match(changes, _matches);
            foreach (var (watch, events) in _matches)
            {
                if (await access.AllowsAsync(watch))
                {
                    await sender.SendEventsAsync(watch, events, changes[0].Record.Revision.Main);
                }
            }

            _matches.Clear();
        }

        _nextRevision = batch.Next;
        watches.MarkMissed(batch);
    }

    /// <summary>Cancels the watches whose user has lost the permission.</summary>
    private async Task CancelDeniedAsync()
    {
        foreach (var watch in watches.All.ToList())
        {
            if (await access.AllowsAsync(watch))
            {
                continue;
            }

            watches.TryRemove(watch.Id, out _);
            var status = RpcErrors.Of(watch.Denial).Status;
            await sender.SendCanceledAsync(watch.Id, revisions.CurrentRevision, WatchAccess.ReasonOf(status));
        }
    }

    private async Task CancelCompactedAsync(V3Watch watch)
    {
        watches.TryRemove(watch.Id, out _);
        await sender.SendCompactedAsync(watch.Id, revisions.CompactedRevision);
    }

    /// <summary>
    /// Returns whether progress may be reported for a watch. Clients resume from the reported revision, so one before the watch's start
    /// would make them see events twice.
    /// </summary>
    private bool IsUpToDate(V3Watch watch) => !watch.IsUnsynced && watch.NextRevision <= _nextRevision;

    /// <summary>A response for the stream would also reach a watch that starts in the future. Then each other watch gets its own.</summary>
    private async Task SendRequestedProgressAsync()
    {
        if (watches.All.All(IsUpToDate))
        {
            await sender.SendStreamProgressAsync(_nextRevision - 1);
            return;
        }

        foreach (var watch in watches.All.Where(IsUpToDate))
        {
            await sender.SendProgressAsync(watch.Id, _nextRevision - 1);
        }
    }

    private async Task SendPeriodicProgressAsync()
    {
        foreach (var watch in watches.All.Where(watch => watch.WantsProgress && IsUpToDate(watch)))
        {
            if (!watch.HasSentEvents)
            {
                await sender.SendProgressAsync(watch.Id, _nextRevision - 1);
            }

            watch.HasSentEvents = false;
        }
    }
}
