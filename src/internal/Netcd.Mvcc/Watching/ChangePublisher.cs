using Netcd.Mvcc.History;
using Netcd.Mvcc.Records;

namespace Netcd.Mvcc.Watching;

/// <summary>Publishes each new revision to the feeds subscribed to any of its keys. Other feeds add no cost to a write.</summary>
internal sealed class ChangePublisher
{
    /// <summary>Larger revisions would stall the writer, so feeds mark them as missed instead.</summary>
    private const int ChangesMax = 1000;
    private const int BytesMax = 8 << 20;

    /// <summary>The memory overhead of a queued change, besides its stored bytes.</summary>
    private const int ChangeOverheadBytes = 160;

    private readonly List<KeyRecord> _written = [];
    private readonly HashSet<HashSet<ChangeFeed>> _ranges = [];
    private readonly HashSet<ChangeFeed> _affected = [];
    private KeyRecord _lowest;
    private KeyRecord _highest;

    /// <summary>
    /// Guards all feeds. Also held while the current revision advances, so a feed is always complete up to that revision.
    /// </summary>
    public Lock Gate { get; } = new();

    public HashSet<ChangeFeed> All { get; } = [];

    public IntervalTree<ChangeFeed> ByKeys { get; } = new();

    private bool HasTooManyChanges => _written.Count > ChangesMax;

    /// <summary>Records a change of the next revision. Driver thread only.</summary>
    public void AddChange(KeyRecord change)
    {
        if (_written.Count == 0)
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

    /// <summary>Publishes the recorded changes, which form the view's current revision. Driver thread only, with the lock held.</summary>
    public void Publish(MvccView view)
    {
        if (!ByKeys.IsEmpty && FindAffectedFeeds())
        {
            Deliver(view);
            ClearAndTrim(_affected);
        }

        _written.Clear();
        (_lowest, _highest) = (default, default); // They would keep their blocks alive.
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
            _affected.UnionWith(feeds);
        }

        ClearAndTrim(_ranges);
        return _affected.Count > 0;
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

    private void Deliver(MvccView view)
    {
        var changes = _written.ConvertAll(change => new MvccChange(change, view.Before(change)));
        var bytes = changes.Sum(static change => (long)change.StoredBytes + ChangeOverheadBytes);
        var copies = HasTooManyChanges || bytes > BytesMax ? null : changes.ConvertAll(static change => change.Copy());
        var isExternal = copies?.Exists(static change => change.IsExternal) ?? false; // A previous value that is only in the file.
        foreach (var feed in _affected)
        {
            if (copies is null || !feed.TryEnqueue(copies, bytes, isExternal))
            {
                feed.MarkMissedFrom(view.Current);
            }
        }
    }
}
