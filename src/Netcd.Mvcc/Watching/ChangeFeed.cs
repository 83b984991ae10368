using Netcd.Mvcc.History;
using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.Watching;

/// <summary>A queue of the new revisions that change some ranges of keys. No compaction takes away what it holds. Thread-safe.</summary>
public sealed class ChangeFeed : IDisposable
{
    private readonly RevisionReader _store;
    private readonly ChangeFeeds _feeds;
    private readonly long _bytesMax;
    private readonly Action _wake;
    private List<IReadOnlyList<KeyChange>>? _revisions;
    private long _bytes;
    private long? _firstMissed;

    /// <param name="store">The keys.</param>
    /// <param name="bytesMax">How much may wait; later revisions are missed.</param>
    /// <param name="wake">Called by the writer when there is something to take. It may only wake another thread.</param>
    public ChangeFeed(RevisionReader store, long bytesMax, Action wake)
    {
        (_store, _feeds, _bytesMax, _wake) = (store, store.Feeds, bytesMax, wake);
        lock (_feeds.Gate)
        {
            _feeds.All.Add(this);
        }
    }

    /// <summary>Has the changes of a range queued from now on.</summary>
    public void Follow(KeyRange keys)
    {
        lock (_feeds.Gate)
        {
            _feeds.ByKeys.Add(keys, this);
        }
    }

    /// <summary>Ends that; to be called for each range before the feed is disposed of.</summary>
    public void Leave(KeyRange keys)
    {
        lock (_feeds.Gate)
        {
            _feeds.ByKeys.Remove(keys, this);
        }
    }

    /// <summary>Takes all that came since the last call.</summary>
    public FeedBatch Take()
    {
        lock (_feeds.Gate)
        {
            var batch = new FeedBatch(_revisions ?? [], _firstMissed, _store.CurrentRevision + 1);
            (_revisions, _bytes, _firstMissed) = (null, 0, null);
            return batch;
        }
    }

    public void Dispose()
    {
        lock (_feeds.Gate)
        {
            _feeds.All.Remove(this);
        }
    }

    /// <summary>False if there is no room, or an earlier revision was missed. With the gate.</summary>
    internal bool TryQueue(IReadOnlyList<KeyChange> revision, long bytes)
    {
        if (_firstMissed is not null || _bytes + bytes > _bytesMax)
        {
            return false;
        }

        (_revisions ??= []).Add(revision);
        _bytes += bytes;
        _wake();
        return true;
    }

    internal void MissFrom(long revision)
    {
        _firstMissed ??= revision;
        _wake();
    }
}
