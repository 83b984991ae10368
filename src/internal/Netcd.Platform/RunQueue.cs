using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;

namespace Netcd.Platform;

/// <summary>Runs the short work that a thread causes on that same thread, once it has left its locks (decision 83).</summary>
/// <remarks>
/// A thread opens its queue with <see cref="Enter"/>, and works it off at the end of that scope. Work goes to the thread pool instead
/// if no queue is open, or once the thread has used its time slice. No item may block.
/// </remarks>
public sealed class RunQueue
{
    /// <summary>A thread that posts so many items before it can run any shares them with the pool.</summary>
    internal const int BatchMax = 64;

    /// <summary>Time outside a scope restores the slice at this rate. So a thread that is busy without a break runs out of it.</summary>
    private const int RestFactor = 4;

    internal static readonly long SliceTicks = Stopwatch.Frequency / 500;

    [ThreadStatic]
    private static RunQueue? _ofThread;

    private readonly Queue<Item> _items = [];
    private readonly Queue<Action> _last = [];
    private readonly TimeProvider _time;
    private bool _isOpen;
    private bool _isDraining;
    private long _sliceStartedAt;
    private long _closedAt;

    private RunQueue(TimeProvider time) => _time = time;

    /// <summary>Whether this thread has posted work that it has yet to run.</summary>
    public static bool HasWork => Open is { _items.Count: > 0 };

    /// <summary>Whether this thread has used its slice. A loop should then <see cref="LeaveAsync"/>.</summary>
    public static bool IsSliceOver => Open is { } queue && queue._time.GetTimestamp() - queue._sliceStartedAt > SliceTicks;

    private static RunQueue? Open => _ofThread is { _isOpen: true } queue ? queue : null;

    /// <summary>Opens this thread's queue, unless it is open. The caller must hold no lock when it disposes the result.</summary>
    public static Scope Enter()
    {
        var queue = _ofThread ??= new RunQueue(TimeProvider.System);
        if (queue._isOpen)
        {
            return default;
        }

        var now = queue._time.GetTimestamp();
        var used = Math.Min(queue._closedAt - queue._sliceStartedAt, 2 * SliceTicks);
        queue._sliceStartedAt = now - Math.Max(used - (RestFactor * Math.Min(now - queue._closedAt, SliceTicks)), 0);
        queue._isOpen = true;
        return new Scope(queue);
    }

    /// <summary>Runs work later, never within this call. Items keep no order, as on the thread pool.</summary>
    public static void Post(Action<object?> work, object? state)
    {
        if (Open is not { } queue)
        {
            SendToPool([new Item(work, state)]);
            return;
        }

        queue._items.Enqueue(new Item(work, state));
        if (queue is { _items.Count: >= BatchMax, _isDraining: false })
        {
            Spill();
        }
    }

    /// <summary>Runs work on this thread after the posted items, so that they share it. Returns false if no queue is open.</summary>
    public static bool TryPostLast(Action work)
    {
        Open?._last.Enqueue(work);
        return Open is not null;
    }

    /// <summary>Hands the posted items to the pool, since this thread will not get to them soon. Halves spread over the cores.</summary>
    public static void Spill()
    {
        if (Open?._items is not { Count: > 0 } queued)
        {
            return;
        }

        var items = queued.ToArray();
        queued.Clear();
        if (items.Length > 1)
        {
            SendToPool(items[..(items.Length / 2)]);
        }

        SendToPool(items[(items.Length / 2)..]);
    }

    /// <summary>Continues with an open queue that has time left: this thread's, or else one on the pool.</summary>
    /// <param name="mayOpen">Whether this thread may open its queue. If so, it must hold no lock.</param>
    public static Awaiter EnterAsync(bool mayOpen) =>
        Open is null && mayOpen ? new(EnterAndPost) : Open is null || IsSliceOver ? YieldAsync() : default;

    /// <summary>Continues as a posted item.</summary>
    public static Awaiter YieldAsync() => new(PostContinuation);

    /// <summary>Continues on the pool before long work, so that nothing in this thread's queue waits for it.</summary>
    public static Awaiter LeaveAsync(bool when) => when && Open is not null
        ? new(static continuation => ThreadPool.UnsafeQueueUserWorkItem(static run => run(), continuation, preferLocal: false))
        : default;

    /// <summary>For a test, on a thread of its own.</summary>
    internal static void UseClock(TimeProvider time) => _ofThread = new RunQueue(time);

    private static void PostContinuation(Action continuation) => Post(static run => ((Action)run!)(), continuation);

    private static void EnterAndPost(Action continuation)
    {
        using var scope = Enter();
        PostContinuation(continuation);
    }

    private static void SendToPool(Item[] items) => ThreadPool.UnsafeQueueUserWorkItem(RunOnPool, items, preferLocal: false);

    private static void RunOnPool(Item[] items)
    {
        using var scope = Enter();
        var queue = _ofThread!; // Enter has set it.
        (queue._sliceStartedAt, queue._isDraining) = (queue._time.GetTimestamp(), true);
        foreach (var item in items.AsSpan(1))
        {
            queue._items.Enqueue(item);
        }

        items[0].Work(items[0].State);
    }

    private void Drain()
    {
        _isDraining = true;
        try
        {
            while (_items.Count + _last.Count > 0)
            {
                if (_items.Count == 0)
                {
                    _last.Dequeue()();
                }
                else if (IsSliceOver)
                {
                    Spill();
                }
                else
                {
                    var (work, state) = _items.Dequeue();
                    work(state);
                }
            }
        }
#pragma warning disable CA1031 // It must not reach whoever has opened the queue. It ends the process, as on the thread pool.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            ThreadPool.UnsafeQueueUserWorkItem(ExceptionDispatchInfo.Throw, failure, preferLocal: false);
        }

        (_isOpen, _isDraining, _closedAt) = (false, false, _time.GetTimestamp());
    }

    private readonly record struct Item(Action<object?> Work, object? State);

    /// <summary>Works the queue off when it is disposed.</summary>
    public readonly ref struct Scope(RunQueue? queue)
    {
        public void Dispose() => queue?.Drain();
    }

    /// <summary>Completes at once without a scheduler.</summary>
    public readonly struct Awaiter(Action<Action>? schedule) : INotifyCompletion
    {
        public bool IsCompleted => schedule is null;

        public Awaiter GetAwaiter() => this;

        public void OnCompleted(Action continuation) => schedule?.Invoke(continuation);

        public void GetResult()
        {
        }
    }
}
