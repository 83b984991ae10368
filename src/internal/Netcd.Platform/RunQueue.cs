using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;

namespace Netcd.Platform;

/// <summary>Runs the short work that a thread causes on that same thread, once it has left its locks (decision 83).</summary>
/// <remarks>
/// Waking another thread costs more than a small call, but code that completes a task often holds a lock, and must not run the
/// continuation there. So a thread opens its queue with <see cref="Enter"/>, and works it off at the end of that scope.
/// <para>
/// The invariant: an item never runs within the call that posts it, and the queue is empty when its scope has ended. By then each item has
/// run, or has gone to the pool. No item may block, since all other connections of this thread would wait for it.
/// </para>
/// <para>
/// For example, a socket thread reads three gets and posts their handlers. At the end of its scope it runs the three handlers, then the
/// connection's write loop, which they have woken, and last one send for all three responses.
/// </para>
/// <para>
/// A thread keeps the items only for a time slice, so that its other connections never wait long. After that, and if no queue is open,
/// they go to the <see cref="SharedRunQueue"/>.
/// </para>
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

    private static readonly SharedRunQueue OfProcess = new(PoolWorkers.ScheduleLast, Math.Max(2, Environment.ProcessorCount));

    [ThreadStatic]
    private static RunQueue? _ofThread;

    private readonly Queue<RunItem> _items = [];
    private readonly Queue<RunItem> _pinned = [];
    private readonly Queue<Action> _last = [];
    private readonly TimeProvider _time;
    private readonly SharedRunQueue _shared;
    private bool _isOpen;
    private bool _isBulkRound;
    private long _postedCount;
    private long _busyUntil;
    private long _sliceStartedAt;
    private long _closedAt;

    internal RunQueue(TimeProvider time, SharedRunQueue? shared = null) => (_time, _shared) = (time, shared ?? OfProcess);

    public static bool IsOpen => Open is not null;

    /// <summary>Whether this thread has posted work that it has yet to run.</summary>
    public static bool HasWork => Open is { _items.Count: > 0 } or { _pinned.Count: > 0 };

    /// <summary>Whether this thread has used its slice. A loop should then <see cref="LeaveAsync"/>.</summary>
    public static bool IsSliceOver => Open is { } queue
        && queue._time.GetTimestamp() is var now && (now < queue._busyUntil || now - queue._sliceStartedAt > SliceTicks);

    /// <inheritdoc cref="SharedRunQueue.IsBacklogged"/>
    public static bool IsBacklogged => Shared.IsBacklogged;

    /// <summary>Whether events and slices must wait in <see cref="BulkTurnAsync"/>, because this thread or the pool is busy.</summary>
    public static bool IsBulkTurnOver => Open is { } queue && (IsSliceOver || !(queue._isBulkRound || Shared.IsEmpty));

    private static SharedRunQueue Shared => _ofThread?._shared ?? OfProcess;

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
        queue._postedCount++;
        if (queue._items.Count >= BatchMax)
        {
            ShareAll(queue._items);
        }
    }

    /// <summary>Posts work that frees buffers. It stays on this thread, or thousands of streams would fill theirs before it runs.</summary>
    public static void PostPinned(Action<object?> work, object? state)
    {
        if (Open is { } queue)
        {
            queue._pinned.Enqueue(new RunItem(work, state));
        }
        else
        {
            Share(work, state);
        }
    }

    /// <summary>Runs work on the pool, behind all calls that have begun.</summary>
    public static void Share(Action<object?> work, object? state) => Shared.Add(new RunItem(work, state), RunLane.Begun);

    /// <summary>Runs work on this thread after the posted items, so that they share it. Returns false if no queue is open.</summary>
    public static bool TryPostLast(Action work)
    {
        Open?._last.Enqueue(work);
        return Open is not null;
    }

    /// <summary>Hands the posted items to the pool, since this thread will not get to them soon.</summary>
    public static void Spill()
    {
        if (Open is { } queue)
        {
            ShareAll(queue._items);
            ShareAll(queue._pinned);
        }
    }

    /// <summary>Handles a connection's new input in an open queue that has time left: this thread's, or else one on the pool.</summary>
    /// <param name="mayOpen">Whether this thread may open its queue. If so, it must hold no lock.</param>
    /// <param name="hasBegun">Whether the input continues work that has begun, and so goes ahead of other input that waits.</param>
    /// <param name="isTransfer">Whether it belongs to a large request or event, and so waits in a lane of its own.</param>
    public static Awaiter EnterAsync(bool mayOpen, bool hasBegun = false, bool isTransfer = false)
    {
        if (hasBegun && Shared.Has(RunLane.Input))
        {
            return YieldAsync();
        }

        if (Open is null && mayOpen)
        {
            return isTransfer
                ? new(static continuation => EnterAndRun(continuation, ShareTransfer))
                : new(static continuation => EnterAndRun(continuation, ShareInput));
        }

        var mustWait = Open is null || IsSliceOver || Shared.Has(RunLane.Begun);
        return mustWait ? new(isTransfer ? ShareTransfer : ShareInput) : default;
    }

    /// <summary>Continues on the pool behind other streams' events, or their large responses. Both take turns with requests.</summary>
    public static Awaiter BulkTurnAsync(bool when, bool isEvent) => !when ? default
        : isEvent ? new(static continuation => Shared.Add(new RunItem(Invoke, continuation), RunLane.Events))
        : new(static continuation => Shared.Add(new RunItem(Invoke, continuation), RunLane.Responses));

    /// <summary>Continues as a posted item.</summary>
    public static Awaiter YieldAsync() => new(PostContinuation);

    /// <summary>Continues on the pool before long work, so that nothing in this thread's queue waits for it.</summary>
    public static Awaiter LeaveAsync(bool when) =>
        when && Open is not null ? new(static continuation => Shared.RunOutside(continuation)) : default;

    /// <summary>Runs rounds on the pool until a slice is over, and at most one cycle.</summary>
    /// <remarks>A round may be much shorter than a TLS handshake. If both took single turns, the lanes would get little time.</remarks>
    internal static void RunRounds(SharedRunQueue shared)
    {
        var time = _ofThread?._time ?? TimeProvider.System;
        var (startedAt, roundsLeft) = (time.GetTimestamp(), SharedRunQueue.CycleRounds);
        do
        {
            RunRound(shared);
        }
        while (--roundsLeft > 0 && !shared.IsEmpty && time.GetTimestamp() - startedAt < SliceTicks);
    }

    /// <summary>Runs one round, with a whole slice. An item that it does not get to keeps its place.</summary>
    private static void RunRound(SharedRunQueue shared)
    {
        using var scope = Enter();
        var queue = _ofThread!; // Enter has set it.
        (queue._sliceStartedAt, queue._busyUntil) = (queue._time.GetTimestamp(), 0);
        var lane = shared.TakeTurn();
        queue._isBulkRound = lane is RunLane.Events or RunLane.Responses;

        // While calls wait, input may add only a round of them. Pings and window updates add none.
        var isInput = lane is RunLane.Input or RunLane.Transfers;
        var postedMax = isInput && shared.Has(RunLane.Begun) ? queue._postedCount + SharedRunQueue.RoundItems : long.MaxValue;
        for (var count = 0; count < SharedRunQueue.RoundItems && shared.TryTake(lane, out var item); count++)
        {
            item.Work(item.State);
            while (queue._isBulkRound && queue._pinned.TryDequeue(out var pinned))
            {
                pinned.Work(pinned.State); // While the slice is in the cache.
            }

            if (IsSliceOver || queue._postedCount >= postedMax)
            {
                break;
            }
        }
    }

    /// <summary>Gives this thread another queue, and returns the former. A simulator runs the threads of many processes on one.</summary>
    internal static RunQueue? Exchange(RunQueue? queue) => Interlocked.Exchange(ref _ofThread, queue);

    private static void ShareAll(Queue<RunItem> items)
    {
        while (items.TryDequeue(out var item))
        {
            Shared.Add(item, RunLane.Begun);
        }
    }

    private static void PostContinuation(Action continuation) => Post(Invoke, continuation);

    private static void Invoke(object? action) => ((Action)action!)();

    private static void ShareInput(Action continuation) => Shared.Add(new RunItem(Invoke, continuation), RunLane.Input);

    private static void ShareTransfer(Action continuation) => Shared.Add(new RunItem(Invoke, continuation), RunLane.Transfers);

    private static void EnterAndRun(Action continuation, Action<Action> share)
    {
        using var scope = Enter();
        if (IsSliceOver)
        {
            share(continuation);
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
            while (_items.Count + _pinned.Count + _last.Count > 0)
            {
                if (_items.Count > 0 && IsSliceOver)
                {
                    ShareAll(_items);
                }
                else if (_items.TryDequeue(out var item) || _pinned.TryDequeue(out item))
                {
                    item.Work(item.State);
                }
                else
                {
                    _last.Dequeue()();
                }
            }
        }
#pragma warning disable CA1031 // It must not reach whoever has opened the queue. It ends the process, as on the thread pool.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            _shared.RunOutside(ExceptionDispatchInfo.Capture(failure).Throw);
        }

        _isBulkRound = false;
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
