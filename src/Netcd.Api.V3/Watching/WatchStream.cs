using System.Threading.Channels;
using Netcd.Api.V3.Messages;
using Netcd.Mvcc;
using Netcd.Mvcc.History;
using Netcd.Mvcc.Requests;
using Netcd.Server.Reads;

namespace Netcd.Api.V3.Watching;

/// <summary>All watches of one client's stream. They share a place in the history of all keys, and read on from there.</summary>
/// <remarks>
/// Nothing is queued for a client: one that is slow reads later what it has not seen yet, and only a compaction can take that away.
/// One task does all of it, so answers come in their order. A watch that begins in the past reads its own history until it has reached the
/// shared place, and is live from then on.
/// </remarks>
internal sealed class WatchStream(
    WatchSet watches, RevisionReader revisions, RevisionPulse pulse, WatchAnswers answers, V3Options options, TimeProvider time)
{
    private const int RequestsAtOnceMax = 128; // A client that never stops asking must still hear of changes.
    private const long NoCompaction = -1; // As a beginning it means: from now on, in etcd.

    private static readonly ReadOnlyMemory<byte> FirstKey = new byte[] { 0 }; // As an end it means: none.

    private readonly List<Watch> _told = []; // The watches that want something of the revision at hand.
    private long _next = revisions.CurrentRevision + 1; // The first revision that live watches have not been told of.
    private long? _progressAskedAt; // The revision at a request for progress that is not answered yet.

    /// <summary>Serves the stream until the client is gone.</summary>
    /// <exception cref="OperationCanceledException">The client is gone.</exception>
    public async Task RunAsync(ChannelReader<WatchRequest> requests, CancellationToken cancellationToken)
    {
        var asked = requests.WaitToReadAsync(cancellationToken).AsTask();
        var interval = Task.Delay(options.ProgressInterval, time, cancellationToken); // One timer for all waits: it may stay until it is due.
        while (true)
        {
            var changed = pulse.Next; // Before the history is read, or a change could be missed.
            if (asked.IsCompleted)
            {
                var isOpen = await asked;
                for (var i = 0; i < RequestsAtOnceMax && requests.TryRead(out var request); i++)
                {
                    await HandleAsync(request);
                }

                // A client that has no more requests still hears of changes.
                asked = isOpen ? requests.WaitToReadAsync(cancellationToken).AsTask() : new TaskCompletionSource<bool>().Task;
            }

            cancellationToken.ThrowIfCancellationRequested();
            await TellAsync();

            // Progress and the flush belong to each round: beside a steady writer there may never be a round without changes.
            if (_progressAskedAt < _next && watches.Behind.Count == 0)
            {
                _progressAskedAt = null;
                await answers.ProgressOfAllAsync(_next - 1);
            }

            if (interval.IsCompleted)
            {
                interval = Task.Delay(options.ProgressInterval, time, cancellationToken);
                await TellProgressAsync();
            }

            answers.Flush();
            if (watches.Behind.Count == 0 && _next > revisions.CurrentRevision)
            {
                await Task.WhenAny(changed, asked, interval);
            }
        }
    }

    private async Task HandleAsync(WatchRequest request)
    {
        switch (request.RequestUnionCase)
        {
            case WatchRequest.RequestUnionOneofCase.CreateRequest:
                await CreateAsync(request.CreateRequest);
                break;
            case WatchRequest.RequestUnionOneofCase.CancelRequest:
                if (watches.TryRemove(request.CancelRequest.WatchId, out var cancelled))
                {
                    await answers.CancelledAsync(cancelled.Id, revisions.CurrentRevision);
                }

                break;
            case WatchRequest.RequestUnionOneofCase.ProgressRequest:
                _progressAskedAt = revisions.CurrentRevision; // Clients take the answer as: nothing up to its revision is still to come.
                break;
        }
    }

    private async Task CreateAsync(WatchCreateRequest request)
    {
        var current = revisions.CurrentRevision;
        var keys = new KeyRange(request.Key.IsEmpty ? FirstKey : request.Key.Memory, request.RangeEnd.Memory);
        if (!keys.IsOneKey && !keys.IsOpen && keys.End.Span.SequenceCompareTo(keys.Key.Span) <= 0)
        {
            await answers.RefusedAsync("mvcc: watcher range is empty", current);
            return;
        }

        if (request.WatchId != 0 && watches.Contains(request.WatchId))
        {
            await answers.RefusedAsync("mvcc: duplicate watch ID provided on the WatchStream", current);
            return;
        }

        if (watches.All.Count >= options.WatchesPerStreamMax)
        {
            await answers.RefusedAsync($"mvcc: too many watchers on the WatchStream (limit {options.WatchesPerStreamMax})", current);
            return;
        }

        var id = request.WatchId == 0 ? watches.ChooseId() : request.WatchId;
        var isFromNow = request.StartRevision == 0 || (request.StartRevision == NoCompaction && revisions.CompactedRevision == NoCompaction);
        var first = isFromNow ? current + 1 : request.StartRevision;
        watches.Add(new Watch(id, keys, first, request) { IsBehind = first < _next });
        await answers.CreatedAsync(id, current);
    }

    /// <summary>Tells a batch of new changes to the live watches, and brings each other watch a batch closer to them.</summary>
    private async Task TellAsync()
    {
        var before = _next;
        await TellChangesAsync();
        foreach (var watch in watches.Behind.ToArray())
        {
            // One batch more than the live watches moved: the gap shrinks in each round, however fast keys are written.
            var goal = watch.Next + (_next - before) + options.WatchRevisionsAtOnceMax;
            while (watch.IsBehind && watch.Next < goal)
            {
                await TellHistoryAsync(watch);
            }
        }
    }

    /// <summary>Tells one watch what happened before the place where the others are.</summary>
    private async Task TellHistoryAsync(Watch watch)
    {
        if (revisions.ReadChanges(watch.Keys, watch.Next, options.WatchRevisionsAtOnceMax, watch.WithPrevious) is not { } history)
        {
            await EndCompactedAsync(watch);
            return;
        }

        // What the others are told next is told to this one with them.
        var changes = history.Changes
            .Where(change => change.Record.Revision.Main < _next && watch.Takes(change.Record.IsDeletion))
            .ToList();
        watch.Next = Math.Min(history.Next, _next);
        if (watch.Next == _next)
        {
            watches.MakeLive(watch);
        }

        if (changes.Count > 0)
        {
            await answers.EventsAsync(watch, changes, history.Revision);
        }
    }

    /// <summary>Tells the live watches a batch of what happened since.</summary>
    private async Task TellChangesAsync()
    {
        if (watches.All.Count == watches.Behind.Count)
        {
            _next = revisions.CurrentRevision + 1;
            return;
        }

        if (_next > revisions.CurrentRevision)
        {
            return;
        }

        if (revisions.ReadAllChanges(_next, options.WatchRevisionsAtOnceMax, watches.AnyWantsPrevious) is not { } changes)
        {
            _next = revisions.CompactedRevision; // Read once: another compaction may come while the client is told.
            foreach (var watch in watches.All.Where(watch => watch.Next < _next).ToList())
            {
                await EndCompactedAsync(watch);
            }

            return;
        }

        for (var i = 0; i < changes.Changes.Count; i++)
        {
            var change = changes.Changes[i];
            var revision = change.Record.Revision.Main;
            Sort(change, revision);
            if (i == changes.Changes.Count - 1 || changes.Changes[i + 1].Record.Revision.Main != revision)
            {
                foreach (var watch in _told)
                {
                    await answers.EventsAsync(watch, watch.Changes, revision);
                    watch.Changes.Clear();
                }

                _told.Clear();
            }
        }

        _next = changes.Next;
    }

    /// <summary>Notes a change for all live watches that want it.</summary>
    private void Sort(KeyChange change, long revision) => watches.Find(change.Record.Key, watch =>
    {
        if (watch.IsBehind || watch.Next > revision || !watch.Takes(change.Record.IsDeletion))
        {
            return;
        }

        if (watch.Changes.Count == 0)
        {
            _told.Add(watch);
        }

        watch.Changes.Add(change);
    });

    private async Task EndCompactedAsync(Watch watch)
    {
        watches.TryRemove(watch.Id, out _);
        await answers.CompactedAsync(watch.Id, revisions.CompactedRevision);
    }

    private async Task TellProgressAsync()
    {
        foreach (var watch in watches.All.Where(static watch => watch.WantsProgress && !watch.IsBehind))
        {
            if (!watch.WasTold)
            {
                await answers.ProgressAsync(watch.Id, _next - 1);
            }

            watch.WasTold = false;
        }
    }
}
