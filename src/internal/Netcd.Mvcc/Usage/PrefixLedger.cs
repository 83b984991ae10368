using Netcd.Mvcc.Records;

namespace Netcd.Mvcc.Usage;

/// <summary>
/// Keeps the usage of chosen prefixes. The driver adds each write, and another thread counts what the writes do not show.
/// </summary>
/// <remarks>A compaction or a restore begins a new epoch, in which each prefix must be counted again.</remarks>
public sealed class PrefixLedger
{
    private readonly MvccReader _store;
    private PrefixTable? _table;
    private long _epoch;
    private long _restoredEpoch;

    internal PrefixLedger(MvccReader store) => _store = store;

    /// <summary>Whether <see cref="PrepareCount"/> may have work. Driver thread only.</summary>
    public bool IsCountDue { get; private set; }

    /// <summary>Replaces the prefixes; null for none. A counter that a table has dropped must not return. Driver thread only.</summary>
    public void Track(PrefixTable? table)
    {
        _table = table;
        IsCountDue = table is not null;
    }

    /// <summary>Returns a function that counts the prefixes that are not current. Driver thread only, between requests.</summary>
    /// <remarks>Call these functions on another thread, one after the other.</remarks>
    public Action PrepareCount()
    {
        IsCountDue = false;
        var view = MvccView.Of(_store.Data);
        var epoch = _epoch;
        var due = (_table?.Counters ?? []).Where(counter => !IsCurrent(counter)).Select(static due => (due, due.Written)).ToArray();
        return () =>
        {
            foreach (var (counter, written) in due)
            {
                var counted = default(KeyUsage);
                UsageWalk.Run(view, counter.Prefix, (_, usage) => counted = counted.Add(usage));
                counter.LastCount = new(counted.Subtract(written), epoch);
            }
        };
    }

    /// <summary>Returns the usage of a prefix, or null if it is not counted yet. It may include compacted history. Any thread.</summary>
    public KeyUsage? Read(PrefixCounter counter) =>
        counter.LastCount is { } count && count.Epoch >= Volatile.Read(ref _restoredEpoch) ? count.Offset.Add(counter.Written) : null;

    /// <summary>Whether <see cref="Read"/> is exact. Any thread.</summary>
    public bool IsCurrent(PrefixCounter counter) => counter.LastCount?.Epoch == Volatile.Read(ref _epoch);

    /// <summary>Adds a record that was just written.</summary>
    internal void Add(KeyRecord record)
    {
        if (_table is not { } table || table.Find(record.Key) is not (>= 0 and var longest))
        {
            return;
        }

        var bytes = record.FileBytes;
        var change = record.IsTombstone ? new KeyUsage(Keys: 0, bytes, HistoryBytes: bytes) : new KeyUsage(Keys: 1, bytes, HistoryBytes: 0);
        if (_store.Data.Log.TryFind(record.Previous, out var previous) && !previous.IsTombstone)
        {
            change = change.Add(new(Keys: -1, Bytes: 0, HistoryBytes: previous.FileBytes));
        }

        for (var position = longest; position != PrefixTable.None; position = table.ParentOf(position))
        {
            table.CounterAt(position).Add(change);
        }
    }

    internal void OnCompacted()
    {
        Volatile.Write(ref _epoch, _epoch + 1);
        IsCountDue = _table is not null;
    }

    internal void OnRestored()
    {
        OnCompacted();
        Volatile.Write(ref _restoredEpoch, _epoch);
    }
}
