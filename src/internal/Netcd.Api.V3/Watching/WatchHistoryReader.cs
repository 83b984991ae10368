using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Netcd.Mvcc;
using Netcd.Mvcc.History;

namespace Netcd.Api.V3.Watching;

/// <summary>
/// Reads history for the watches of all streams. Thousands of watches reconnect together after a member fails, and must not starve
/// other requests and peer traffic of pool threads. So one short and one long read run at a time, and a long one serves all watches of
/// its range. Thread-safe.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A SemaphoreSlim needs no disposal unless its wait handle is used.")]
internal sealed class WatchHistoryReader(MvccReader revisions, V3Options options, TimeProvider time)
{
    /// <summary>A short read with so many changes is shared too, since each slow reader would hold its own list.</summary>
    private const int SharedChangesMin = 64;

    private readonly SemaphoreSlim _shortReads = new(initialCount: 1);
    private readonly SemaphoreSlim _longReads = new(initialCount: 1);
    private readonly ConcurrentDictionary<int, Task> _queuedReads = [];
    private readonly HistoryCache _cache = new(revisions, time);

    /// <summary>The number of long reads so far.</summary>
    public long LongReads { get; private set; }

    /// <summary>Reads the next batch of changes for a watch. The caller holds the store's values.</summary>
    /// <returns>A batch that may begin before the watch's next revision; null if that was compacted.</returns>
    public async Task<MvccChangeBatch?> ReadAsync(V3Watch watch, CancellationToken cancellationToken)
    {
        await _shortReads.WaitAsync(cancellationToken);
        try
        {
            await Task.Yield(); // Let the work that is already queued on the thread pool run first.
            if (_cache.Find(watch) is { } shared)
            {
                return shared;
            }

            var (revisionsMax, recordsMax) = (options.WatchBatchRevisionsMax, options.WatchShortReadRecordsMax);
            var compacted = revisions.CompactedRevision;
            using var values = revisions.PinValues();
            if (revisions.TryReadChanges(watch.Keys, watch.NextRevision, revisionsMax, watch.WithPrevious, recordsMax, out var batch))
            {
                if (batch is { Changes.Count: >= SharedChangesMin })
                {
                    _cache.Add(watch, batch, compacted, values);
                }

                return batch;
            }
        }
        finally
        {
            _shortReads.Release();
        }

        // One watch of each range queues, and the others wait for it. In the queue, reads of other ranges would evict its batch.
        var (range, done) = (HashRange(watch), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        while (_queuedReads.GetOrAdd(range, done.Task) is var queued && queued != done.Task)
        {
            await queued.WaitAsync(cancellationToken);
            if (_cache.Find(watch) is { } shared)
            {
                return shared;
            }
        }

        try
        {
            return await QueueLongReadAsync(watch, cancellationToken);
        }
        finally
        {
            _queuedReads.TryRemove(range, out _);
            done.SetResult();
        }
    }

    /// <summary>A collision only makes a watch wait for a read that does not cover it.</summary>
    private static int HashRange(V3Watch watch)
    {
        var hash = default(HashCode);
        hash.AddBytes(watch.Keys.Key.Span);
        hash.AddBytes(watch.Keys.End.Span);
        hash.Add(watch.WithPrevious);
        return hash.ToHashCode();
    }

    private async Task<MvccChangeBatch?> QueueLongReadAsync(V3Watch watch, CancellationToken cancellationToken)
    {
        await _longReads.WaitAsync(cancellationToken);
        try
        {
            await Task.Yield();
            cancellationToken.ThrowIfCancellationRequested();
            return _cache.Find(watch) ?? ReadLong(watch);
        }
        finally
        {
            _longReads.Release();
        }
    }

    private MvccChangeBatch? ReadLong(V3Watch watch)
    {
        LongReads++;
        var compacted = revisions.CompactedRevision;
        using var values = revisions.PinValues();
        var batch = revisions.ReadChanges(watch.Keys, watch.NextRevision, options.WatchBatchRevisionsMax, watch.WithPrevious);
        if (batch is not null)
        {
            _cache.Add(watch, batch, compacted, values);
        }

        return batch;
    }
}
