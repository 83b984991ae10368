using Netcd.Mvcc.History;
using Netcd.Mvcc.Requests;
using Netcd.Mvcc.Values;

namespace Netcd.Mvcc.Watching;

/// <summary>
/// A queue of the new revisions that change the subscribed key ranges. Compaction does not affect queued changes. Thread-safe.
/// </summary>
public sealed class ChangeFeed : IDisposable
{
    private const long StepBytes = 256 << 10;

    private readonly MvccReader _store;
    private readonly ChangePublisher _feeds;
    private readonly long _bytesMax;
    private readonly Action _wake;
    private List<IReadOnlyList<MvccChange>>? _revisions;
    private long _bytes;
    private long _largestBytes;
    private long? _firstMissed;
    private Dictionary<RangeItems<ChangeFeed>, long>? _missedRanges;
    private ValuePin? _values;

    /// <param name="store">The store to watch.</param>
    /// <param name="bytesMax">The queue's size limit, not counting its largest revision. Revisions beyond it are marked as missed.</param>
    /// <param name="wake">Called by the writer when there is something to take. Must only signal another thread.</param>
    public ChangeFeed(MvccReader store, long bytesMax, Action wake)
    {
        (_store, _feeds, _bytesMax, _wake) = (store, store.Feeds, bytesMax, wake);
        lock (_feeds.Gate)
        {
            _feeds.All.Add(this);
        }
    }

    /// <summary>Asked each time that the queue has grown by a step. The history has the same changes, and takes no memory.</summary>
    public Func<bool> MayGrow { get; init; } = static () => true;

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
            var batch = new FeedBatch(_revisions ?? [], _firstMissed, _store.CurrentRevision + 1, _values ?? default)
            {
                MissedRanges = _missedRanges,
            };
            (_revisions, _firstMissed, _missedRanges, _values) = (null, null, null, null);
            (_bytes, _largestBytes) = (0, 0);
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

    /// <summary>Marks the revision as missed if the queue is full or an earlier one was missed. The caller holds the lock.</summary>
    /// <returns>False if it was missed.</returns>
    internal bool TryEnqueue(QueuedRevision revision)
    {
        var largestBytes = Math.Max(_largestBytes, revision.Bytes);
        var countedBytes = _bytes + revision.Bytes - largestBytes;
        var isNextStep = countedBytes / StepBytes > (_bytes - _largestBytes) / StepBytes;
        if (_firstMissed is not null || countedBytes > _bytesMax || (isNextStep && !MayGrow()))
        {
            if (_firstMissed is null)
            {
                _firstMissed = revision.Changes[0].Record.Main;
                _missedRanges = [];
            }

            _wake();
            return false;
        }

        (_revisions ??= []).Add(revision.Changes);
        (_bytes, _largestBytes) = (_bytes + revision.Bytes, largestBytes);
        _values ??= revision.NeedsPin ? _store.PinValues() : null;
        _wake();
        return true;
    }

    /// <summary>Records that a revision concerns a range, if this feed has missed it. The caller holds the lock.</summary>
    internal void RecordIfMissed(RangeItems<ChangeFeed> range, long revision) => _missedRanges?.TryAdd(range, revision);

    /// <summary>Marks all ranges. The caller holds the lock.</summary>
    internal void MarkMissedFrom(long revision)
    {
        _firstMissed ??= revision;
        _missedRanges = null;
        _wake();
    }

    internal void Wake() => _wake();
}
