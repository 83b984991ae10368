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
    private readonly HashSet<ChangeFeed> _concerned = [];

    /// <summary>Guards all feeds, and is held while the current revision moves: a feed has all up to that one.</summary>
    public Lock Gate { get; } = new();

    public HashSet<ChangeFeed> All { get; } = [];

    public RangeIndex<ChangeFeed> ByKeys { get; } = new();

    /// <summary>Notes a change of the next revision. Driver thread.</summary>
    public void Note(KeyRecord change)
    {
        if (_written.Count <= ChangesMax)
        {
            _written.Add(change);
        }
    }

    /// <summary>Hands on the noted changes, which are the current revision of the view. Driver thread, with the gate.</summary>
    public void Publish(RevisionView view)
    {
        if (_written.Count > ChangesMax)
        {
            MissFrom(view.Current);
        }
        else if (!ByKeys.IsEmpty)
        {
            foreach (var change in _written)
            {
                ByKeys.Find(change.Key, _concerned);
            }

            if (_concerned.Count > 0)
            {
                Deliver(view);
                _concerned.Clear();
            }
        }

        _written.Clear();
    }

    /// <summary>Tells all feeds that the revisions from this one on are in the history only. With the gate.</summary>
    public void MissFrom(long revision)
    {
        foreach (var feed in All)
        {
            feed.MissFrom(revision);
        }
    }

    private void Deliver(RevisionView view)
    {
        var changes = _written.ConvertAll(change => new KeyChange(change, view.Before(change)));
        var bytes = changes.Sum(static change => (long)change.StoredBytes + ChangeBytes);

        // Copies, or a change that waits for a slow client would keep its whole block from being freed.
        var copies = bytes > BytesMax ? null : changes.ConvertAll(static change => new KeyChange(change.Record.Copy(), change.Previous?.Copy()));
        foreach (var feed in _concerned)
        {
            if (copies is null || !feed.TryQueue(copies, bytes))
            {
                feed.MissFrom(view.Current);
            }
        }
    }
}
