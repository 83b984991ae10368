using Netcd.Mvcc.History;
using Netcd.Mvcc.Records;
using Netcd.Mvcc.Values;

namespace Netcd.Mvcc.Watching;

/// <summary>Publishes each new revision to the feeds subscribed to any of its keys. Other feeds add no cost to a write.</summary>
internal sealed class ChangePublisher
{
    /// <summary>For a revision with more changes, only the lowest and highest key are looked up.</summary>
    private const int ChangesMax = 1000;

    /// <summary>After so many bytes of changes, it asks again whether there is memory for copies of their values.</summary>
    private const long StepBytes = 1 << 20;

    private readonly List<KeyRecord> _written = [];
    private readonly HashSet<RangeItems<ChangeFeed>> _ranges = [];
    private readonly HashSet<ChangeFeed> _affected = [];
    private KeyRecord _lowest;
    private KeyRecord _highest;
    private int _count;
    private long _stepBytes;
    private bool _copiesValues = true;
    private QueuedRevision? _prepared;

    /// <summary>
    /// Guards all feeds. Also held while the current revision advances, so a feed is always complete up to that revision.
    /// </summary>
    public Lock Gate { get; } = new();

    public HashSet<ChangeFeed> All { get; } = [];

    public IntervalTree<ChangeFeed> ByKeys { get; } = new();

    private bool HasTooManyChanges => _count > ChangesMax;

    /// <summary>Records a change of the next revision. Driver thread only.</summary>
    public void AddChange(KeyRecord change)
    {
        if (_count++ == 0)
        {
            (_lowest, _highest) = (change, change);
        }
        else if (change.Key.SequenceCompareTo(_highest.Key) > 0)
        {
            _highest = change;
        }
        else if (change.Key.SequenceCompareTo(_lowest.Key) < 0)
        {
            _lowest = change;
        }

        if (!HasTooManyChanges)
        {
            _written.Add(change);
        }
    }

    /// <summary>Lists a large revision that is watched, before the lock is taken to publish it. Driver thread only.</summary>
    public void Prepare(MvccView view, WorkMeter work)
    {
        if (!HasTooManyChanges)
        {
            return;
        }

        bool isWatched;
        lock (Gate)
        {
            isWatched = FindAffectedFeeds();
            ClearFound();
        }

        _prepared = isWatched ? ListChanges(view, work) : null;
    }

    /// <summary>Publishes the recorded changes, which form the view's current revision. Driver thread only, with the lock held.</summary>
    public void Publish(MvccView view)
    {
        if (!ByKeys.IsEmpty && FindAffectedFeeds())
        {
            var revision = _prepared ?? ListChanges(view, work: null);
            if ((_stepBytes += revision.Bytes) >= StepBytes)
            {
                // Streams that stall in different revisions would each keep a copy. Without one, they read from the store.
                (_stepBytes, _copiesValues) = (0, _affected.First().MayGrow());
            }

            foreach (var range in _ranges)
            {
                range.ChangedAt = revision.Changes[0].Record.Main;
            }

            var isMissed = false;
            foreach (var feed in _affected)
            {
                isMissed |= !feed.TryEnqueue(revision);
            }

            if (isMissed)
            {
                RecordMissedRanges(revision.Changes[0].Record.Main);
            }

            ClearFound();
        }

        _written.Clear();
        _count = 0;
        (_lowest, _highest, _prepared) = (default, default, null); // They would keep their blocks alive.
    }

    /// <summary>Wakes all feeds, although they have no changes. The caller holds the lock.</summary>
    public void WakeAll()
    {
        foreach (var feed in All)
        {
            feed.Wake();
        }
    }

    /// <summary>Makes all feeds read from the history, starting at this revision. The caller holds the lock.</summary>
    public void MarkMissedFrom(long revision)
    {
        foreach (var feed in All)
        {
            feed.MarkMissedFrom(revision);
        }
    }

    /// <summary>Drops the changes that wait for clients who are so far behind. Their watches go on from the history.</summary>
    /// <returns>The most memory that this can have freed, since feeds share their revisions.</returns>
    public long DropBacklogs(long bytesMin)
    {
        using var scope = Gate.EnterScope();
        return All.Where(static feed => feed.CountSentBytes is not null).Sum(feed => feed.DropBacklog(bytesMin));
    }

    /// <summary>Returns what the watch streams that hold these pins have sent so far; null if anything else holds one.</summary>
    public long? MeasureWatchProgress(ValuePins pins)
    {
        using var scope = Gate.EnterScope();
        var pinCount = 0;
        var sentBytes = 0L;
        foreach (var feed in All)
        {
            var held = feed.CountPinsAmong(pins);
            if (held > 0 && feed.CountSentBytes is { } countSentBytes)
            {
                pinCount += held;
                sentBytes += countSentBytes();
            }
        }

        return pinCount == pins.Count ? sentBytes : null;
    }

    /// <summary>
    /// Collects the distinct ranges first and then their feeds. This avoids O(changes × feeds) when many of both share one range.
    /// </summary>
    private bool FindAffectedFeeds()
    {
        if (HasTooManyChanges)
        {
            ByKeys.Find(_lowest.Key, _highest.Key, _ranges);
        }
        else
        {
            foreach (var change in _written)
            {
                ByKeys.Find(change.Key, _ranges);
            }
        }

        foreach (var feeds in _ranges)
        {
            foreach (var feed in feeds)
            {
                _affected.Add(feed);
            }
        }

        return _affected.Count > 0;
    }

    private void RecordMissedRanges(long revision)
    {
        foreach (var range in _ranges)
        {
            foreach (var feed in range)
            {
                feed.RecordIfMissed(range, revision);
            }
        }
    }

    private void ClearFound()
    {
        ClearAndTrim(_ranges);
        ClearAndTrim(_affected);
    }

    /// <summary>Clearing a set costs O(capacity), so drop the excess capacity that one large revision left.</summary>
    private static void ClearAndTrim<T>(HashSet<T> set)
    {
        var isOversized = set.Capacity > ChangesMax + (4 * set.Count);
        set.Clear();
        if (isOversized)
        {
            set.TrimExcess();
        }
    }

    private QueuedRevision ListChanges(MvccView view, WorkMeter? work)
    {
        if (_count > MvccChange.CopiedCountMax)
        {
            return PackChanges(view, work);
        }

        var changes = new List<MvccChange>(_count);
        if (HasTooManyChanges)
        {
            foreach (var record in new RecordCursor(view.Data.Log.Blocks, view.Current, view.Current))
            {
                changes.Add(new MvccChange(record, view.Before(record)));
            }
        }
        else
        {
            changes.AddRange(_written.Select(record => new MvccChange(record, view.Before(record))));
        }

        var bytes = MvccChange.Detach(changes, _copiesValues);
        return new QueuedRevision(changes, bytes, changes.Exists(static change => change.NeedsPin(withPrevious: true)));
    }

    private QueuedRevision PackChanges(MvccView view, WorkMeter? work)
    {
        var changes = new PackedChanges(_count, view.Data.Log.Values);
        var bytes = 0L;
        var needsPin = false;
        foreach (var record in new RecordCursor(view.Data.Log.Blocks, view.Current, view.Current))
        {
            work?.CountKey();
            var change = new MvccChange(record, view.Before(record));
            changes.Add(record, change.Previous);
            bytes += change.MemoryBytes;
            needsPin |= change.NeedsPin(withPrevious: true);
        }

        return new QueuedRevision(changes, bytes, needsPin);
    }
}
