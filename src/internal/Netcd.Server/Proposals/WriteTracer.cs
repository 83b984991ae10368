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

    /// <summary>Call before a WAL save. Returns the start time, or null if tracing is off.</summary>
    public static DateTimeOffset? BeginSave() => ServerActivitySource.Source.HasListeners() ? DateTimeOffset.UtcNow : null;

    /// <summary>Call after the entries are on disk.</summary>
    public void EndSave(IReadOnlyList<Entry> entries, DateTimeOffset? beganAt)
    {
        if (beganAt is { } began && entries.Count > 0)
        {
            _saves.Enqueue(new SavedBatch(entries[0].Index, entries[^1].Index, began, DateTimeOffset.UtcNow));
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
            span?.SetEndTime(saved.EndedAt.UtcDateTime);
        }

        return ServerActivitySource.Source.StartActivity("apply", ActivityKind.Internal, write.Context);
    }

    /// <summary>One WAL write with one fsync.</summary>
    private sealed record SavedBatch(ulong FirstIndex, ulong LastIndex, DateTimeOffset BeganAt, DateTimeOffset EndedAt);
}
