using Netcd.Mvcc;
using Netcd.Mvcc.History;
using Netcd.Mvcc.Requests;
using Netcd.Mvcc.Values;

namespace Netcd.Api.V3.Watching;

/// <summary>Keeps the latest large reads of the history for a few seconds, for the watches that resume together. Thread-safe.</summary>
internal sealed class HistoryCache(MvccReader store, TimeProvider time)
{
    private const int BatchesMax = 256;

    /// <summary>The newest batch is kept even if it is larger: its readers would otherwise each hold a copy.</summary>
    private const long BytesMax = 8 << 20;

    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly Queue<Entry> _entries = [];
    private long _bytes;
    private ITimer? _expiry;

    /// <summary>Returns a batch that covers the watch's next revision, or null. The caller holds the store's values.</summary>
    public MvccChangeBatch? Find(V3Watch watch)
    {
        lock (_gate)
        {
            foreach (var entry in _entries)
            {
                // A compaction or a new file may remove values that the batch refers to, and that the caller's hold does not cover.
                if (entry.Covers(watch) && entry.Compacted == store.CompactedRevision && !entry.Values.IsAwaited)
                {
                    return entry.Batch with { Revision = store.CurrentRevision };
                }
            }

            return null;
        }
    }

    /// <param name="watch">The watch for which the batch was read.</param>
    /// <param name="batch">The batch.</param>
    /// <param name="compacted">The compacted revision before the read.</param>
    /// <param name="values">The pin during the read. The caller disposes of it.</param>
    public void Add(V3Watch watch, MvccChangeBatch batch, long compacted, ValuePin values)
    {
        var bytes = batch.Changes.Sum(static change => change.MemoryBytes);
        lock (_gate)
        {
            for (_bytes += bytes; (_entries.Count == BatchesMax || _bytes > BytesMax) && _entries.TryDequeue(out var oldest);)
            {
                _bytes -= oldest.Bytes;
            }

            _entries.Enqueue(new Entry(watch.Keys, watch.WithPrevious, watch.NextRevision, batch, bytes, compacted, values));
            _expiry ??= time.CreateTimer(_ => Clear(), state: null, Lifetime, Timeout.InfiniteTimeSpan);
        }
    }

    private void Clear()
    {
        lock (_gate)
        {
            _entries.Clear();
            _bytes = 0;
            _expiry?.Dispose();
            _expiry = null;
        }
    }

    private sealed record Entry(
        KeyRange Keys, bool WithPrevious, long From, MvccChangeBatch Batch, long Bytes, long Compacted, ValuePin Values)
    {
        public bool Covers(V3Watch watch) =>
            From <= watch.NextRevision && watch.NextRevision < Batch.Next && watch.WithPrevious == WithPrevious
            && watch.Keys.Key.Span.SequenceEqual(Keys.Key.Span) && watch.Keys.End.Span.SequenceEqual(Keys.End.Span);
    }
}
