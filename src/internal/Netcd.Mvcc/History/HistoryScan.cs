using Netcd.Mvcc.Keys;
using Netcd.Mvcc.Records;
using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.History;

/// <summary>One read of the changes to a key range, starting at a revision that is not compacted.</summary>
internal sealed class HistoryScan(MvccState data, MvccView view, KeyRange keys, long from, int revisionsMax, bool withPrevious)
{
    private const int ChangesScannedMax = 100_000;
    private const int KeysScannedMin = 100;
    private const int KeysScannedMax = 10_000;

    /// <summary>No more revisions are added past this size, because the response is built in memory.</summary>
    private const int BytesMax = 8 << 20;

    public MvccChangeBatch Run() => ReadByKeys() ?? ReadByRevisions();

    /// <summary>
    /// Follows each key's chain back from its newest record, which is fast for rarely changed keys. Returns null if there are too many
    /// keys or changes.
    /// </summary>
    private MvccChangeBatch? ReadByKeys()
    {
        var changes = new List<MvccChange>();
        var (keysLeft, bytes) = (Math.Clamp(view.Current - from, KeysScannedMin, KeysScannedMax), 0L);
        var walk = new KeyCursor(data.Index, keys.Key.Span);
        while (walk.MoveNext() && walk.Current is var record && keys.EndsAfter(record.Key))
        {
            for (var exists = true; exists
                && record.Main >= from; exists = data.Log.TryFind(Volatile.Read(ref record.Previous), out record))
            {
                if (record.Main <= view.Current)
                {
                    bytes += Add(changes, record);
                }

                if (changes.Count > revisionsMax || bytes > BytesMax)
                {
                    return null;
                }
            }

            if (--keysLeft < 0)
            {
                return null;
            }
        }

        changes.Sort(
            static (one, other) => (one.Record.Main, one.Record.Revision.Sub).CompareTo((other.Record.Main, other.Record.Revision.Sub)));
        return BatchUpToCurrent(changes);
    }

    private MvccChangeBatch ReadByRevisions()
    {
        var changes = new List<MvccChange>();
        var (scanned, revisions, bytes, last) = (0, 0, 0L, 0L);
        foreach (var record in new RecordCursor(data.Log.Blocks, from, view.Current))
        {
            if (record.Main != last && (scanned > ChangesScannedMax || revisions == revisionsMax || bytes > BytesMax))
            {
                return BatchUpTo(record.Main, changes);
            }

            scanned++;
            last = record.Main;
            if (keys.Contains(record.Key))
            {
                revisions += changes.Count == 0 || changes[^1].Record.Main != last ? 1 : 0;
                bytes += Add(changes, record);
            }
        }

        return BatchUpToCurrent(changes);
    }

    /// <returns>The number of bytes added.</returns>
    private int Add(List<MvccChange> changes, KeyRecord record)
    {
        changes.Add(new MvccChange(record, withPrevious ? view.Before(record) : null));
        return changes[^1].StoredBytes;
    }

    private MvccChangeBatch BatchUpToCurrent(List<MvccChange> changes) => BatchUpTo(Math.Max(from, view.Current + 1), changes);

    /// <summary>Copies the changes out of their blocks, except for a huge revision, whose readers all share the blocks.</summary>
    private MvccChangeBatch BatchUpTo(long next, List<MvccChange> changes) => new(
        changes.Sum(static change => (long)change.StoredBytes) > 2 * BytesMax
            ? changes
            : changes.ConvertAll(static change => change.Copy()),
        next,
        view.Current);
}
