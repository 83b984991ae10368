using System.Threading.Channels;
using Netcd.Api.V3.Messages;
using Netcd.Mvcc;
using Netcd.Mvcc.History;
using Netcd.Mvcc.Requests;
using Netcd.Mvcc.Watching;

namespace Netcd.Api.V3.Watching;

/// <summary>All watches of one client's stream. One task serves them, so answers come in their order.</summary>
/// <remarks>
/// Live watches share a queue of the revisions that concern them. A watch that begins in the past, or whose queue was full, is behind: it
/// reads its own history until it has reached the others, and only a compaction can take that away.
/// </remarks>
internal sealed class WatchStream(
    WatchSet watches, RevisionReader revisions, WatchHistory past, WatchAnswers answers, V3Options options, TimeProvider time)
{
    private const int RequestsAtOnceMax = 128; // A client that never stops asking must still hear of changes.
    private const long NoCompaction = -1; // As a beginning it means: from now on, in etcd.

    private static readonly ReadOnlyMemory<byte> FirstKey = new byte[] { 0 }; // As an end it means: none.

    private readonly List<Watch> _told = []; // The watches that want something of the revision at hand.
    private readonly Queue<Watch> _pass = []; // The watches that have not had their turn at the history yet.
    private long _readsOfEach;
    private long _queuedInPass;
    private long _next = revisions.CurrentRevision + 1; // The first revision that live watches have not been told of.
    private bool _owesProgress;

    /// <summary>Serves the stream until the client is gone.</summary>
    /// <exception cref="OperationCanceledException">The client is gone.</exception>
    public async Task RunAsync(ChannelReader<WatchRequest> requests, CancellationToken cancellationToken)
    {
        var asked = requests.WaitToReadAsync(cancellationToken).AsTask();
        var interval = Task.Delay(options.ProgressInterval, time, cancellationToken); // One timer for all waits: it may stay until it is due.
        while (true)
        {
            var changed = watches.Changed; // Before the changes are taken, or one could be missed.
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
            var batch = watches.TakeChanges();
            await TellChangesAsync(batch);

            // With a miss in each pass there would be no moment at which all watches are up to date, as a progress needs them.
            await CatchUpAsync(inOneRound: _owesProgress && batch.FirstMissed is not null, cancellationToken);

            // Progress and the flush belong to each round: beside a steady writer there may never be a round without changes.
            if (_owesProgress && watches.Behind.Count == 0)
            {
                _owesProgress = false;
                if (watches.All.All(IsUpToDate))
                {
                    await answers.ProgressOfAllAsync(_next - 1);
                }
            }

            if (interval.IsCompleted)
            {
                interval = Task.Delay(options.ProgressInterval, time, cancellationToken);
                await TellProgressAsync();
            }

            answers.Flush();
            if (watches.Behind.Count == 0)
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
                _owesProgress = true; // Clients take the answer as: nothing up to its revision is still to come.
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
        var watch = new Watch(id, keys, request);
        watches.Add(watch);
        current = revisions.CurrentRevision; // Anew: only later revisions are sure to be queued.
        watch.Next = isFromNow ? current + 1 : request.StartRevision;
        if (watch.Next <= current)
        {
            watches.MakeBehind(watch);
        }

        await answers.CreatedAsync(id, current);
    }

    /// <summary>Brings some of the watches that are behind closer to the others. A pass through all of them may take many rounds.</summary>
    private async Task CatchUpAsync(bool inOneRound, CancellationToken cancellationToken)
    {
        if (_pass.Count == 0 || inOneRound)
        {
            // More history than was queued: the gap shrinks in each pass, as long as the client keeps up with the writers.
            (_readsOfEach, _queuedInPass) = (1 + (_queuedInPass / options.WatchRevisionsAtOnceMax), 0);
            _pass.Clear();
            foreach (var behind in watches.Behind)
            {
                _pass.Enqueue(behind);
            }
        }

        for (var left = inOneRound ? _pass.Count : options.WatchesCaughtUpAtOnceMax; left > 0 && _pass.TryDequeue(out var watch); left--)
        {
            for (var i = 0; i < _readsOfEach && watch.IsBehind; i++)
            {
                await TellHistoryAsync(watch, cancellationToken);
            }
        }
    }

    /// <summary>Tells one watch what happened before the place where the others are.</summary>
    private async Task TellHistoryAsync(Watch watch, CancellationToken cancellationToken)
    {
        answers.Flush(); // The watches of other streams may come first.
        if (await past.ReadAsync(watch, cancellationToken) is not { } history)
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

    /// <summary>Tells the live watches what is queued.</summary>
    private async Task TellChangesAsync(FeedBatch batch)
    {
        foreach (var changes in batch.Revisions)
        {
            var revision = changes[0].Record.Revision.Main;
            foreach (var change in changes)
            {
                foreach (var ofRange in watches.Find(change.Record.Key))
                {
                    Sort(change, revision, ofRange);
                }
            }

            foreach (var watch in _told)
            {
                await answers.EventsAsync(watch, watch.Changes, revision);
                watch.Changes.Clear();
            }

            _told.Clear();
        }

        _next = batch.Next;
        _queuedInPass += batch.Revisions.Count;
        if (batch.FirstMissed is { } missed && missed < _next)
        {
            foreach (var watch in watches.All.Where(watch => !watch.IsBehind && watch.Next < _next))
            {
                watch.Next = Math.Max(watch.Next, missed);
                watches.MakeBehind(watch);
            }
        }
    }

    /// <summary>Notes a change for all live watches that want it.</summary>
    private void Sort(KeyChange change, long revision, HashSet<Watch> ofRange)
    {
        foreach (var watch in ofRange)
        {
            if (watch.IsBehind || watch.Next > revision || !watch.Takes(change.Record.IsDeletion))
            {
                continue;
            }

            if (watch.Changes.Count == 0)
            {
                _told.Add(watch);
            }

            watch.Changes.Add(change);
        }
    }

    private async Task EndCompactedAsync(Watch watch)
    {
        watches.TryRemove(watch.Id, out _);
        await answers.CompactedAsync(watch.Id, revisions.CompactedRevision);
    }

    /// <summary>Clients go on from the revision of a progress: one before the start of a watch would have them see events twice.</summary>
    private bool IsUpToDate(Watch watch) => !watch.IsBehind && watch.Next <= _next;

    private async Task TellProgressAsync()
    {
        foreach (var watch in watches.All.Where(watch => watch.WantsProgress && IsUpToDate(watch)))
        {
            if (!watch.WasTold)
            {
                await answers.ProgressAsync(watch.Id, _next - 1);
            }

            watch.WasTold = false;
        }
    }
}
