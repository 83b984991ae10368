using Netcd.Mvcc.Keys;
using Netcd.Mvcc.Records;
using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.History;

/// <summary>One read of the changes to a key range, starting at a revision that is not compacted.</summary>
internal sealed class HistoryScan(MvccState data, MvccView view, KeyRange keys, long from, int revisionsMax, bool withPrevious)
{
    private const int ChangesScannedMax = 100_000;
    private const int KeysScannedMin = 3 * KeyLeaf.Capacity; // Keys are counted by whole leaves.

    /// <summary>A range with up to this many keys and changes never needs a scan of the others' changes.</summary>
    private const int RecordsByKeysMax = 10_000;

    /// <summary>No more revisions are added past this size, so that the other watches of the stream get their turn.</summary>
    private const int BytesMax = 8 << 20;

    private readonly List<MvccChange> _changes = [];
    private int _revisions;
    private long _bytes;

    private bool IsFull => _revisions == revisionsMax || _bytes > BytesMax;

    public MvccChangeBatch Run() =>
        BatchUpTo(ReadByKeys(RecordsByKeysMax, RecordsByKeysMax) ?? ReadByRevisions(givesUpAfter: int.MaxValue) ?? from);

    /// <summary>Returns null if the batch needs a look at more records than this.</summary>
    public MvccChangeBatch? TryRun(int recordsMax)
    {
        var keysMax = Math.Min(Math.Max(view.Current - from, KeysScannedMin), recordsMax);
        return (ReadByKeys(keysMax, recordsMax) ?? ReadByRevisions(recordsMax)) is { } next ? BatchUpTo(next) : null;
    }

    /// <summary>Follows each key's chain back from its newest record, which is fast for rarely changed keys.</summary>
    /// <returns>The revision to resume from, or null if there are too many keys or changes.</returns>
    private long? ReadByKeys(long keysMax, int changesMax)
    {
        if (!keys.IsOneKey && data.Index.CountAtMost(keys) > keysMax)
        {
            return null;
        }

        var records = new List<KeyRecord>();
        var walk = new KeyCursor(data.Index, keys.Key.Span);
        while (walk.MoveNext() && walk.Current is var record && keys.EndsAfter(record.Key))
        {
            for (var exists = true; exists
                && record.Main >= from; exists = data.Log.TryFind(Volatile.Read(ref record.Previous), out record))
            {
                if (records.Count == changesMax)
                {
                    return null;
                }

                if (record.Main <= view.Current)
                {
                    records.Add(record);
                }
            }
        }

        records.Sort(static (one, other) => (one.Main, one.Revision.Sub).CompareTo((other.Main, other.Revision.Sub)));
        foreach (var record in records)
        {
            if (IsFull && record.Main != _changes[^1].Record.Main)
            {
                return record.Main;
            }

            Add(record);
        }

        return Math.Max(from, view.Current + 1);
    }

    /// <returns>The revision to resume from, or null if it gave up.</returns>
    private long? ReadByRevisions(int givesUpAfter)
    {
        var (scanned, last) = (0, 0L);
        foreach (var record in new RecordCursor(data.Log.Blocks, from, view.Current))
        {
            if (record.Main != last && (scanned > ChangesScannedMax || IsFull))
            {
                return record.Main;
            }

            if (scanned++ == givesUpAfter)
            {
                return null;
            }

            last = record.Main;
            if (keys.Contains(record.Key))
            {
                Add(record);
            }
        }

        return Math.Max(from, view.Current + 1);
    }

    private void Add(KeyRecord record)
    {
        if (_changes.Count == 0 || _changes[^1].Record.Main != record.Main)
        {
            _revisions++;
        }

        _changes.Add(new MvccChange(record, withPrevious ? view.Before(record) : null));
        _bytes += _changes[^1].StoredBytes;
    }

    private MvccChangeBatch BatchUpTo(long next)
    {
        MvccChange.Detach(_changes, withValues: false); // Each reader would have its own copies.
        return new MvccChangeBatch(_changes, next, view.Current);
    }
}
