using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;

namespace Netcd.Platform;

/// <summary>Runs the short work that a thread causes on that same thread, once it has left its locks (decision 83).</summary>
/// <remarks>
/// A thread opens its queue with <see cref="Enter"/>, and works it off at the end of that scope. Work goes to the
/// <see cref="SharedRunQueue"/> instead if no queue is open, or once the thread has used its time slice. No item may block.
/// </remarks>
public sealed class RunQueue
{
    /// <summary>So many items are shared with other threads.</summary>
    internal const int BatchMax = 32;

    /// <summary>Time outside a scope restores the slice at this rate. So a thread that is busy without a break runs out of it.</summary>
    private const int RestFactor = 2;

    /// <summary>It then shares all its work for so many slices. Under full load, rounds on the pool cost less than single calls.</summary>
    internal const int BusySlices = 10;

    internal static readonly long SliceTicks = Stopwatch.Frequency / 500;

    private static readonly SharedRunQueue Shared = new(PoolWorkers.ScheduleLast);

    [ThreadStatic]
    private static RunQueue? _ofThread;

    private readonly Queue<RunItem> _items = [];
    private readonly Queue<Action> _last = [];
    private readonly TimeProvider _time;
    private bool _isOpen;
    private long _busyUntil;
    private long _sliceStartedAt;
    private long _closedAt;

    private RunQueue(TimeProvider time) => _time = time;

    /// <summary>Whether this thread has posted work that it has yet to run.</summary>
    public static bool HasWork => Open is { _items.Count: > 0 };

    /// <summary>Whether this thread has used its slice. A loop should then <see cref="LeaveAsync"/>.</summary>
    public static bool IsSliceOver => Open is { } queue
        && queue._time.GetTimestamp() is var now && (now < queue._busyUntil || now - queue._sliceStartedAt > SliceTicks);

    /// <inheritdoc cref="SharedRunQueue.IsBacklogged"/>
    public static bool IsBacklogged => Shared.IsBacklogged;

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
        var rest = RestFactor * Math.Min(now - queue._closedAt, SliceTicks);
        var used = Math.Max(Math.Min(queue._closedAt - queue._sliceStartedAt, 2 * SliceTicks) - rest, 0);
        (queue._sliceStartedAt, queue._busyUntil) =
            used > SliceTicks / 2 ? (now, now + (BusySlices * SliceTicks)) : (now - used, queue._busyUntil);
        queue._isOpen = true;
        return new Scope(queue);
    }

    /// <summary>Runs work later, never within this call. Items keep no order, as on the thread pool.</summary>
    public static void Post(Action<object?> work, object? state)
    {
        if (Open is not { } queue)
        {
            Share(work, state);
            return;
        }

        queue._items.Enqueue(new RunItem(work, state));
        if (queue._items.Count >= BatchMax)
        {
            Spill();
        }
    }

    /// <summary>Runs work on the pool, behind all calls that have begun.</summary>
    public static void Share(Action<object?> work, object? state) => Shared.Add(new RunItem(work, state), isInput: false);

    /// <summary>Runs work on this thread after the posted items, so that they share it. Returns false if no queue is open.</summary>
    public static bool TryPostLast(Action work)
    {
        Open?._last.Enqueue(work);
        return Open is not null;
    }

    /// <summary>Hands the posted items to the pool, since this thread will not get to them soon.</summary>
    public static void Spill()
    {
        while (Open is { } queue && queue._items.TryDequeue(out var item))
        {
            Shared.Add(item, isInput: false);
        }
    }

    /// <summary>Handles a connection's new input in an open queue that has time left: this thread's, or else one on the pool.</summary>
    /// <param name="mayOpen">Whether this thread may open its queue. If so, it must hold no lock.</param>
    public static Awaiter EnterAsync(bool mayOpen) =>
        Open is null && mayOpen ? new(EnterAndRun) : Open is null || IsSliceOver || Shared.HasBegunWork ? new(ShareInput) : default;

    /// <summary>Continues as a posted item.</summary>
    public static Awaiter YieldAsync() => new(PostContinuation);

    /// <summary>Continues on the pool before long work, so that nothing in this thread's queue waits for it.</summary>
    public static Awaiter LeaveAsync(bool when) => when && Open is not null
        ? new(static continuation => ThreadPool.UnsafeQueueUserWorkItem(static run => run(), continuation, preferLocal: false))
        : default;

    /// <summary>Runs one round on the pool, with a whole slice.</summary>
    internal static void RunRound(SharedRunQueue shared)
    {
        using var scope = Enter();
        var queue = _ofThread!; // Enter has set it.
        shared.TakeRound(queue._items);
        (queue._sliceStartedAt, queue._busyUntil) = (queue._time.GetTimestamp(), 0);
    }

    /// <summary>For a test, on a thread of its own.</summary>
    internal static void UseClock(TimeProvider time) => _ofThread = new RunQueue(time);

    private static void PostContinuation(Action continuation) => Post(Invoke, continuation);

    private static void Invoke(object? action) => ((Action)action!)();

    private static void ShareInput(Action continuation) => Shared.Add(new RunItem(Invoke, continuation), isInput: true);

    private static void EnterAndRun(Action continuation)
    {
        using var scope = Enter();
        if (IsSliceOver)
        {
            ShareInput(continuation);
        }
        else
        {
            continuation();
        }
    }

    private void Drain()
    {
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

        (_isOpen, _closedAt) = (false, _time.GetTimestamp());
    }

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
