using System.Diagnostics.CodeAnalysis;
using Netcd.Mvcc;
using Netcd.Mvcc.History;

namespace Netcd.Api.V3.Watching;

/// <summary>
/// Reads history for the watches of all streams, one piece at a time. Thousands of them come back together after a member failed, and
/// must leave the pool's threads to other requests and to the other members. Thread-safe.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore whose wait handle is never asked for holds nothing.")]
internal sealed class WatchHistory(RevisionReader revisions, V3Options options)
{
    private readonly SemaphoreSlim _turn = new(initialCount: 1);

    /// <summary>The next changes of a watch; null if they were compacted.</summary>
    public async Task<KeyChanges?> ReadAsync(Watch watch, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            await Task.Yield(); // Behind all that waits for a thread.
            return revisions.ReadChanges(watch.Keys, watch.Next, options.WatchRevisionsAtOnceMax, watch.WithPrevious);
        }
        finally
        {
            _turn.Release();
        }
    }
}
