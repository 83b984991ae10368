using System.Threading.Tasks.Sources;
using Netcd.Store.V2.Events;

namespace Netcd.Store.V2.Watching;

/// <summary>
/// One v2 watch: an ordered queue of its events. The store enqueues without blocking, and a single reader dequeues. Kept small, because
/// there may be tens of thousands.
/// </summary>
public sealed class V2Watcher : IDisposable, IValueTaskSource<StoreEvent?>
{
    /// <summary>How many events a watch may queue if memory allows. Events come in bursts of thousands.</summary>
    public const int QueueEventsMax = 100_000;

    /// <summary>How many events any watch may queue, and how many a closed one still delivers.</summary>
    public const int QueueEventsMin = 100;

    /// <summary>The limit on queued key and value bytes. A single event may exceed it.</summary>
    public const int QueueBytesMax = 32 * 1024 * 1024;

    private readonly Lock _lock = new();
    private readonly WatcherHub _hub;
    private Queue<StoreEvent>? _backlog; // Precedes the queue.
    private EventLink? _queue;
    private int _queueCount;
    private long _queueBytes;
    private bool _closed;
    private bool _isReaderWaiting;
    private ManualResetValueTaskSourceCore<StoreEvent?> _wait = new() { RunContinuationsAsynchronously = true };
    private CancellationTokenRegistration _cancellation;

    internal V2Watcher(WatcherHub hub, V2WatchRequest request, ulong storeIndex, Queue<StoreEvent>? backlog)
    {
        _hub = hub;
        _backlog = backlog;
        Request = request;
        StartIndex = storeIndex;
    }

    /// <summary>The store index when the watch started.</summary>
    public ulong StartIndex { get; }

    /// <summary>Whether the watch was closed because its reader was too slow. Events after the last delivered one were lost.</summary>
    public bool Overflowed { get; private set; }

    internal V2WatchRequest Request { get; }

    // Links of the hub's intrusive list. Only the hub accesses them, under its lock.
    internal WatcherList? Owner { get; set; }

    internal V2Watcher? Previous { get; set; }

    internal V2Watcher? Next { get; set; }

    /// <summary>
    /// Returns the next event, or null if there will be no more: a long poll has received its event, or the watch overflowed or was
    /// disposed. One call at a time. Cancellation affects only the call, not the watch.
    /// </summary>
    public ValueTask<StoreEvent?> NextAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        lock (_lock)
        {
            if (_backlog is { Count: > 0 })
            {
                return new ValueTask<StoreEvent?>(_backlog.Dequeue());
            }

            _backlog = null;
            if (Dequeue() is { } next)
            {
                return new ValueTask<StoreEvent?>(next);
            }

            if (_closed)
            {
                return new ValueTask<StoreEvent?>((StoreEvent?)null);
            }

            _isReaderWaiting = true;
            _wait.Reset();
        }

        _cancellation = cancellationToken.UnsafeRegister(
            static (watcher, token) => ((V2Watcher)watcher!).CancelWait(token), this);
        return new ValueTask<StoreEvent?>(this, _wait.Version);
    }

    /// <summary>
    /// Closes the watch immediately: a waiting reader gets null, and queued events are dropped. A long poll keeps its event, because a
    /// client that only half-closed its connection may still want it.
    /// </summary>
    public void Dispose()
    {
        _hub.Remove(this);
        if (Request.Stream)
        {
            lock (_lock)
            {
                _backlog = null;
                _queue = null;
            }
        }

        Close(overflowed: false);
    }

    /// <summary>Delivers an event without blocking. Returns false if the watch is now closed.</summary>
    /// <param name="link">The event. It follows the last one that was offered.</param>
    /// <param name="queuedMax">The number of unread events at which the watch overflows.</param>
    internal bool Offer(EventLink link, int queuedMax)
    {
        var offered = link.Event;
        lock (_lock)
        {
            if (_closed)
            {
                return false;
            }

            if (_queue is not null && (_queueCount >= queuedMax || _queueBytes + offered.Bytes > QueueBytesMax))
            {
                Overflowed = true;
                LeaveChain();
                return false;
            }

            if (_isReaderWaiting)
            {
                _isReaderWaiting = false;
                _wait.SetResult(offered);
            }
            else
            {
                _queue ??= link;
                _queueCount++;
                _queueBytes += offered.Bytes;
            }

            if (!Request.Stream)
            {
                LeaveChain();
            }

            return !_closed;
        }
    }

    /// <summary>Whether more than <see cref="QueueEventsMin"/> events are queued, the oldest at or before an index.</summary>
    internal bool HasLongQueueFrom(ulong index)
    {
        lock (_lock)
        {
            return _queueCount > QueueEventsMin && _queue?.Event.Index <= index;
        }
    }

    /// <summary>Closes the watch. The first of the queued events can still be read.</summary>
    internal void Close(bool overflowed)
    {
        lock (_lock)
        {
            LeaveChain();
            Overflowed |= overflowed;
            if (_isReaderWaiting)
            {
                _isReaderWaiting = false;
                _wait.SetResult(result: null);
            }
        }
    }

    StoreEvent? IValueTaskSource<StoreEvent?>.GetResult(short token)
    {
        _cancellation.Dispose(); // Waits for a running cancellation callback, so that it cannot affect the next wait.
        return _wait.GetResult(token);
    }

    ValueTaskSourceStatus IValueTaskSource<StoreEvent?>.GetStatus(short token) => _wait.GetStatus(token);

    void IValueTaskSource<StoreEvent?>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _wait.OnCompleted(continuation, state, token, flags);

    private StoreEvent? Dequeue()
    {
        if (_queue is not { } link)
        {
            return null;
        }

        _queue = --_queueCount > 0 ? link.Next : null;
        _queueBytes -= link.Event.Bytes;
        return link.Event;
    }

    /// <summary>Closes the queue. A link would keep all later events of the path for as long as the client stalls.</summary>
    private void LeaveChain()
    {
        _closed = true;
        for (var kept = 0; kept < QueueEventsMin && Dequeue() is { } queued; kept++)
        {
            (_backlog ??= []).Enqueue(queued);
        }

        _queue = null;
    }

    private void CancelWait(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_isReaderWaiting)
            {
                _isReaderWaiting = false;
                _wait.SetException(new OperationCanceledException(cancellationToken));
            }
        }
    }
}
