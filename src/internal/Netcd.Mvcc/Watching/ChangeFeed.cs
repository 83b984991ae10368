using Netcd.Mvcc.History;
using Netcd.Mvcc.Requests;
using Netcd.Mvcc.Values;

namespace Netcd.Mvcc.Watching;

/// <summary>
/// A queue of the new revisions that change the subscribed key ranges. Compaction does not affect queued changes. Thread-safe.
/// </summary>
public sealed class ChangeFeed : IDisposable
{
    private readonly MvccReader _store;
    private readonly ChangePublisher _feeds;
    private readonly long _bytesMax;
    private readonly Action _wake;
    private List<IReadOnlyList<MvccChange>>? _revisions;
    private long _bytes;
    private long? _firstMissed;
    private ValueHold? _values;

    /// <param name="store">The store to watch.</param>
    /// <param name="bytesMax">The queue's size limit. Revisions beyond it are marked as missed.</param>
    /// <param name="wake">Called by the writer when there is something to take. Must only signal another thread.</param>
    public ChangeFeed(MvccReader store, long bytesMax, Action wake)
    {
        (_store, _feeds, _bytesMax, _wake) = (store, store.Feeds, bytesMax, wake);
        lock (_feeds.Gate)
        {
            _feeds.All.Add(this);
        }
    }

    /// <summary>Starts queueing the changes to a range.</summary>
    public void Subscribe(KeyRange keys)
    {
        lock (_feeds.Gate)
        {
            _feeds.ByKeys.Add(keys, this);
        }
    }

    /// <summary>Stops queueing the changes to a range. Call it for each range before disposing of the feed.</summary>
    public void Unsubscribe(KeyRange keys)
    {
        lock (_feeds.Gate)
        {
            _feeds.ByKeys.Remove(keys, this);
        }
    }

    /// <summary>Takes everything queued since the last call. Dispose of the result.</summary>
    public FeedBatch Take()
    {
        lock (_feeds.Gate)
        {
            var batch = new FeedBatch(_revisions ?? [], _firstMissed, _store.CurrentRevision + 1, _values ?? default);
            (_revisions, _bytes, _firstMissed, _values) = (null, 0, null, null);
            return batch;
        }
    }

    public void Dispose()
    {
        lock (_feeds.Gate)
        {
            _feeds.All.Remove(this);
            _values?.Dispose();
            _values = null;
        }
    }

    /// <summary>Returns false if the queue is full or an earlier revision was missed. The caller holds the lock.</summary>
    internal bool TryEnqueue(IReadOnlyList<MvccChange> revision, long bytes, bool isExternal)
    {
        if (_firstMissed is not null || _bytes + bytes > _bytesMax)
        {
            return false;
        }

        (_revisions ??= []).Add(revision);
        _bytes += bytes;
        _values ??= isExternal ? _store.HoldValues() : null;
        _wake();
        return true;
    }

    internal void MarkMissedFrom(long revision)
    {
        _firstMissed ??= revision;
        _wake();
    }

    internal void Wake() => _wake();
}
