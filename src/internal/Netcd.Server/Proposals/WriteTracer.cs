using System.Diagnostics;
using Netcd.Raft.Log;
using Netcd.Server.Logging;

namespace Netcd.Server.Proposals;

/// <summary>Creates the WAL save and apply spans of each traced write. Driver thread only.</summary>
/// <remarks>
/// One save contains many writes, which are not decoded at that point, so the save span is emitted when the write is applied.
/// </remarks>
internal sealed class WriteTracer(PendingProposals pending)
{
    private readonly Queue<SavedBatch> _saves = [];

    /// <summary>Call it when a write is queued for the WAL.</summary>
    public void OnQueued(LogWrite write)
    {
        if (write.Entries.Count > 0 && ServerActivitySource.Source.HasListeners())
        {
            _saves.Enqueue(new SavedBatch(write.Number, write.Entries[0].Index, write.Entries[^1].Index, DateTimeOffset.UtcNow));
        }
    }

    /// <summary>Call it when a write and all before it are synced.</summary>
    public void OnSynced(LogWrite write)
    {
        foreach (var save in _saves)
        {
            if (save.Number <= write.Number)
            {
                save.EndedAt ??= DateTimeOffset.UtcNow;
            }
        }
    }

    /// <summary>Starts the span for applying a command; dispose it to end the span. Returns null if the write is not traced.</summary>
    public Activity? StartApply(ulong index, ulong requestId) => _saves.Count == 0 ? null : StartApplyCore(index, requestId);

    /// <remarks>A separate method, so that the untraced path does not allocate the lambda's closure.</remarks>
    private Activity? StartApplyCore(ulong index, ulong requestId)
    {
        while (_saves.TryPeek(out var oldest) && oldest.LastIndex < index)
        {
            _saves.Dequeue();
        }

        if (pending.SpanOf(requestId) is not { } write)
        {
            return null;
        }

        // A leader may have overwritten entries that were saved earlier, so use the last save.
        if (_saves.LastOrDefault(save => save.FirstIndex <= index && save.LastIndex >= index) is { } saved)
        {
            using var span = ServerActivitySource.Source.StartActivity(
                "save in the log", ActivityKind.Internal, write.Context, startTime: saved.BeganAt);
            span?.SetTag("netcd.log.entries", saved.LastIndex - saved.FirstIndex + 1);
            span?.SetEndTime((saved.EndedAt ?? DateTimeOffset.UtcNow).UtcDateTime); // A quorum may have synced it before this member.
        }

        return ServerActivitySource.Source.StartActivity("apply", ActivityKind.Internal, write.Context);
    }

    /// <summary>One write of Raft, from the queue to the end of its sync.</summary>
    private sealed record SavedBatch(long Number, ulong FirstIndex, ulong LastIndex, DateTimeOffset BeganAt)
    {
        public DateTimeOffset? EndedAt { get; set; }
    }
}
