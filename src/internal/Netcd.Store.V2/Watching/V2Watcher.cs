using System.Threading.Tasks.Sources;
using Netcd.Store.V2.Events;

namespace Netcd.Store.V2.Watching;

/// <summary>
/// One v2 watch: an ordered queue of its events. The store enqueues without blocking, and a single reader dequeues. Kept small, because
/// there may be tens of thousands.
/// </summary>
public sealed class V2Watcher : IDisposable, IValueTaskSource<StoreEvent?>
{
    /// <summary>The number of queued events at which the watch overflows.</summary>
    public const int QueueEventsMax = 100;

    /// <summary>The limit on queued key and value bytes. A single event may exceed it.</summary>
    public const int QueueBytesMax = 32 * 1024 * 1024;

    private readonly Lock _lock = new();
    private readonly WatcherHub _hub;
    private StoreEvent[] _backlog;
    private int _backlogPosition;
    private Queue<StoreEvent>? _queue; // Allocated lazily: most readers are already waiting when an event arrives.
    private long _queueBytes;
    private bool _closed;
    private bool _isReaderWaiting;
    private ManualResetValueTaskSourceCore<StoreEvent?> _wait = new() { RunContinuationsAsynchronously = true };
    private CancellationTokenRegistration _cancellation;

    internal V2Watcher(WatcherHub hub, V2WatchRequest request, ulong storeIndex, StoreEvent[] backlog)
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
            if (_backlogPosition < _backlog.Length)
            {
                return new ValueTask<StoreEvent?>(_backlog[_backlogPosition++]);
            }

            if (_queue is { Count: > 0 })
            {
                var next = _queue.Dequeue();
                _queueBytes -= next.Bytes;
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
                _backlog = [];
                _queue = null;
            }
        }

        Close(overflowed: false);
    }

    /// <summary>Delivers an event without blocking. Returns false if the watch is now closed.</summary>
    internal bool Offer(StoreEvent offered)
    {
        lock (_lock)
        {
            if (_closed)
            {
                return false;
            }

            if (_queue is { Count: > 0 }
                && (_queue.Count == QueueEventsMax || _queueBytes + offered.Bytes > QueueBytesMax))
            {
                Overflowed = true;
                _closed = true;
                return false;
            }

            _closed = !Request.Stream;
            if (_isReaderWaiting)
            {
                _isReaderWaiting = false;
                _wait.SetResult(offered);
            }
            else
            {
                _queue ??= new Queue<StoreEvent>();
                _queue.Enqueue(offered);
                _queueBytes += offered.Bytes;
            }

            return !_closed;
        }
    }

    /// <summary>Closes the watch. Events that are already queued can still be read.</summary>
    internal void Close(bool overflowed)
    {
        lock (_lock)
        {
            _closed = true;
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
