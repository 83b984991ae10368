using Netcd.Mvcc.Keys;
using Netcd.Mvcc.Records;
using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.History;

/// <summary>One reading of the changes of some keys, from a revision on that was not compacted.</summary>
internal sealed class HistoryRead(RevisionData data, RevisionView view, KeyRange keys, long from, int revisionsMax, bool withPrevious)
{
    private const int ChangesSeenMax = 100_000;
    private const int KeysSeenMin = 100;
    private const int KeysSeenMax = 10_000;

    /// <summary>No further revision is added to so many bytes: an answer is made in memory.</summary>
    private const int BytesMax = 8 << 20;

    public KeyChanges Run() => ReadByKeys() ?? ReadByRevisions();

    /// <summary>Goes back from the newest change of each key, which is short for quiet keys. Null if there are many keys or changes.</summary>
    private KeyChanges? ReadByKeys()
    {
        var changes = new List<KeyChange>();
        var (keysLeft, bytes) = (Math.Clamp(view.Current - from, KeysSeenMin, KeysSeenMax), 0L);
        var walk = new KeyWalk(data.Index, keys.Key.Span);
        while (walk.MoveNext() && walk.Current is var record && keys.EndsAfter(record.Key))
        {
            for (var isThere = true; isThere && record.Main >= from; isThere = data.Log.TryFind(Volatile.Read(ref record.Previous), out record))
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

        changes.Sort(static (one, other) => (one.Record.Main, one.Record.Revision.Sub).CompareTo((other.Record.Main, other.Record.Revision.Sub)));
        return UpToNow(changes);
    }

    private KeyChanges ReadByRevisions()
    {
        var changes = new List<KeyChange>();
        var (seen, revisions, bytes, last) = (0, 0, 0L, 0L);
        foreach (var record in new RecordWalk(data.Log.Blocks, from, view.Current))
        {
            if (record.Main != last && (seen > ChangesSeenMax || revisions == revisionsMax || bytes > BytesMax))
            {
                return UpTo(record.Main, changes);
            }

            seen++;
            last = record.Main;
            if (keys.Contains(record.Key))
            {
                revisions += changes.Count == 0 || changes[^1].Record.Main != last ? 1 : 0;
                bytes += Add(changes, record);
            }
        }

        return UpToNow(changes);
    }

    /// <returns>The bytes that were added.</returns>
    private int Add(List<KeyChange> changes, KeyRecord record)
    {
        changes.Add(new KeyChange(record, withPrevious ? view.Before(record) : null));
        return changes[^1].StoredBytes;
    }

    private KeyChanges UpToNow(List<KeyChange> changes) => UpTo(Math.Max(from, view.Current + 1), changes);

    /// <summary>A huge revision is not copied: all its readers share the blocks.</summary>
    private KeyChanges UpTo(long next, List<KeyChange> changes) => new(
        changes.Sum(static change => (long)change.StoredBytes) > 2 * BytesMax ? changes : changes.ConvertAll(static change => change.Copy()),
        next,
        view.Current);
}
