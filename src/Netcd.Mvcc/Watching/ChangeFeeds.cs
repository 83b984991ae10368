using Netcd.Mvcc.History;
using Netcd.Mvcc.Records;

namespace Netcd.Mvcc.Watching;

/// <summary>Hands each new revision to the feeds that follow one of its keys. Other feeds cost a write nothing.</summary>
internal sealed class ChangeFeeds
{
    /// <summary>Larger revisions would hold up the writer; feeds are told that they missed them.</summary>
    private const int ChangesMax = 1000;
    private const int BytesMax = 8 << 20;

    /// <summary>What a queued change takes besides its stored bytes.</summary>
    private const int ChangeBytes = 160;

    private readonly List<KeyRecord> _written = [];
    private readonly HashSet<HashSet<ChangeFeed>> _ranges = [];
    private readonly HashSet<ChangeFeed> _concerned = [];
    private KeyRecord _lowest;
    private KeyRecord _highest;

    /// <summary>Guards all feeds, and is held while the current revision moves: a feed has all up to that one.</summary>
    public Lock Gate { get; } = new();

    public HashSet<ChangeFeed> All { get; } = [];

    public RangeIndex<ChangeFeed> ByKeys { get; } = new();

    private bool HasTooManyChanges => _written.Count > ChangesMax;

    /// <summary>Notes a change of the next revision. Driver thread.</summary>
    public void Note(KeyRecord change)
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

    /// <summary>Hands on the noted changes, which are the current revision of the view. Driver thread, with the gate.</summary>
    public void Publish(RevisionView view)
    {
        if (!ByKeys.IsEmpty && FindConcerned())
        {
            Deliver(view);
            Empty(_concerned);
        }

        _written.Clear();
        (_lowest, _highest) = (default, default); // They would keep their blocks.
    }

    /// <summary>Tells all feeds that the revisions from this one on are in the history only. With the gate.</summary>
    public void MissFrom(long revision)
    {
        foreach (var feed in All)
        {
            feed.MissFrom(revision);
        }
    }

    /// <summary>Ranges first, then their feeds: many changes in one range that many feeds follow must not cost the product of the two.</summary>
    private bool FindConcerned()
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
            _concerned.UnionWith(feeds);
        }

        Empty(_ranges);
        return _concerned.Count > 0;
    }

    /// <summary>Clearing takes as long as the set has room, so room that one revision needed is not kept for all later ones.</summary>
    private static void Empty<T>(HashSet<T> set)
    {
        var hasSpareRoom = set.Capacity > ChangesMax + (4 * set.Count);
        set.Clear();
        if (hasSpareRoom)
        {
            set.TrimExcess();
        }
    }

    private void Deliver(RevisionView view)
    {
        var changes = _written.ConvertAll(change => new KeyChange(change, view.Before(change)));
        var bytes = changes.Sum(static change => (long)change.StoredBytes + ChangeBytes);
        var copies = HasTooManyChanges || bytes > BytesMax ? null : changes.ConvertAll(static change => change.Copy());
        foreach (var feed in _concerned)
        {
            if (copies is null || !feed.TryQueue(copies, bytes))
            {
                feed.MissFrom(view.Current);
            }
        }
    }
}
