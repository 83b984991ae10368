using Netcd.Mvcc.Requests;
using Netcd.Mvcc.Values;

namespace Netcd.Mvcc.Watching;

/// <summary>
/// A queue of the new revisions that change the subscribed key ranges. Compaction does not affect queued changes. Thread-safe.
/// </summary>
public sealed class ChangeFeed : IDisposable
{
    /// <summary>A smaller queue needs no memory to spare.</summary>
    public const long StepBytes = 256 << 10;

    private readonly MvccReader _store;
    private readonly ChangePublisher _feeds;
    private readonly long _bytesMax;
    private readonly Action _wake;
    private FeedBatch? _queued;
    private volatile FeedBatch? _taken;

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

    /// <summary>Returns what the feed's client has read so far. Null if the member itself reads it: then nothing is dropped.</summary>
    public Func<long>? CountSentBytes { get; set; }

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
            var batch = _taken = _queued ?? new FeedBatch();
            batch.Next = _store.CurrentRevision + 1;
            _queued = null;
            return batch;
        }
    }

    /// <summary>Pins the store's values between two batches, while the feed's client gets events from the history.</summary>
    public IDisposable PinValues() => _taken = new FeedBatch { Values = _store.PinValues() };

    /// <summary>Whether a subscribed range may have changed in a revision, or after it.</summary>
    public bool HasChangedSince(KeyRange keys, long revision)
    {
        lock (_feeds.Gate)
        {
            return _feeds.ByKeys.Search(keys)?.ChangedAt >= revision;
        }
    }

    public void Dispose()
    {
        lock (_feeds.Gate)
        {
            _feeds.All.Remove(this);
            _queued?.Dispose();
        }
    }

    /// <summary>Marks the revision as missed if the queue is full or has a gap. The caller holds the lock.</summary>
    /// <returns>False if it was missed.</returns>
    internal bool TryEnqueue(QueuedRevision revision)
    {
        var batch = _queued ??= new FeedBatch();
        var countedBytes = batch.CountBytesWith(revision);
        var isNextStep = countedBytes / StepBytes > batch.CountedBytes / StepBytes;
        if (batch.FirstMissed is not null || batch.FirstDropped is not null || countedBytes > _bytesMax || (isNextStep && !MayGrow()))
        {
            if (batch.FirstMissed is null)
            {
                batch.FirstMissed = revision.Changes[0].Record.Main;
                batch.MissedRanges = [];
            }

            _wake();
            return false;
        }

        batch.Add(revision);
        batch.Values ??= revision.NeedsPin ? _store.PinValues() : null;
        _wake();
        return true;
    }

    /// <summary>Records that a revision concerns a range, if this feed has missed it. The caller holds the lock.</summary>
    internal void RecordIfMissed(RangeItems<ChangeFeed> range, long revision) => _queued?.MissedRanges?.TryAdd(range, revision);

    /// <summary>Marks all ranges. The caller holds the lock.</summary>
    internal void MarkMissedFrom(long revision)
    {
        _queued ??= new FeedBatch();
        _queued.FirstMissed ??= revision;
        _queued.MissedRanges = null;
        _wake();
    }

    /// <summary>Drops the batches from a size on, and returns their size. The caller holds the lock.</summary>
    internal long DropBacklog(long bytesMin) => Drop(_taken, bytesMin) + Drop(_queued, bytesMin);

    /// <summary>The caller holds the lock.</summary>
    internal int CountPinsAmong(ValuePins pins) => CountPins(_taken, pins) + CountPins(_queued, pins);

    internal void Wake() => _wake();

    private static int CountPins(FeedBatch? batch, ValuePins pins) => batch?.Values?.IsAmong(pins) == true ? 1 : 0;

    private static long Drop(FeedBatch? batch, long bytesMin) => batch?.CountedBytes >= bytesMin ? batch.Drop() : 0;
}
