using System.Diagnostics;
using Netcd.Raft.Log;
using Netcd.Server.Logging;
using Netcd.Server.Time;

namespace Netcd.Server.Proposals;

/// <summary>Follows writes through the driver, for their phases and their spans (decision 80). Driver thread only.</summary>
/// <remarks>One save has many writes, which are not decoded then. So each write looks up its save when it is applied.</remarks>
internal sealed class WriteTracer(PendingProposals pending, WaitClock clock, SlowRequestLog slow)
{
    // Only what is not applied yet, oldest first.
    private readonly Queue<SavedBatch> _unsynced = [];
    private readonly Queue<SavedBatch> _synced = [];
    private readonly Queue<(ulong Index, long At)> _commits = [];
    private ulong _lastIndex;
    private ulong _commitIndex;
    private bool _hasClient; // Whether a timed request has waited for the entry that was just applied.

    public WaitClock Clock => clock;

    /// <summary>Call it when Raft gets these proposals.</summary>
    public void OnProposing(List<Proposal> proposals)
    {
        var now = proposals.Count == 0 ? 0 : clock.Now;
        foreach (var proposal in proposals)
        {
            pending.RequestOf(proposal.RequestId)?.LeaveInbox(now);
        }
    }

    /// <summary>Call it when a write is queued for the WAL.</summary>
    public void OnQueued(LogWrite write)
    {
        var now = clock.Now;
        if (write.HardState.Commit > _commitIndex)
        {
            _commitIndex = write.HardState.Commit;
            _commits.Enqueue((_commitIndex, now));
        }

        if (write.Entries.Count == 0)
        {
            return;
        }

        if (write.Entries[0].Index <= _lastIndex) // A new leader overwrites entries.
        {
            _unsynced.Clear();
            _synced.Clear();
        }

        _lastIndex = write.Entries[^1].Index;
        _unsynced.Enqueue(new SavedBatch(write.Number, write.Entries[0].Index, _lastIndex, now, SpanTime()));
        PublishUnsynced();
    }

    /// <summary>Call it when a write and all before it are synced.</summary>
    public void OnSynced(LogWrite write)
    {
        while (_unsynced.TryPeek(out var oldest) && oldest.Number <= write.Number)
        {
            _synced.Enqueue(_unsynced.Dequeue() with { SyncedAt = clock.Now, SpanEnd = SpanTime() });
        }

        PublishUnsynced();
    }

    /// <summary>Call it before a command is applied, and dispose of the result before its waiter is completed.</summary>
    public ApplyStep StartApply(ulong index, ulong requestId)
    {
        var request = pending.RequestOf(requestId);
        var parent = ServerActivitySource.Source.HasListeners() ? pending.SpanOf(requestId) : null;
        if (request is null && parent is null)
        {
            return default;
        }

        var save = FindSave(index);
        request?.EndWait(MeasureDisk(save));
        request?.Enter(RequestPhase.Apply);
        return new ApplyStep(this, request, parent is null ? null : StartSpans(parent, save));
    }

    /// <summary>Call it after each entry.</summary>
    public void OnApplied(Entry entry, TimeSpan took)
    {
        DropThrough(_synced, entry.Index);
        DropThrough(_unsynced, entry.Index);
        while (_commits.TryPeek(out var oldest) && oldest.Index <= entry.Index)
        {
            _commits.Dequeue();
        }

        PublishUnsynced();
        if (!_hasClient)
        {
            slow.OnApplied(entry, took);
        }

        _hasClient = false;
    }

    private static void DropThrough(Queue<SavedBatch> saves, ulong index)
    {
        while (saves.TryPeek(out var oldest) && oldest.LastIndex <= index)
        {
            saves.Dequeue();
        }
    }

    private static DateTimeOffset SpanTime() => ServerActivitySource.Source.HasListeners() ? DateTimeOffset.UtcNow : default;

    private static Activity? StartSpans(Activity parent, SavedBatch? save)
    {
        if (save is { } saved)
        {
            using var span = ServerActivitySource.Source.StartActivity(
                "save in the log", ActivityKind.Internal, parent.Context, startTime: saved.SpanStart);
            span?.SetTag("netcd.log.entries", saved.LastIndex - saved.FirstIndex + 1);
            span?.SetEndTime((saved.SyncedAt is null ? SpanTime() : saved.SpanEnd).UtcDateTime); // A quorum may have synced it first.
        }

        return ServerActivitySource.Source.StartActivity("apply", ActivityKind.Internal, parent.Context);
    }

    private SavedBatch? FindSave(ulong index) =>
        (_synced.TryPeek(out var save) || _unsynced.TryPeek(out save)) && save.FirstIndex <= index && index <= save.LastIndex ? save : null;

    /// <summary>An entry waits for the disk until it is synced or committed, and again until its commit index is written.</summary>
    private long MeasureDisk(SavedBatch? save)
    {
        var now = clock.Now;
        var committedAt = _commits.TryPeek(out var commit) ? commit.At : now;
        return now - committedAt + (save is { } saved ? Math.Min(saved.SyncedAt ?? now, committedAt) - saved.QueuedAt : 0);
    }

    private void PublishUnsynced() => clock.SetUnsyncedSince(_unsynced.TryPeek(out var oldest) ? oldest.QueuedAt : null);

    /// <summary>The applying of one command. The default traces nothing.</summary>
    internal readonly struct ApplyStep(WriteTracer tracer, TimedRequest? request, Activity? span) : IDisposable
    {
        public void Dispose()
        {
            span?.Dispose();
            if (request is { IsRunning: true })
            {
                request.Enter(RequestPhase.Queue);
                tracer._hasClient = true;
            }
        }
    }

    /// <summary>One write of Raft, from the queue to the end of its sync. Spans need the time of day.</summary>
    private readonly record struct SavedBatch(long Number, ulong FirstIndex, ulong LastIndex, long QueuedAt, DateTimeOffset SpanStart)
    {
        public long? SyncedAt { get; init; }

        public DateTimeOffset SpanEnd { get; init; }
    }
}
