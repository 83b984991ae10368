using System.Diagnostics.CodeAnalysis;
using Netcd.Mvcc;
using Netcd.Mvcc.History;

namespace Netcd.Api.V3.Watching;

/// <summary>
/// Reads history for the watches of all streams, one batch at a time. Thousands of watches reconnect together after a member fails, and
/// must not starve other requests and peer traffic of pool threads. Thread-safe.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A SemaphoreSlim needs no disposal unless its wait handle is used.")]
internal sealed class WatchHistoryReader(MvccReader revisions, V3Options options)
{
    private readonly SemaphoreSlim _gate = new(initialCount: 1);

    /// <summary>Reads the next batch of changes for a watch. Returns null if they were compacted.</summary>
    public async Task<MvccChangeBatch?> ReadAsync(V3Watch watch, CancellationToken cancellationToken)
    {
        await _gate.WaitAsync(cancellationToken);
        try
        {
            await Task.Yield(); // Let the work that is already queued on the thread pool run first.
            return revisions.ReadChanges(watch.Keys, watch.NextRevision, options.WatchBatchRevisionsMax, watch.WithPrevious);
        }
        finally
        {
            _gate.Release();
        }
    }
}
