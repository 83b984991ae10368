using System.Collections.Concurrent;
using System.Diagnostics;
using Netcd.Server.Scheduling;
using Netcd.Server.Time;

namespace Netcd.Server.Proposals;

/// <summary>The requests of this member's clients that wait for their command to be applied. Thread-safe.</summary>
/// <remarks>
/// All requests have the same timeout, so the oldest always expires first, and one timer and one queue serve them all. The timer is
/// stopped while no request waits.
/// </remarks>
internal sealed class PendingProposals : IDisposable
{
    private static readonly TimeSpan SweepInterval = TimeSpan.FromMilliseconds(100);

    private readonly TimeProvider _time;
    private readonly TimeSpan _timeout;
    private readonly Func<long, ProposalResult.Failed> _causeOfTimeout;
    private readonly IMemberThreads _threads;
    private readonly ITimer _sweeper;
    private readonly ConcurrentDictionary<ulong, Waiter> _waiters = new();
    private readonly ConcurrentQueue<(ulong RequestId, long StartedAt, TimeSpan Extension)> _oldestFirst = new();
    private long _extensionTicks; // The sum of all extensions so far.
    private long _failures;
    private long _foreignResults;
    private int _count; // The dictionary's Count would take all of its locks.
    private volatile bool _stopped;
    private int _isSweeping; // 1 while the timer runs.

    /// <param name="time">The clock.</param>
    /// <param name="timeout">The request timeout.</param>
    /// <param name="causeOfTimeout">Returns the likely cause of a timeout, given when the request was made.</param>
    /// <param name="threads">The member's scheduler.</param>
    public PendingProposals(
        TimeProvider time,
        TimeSpan timeout,
        Func<long, ProposalResult.Failed> causeOfTimeout,
        IMemberThreads threads)
    {
        _threads = threads;
        _causeOfTimeout = causeOfTimeout;
        _time = time;
        _timeout = timeout;
        _sweeper = time.CreateTimer(_ => Sweep(), state: null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>The number of waiting requests.</summary>
    public int Count => Volatile.Read(ref _count);

    /// <summary>The number of failed requests.</summary>
    public long Failures => Interlocked.Read(ref _failures);

    /// <summary>The number of applied writes for which nobody waited here: those of other members, and the few that timed out.</summary>
    public long ForeignResults => Volatile.Read(ref _foreignResults);

    private TimeSpan Extension => new(Volatile.Read(ref _extensionTicks));

    /// <summary>Extends the timeout of all waiting requests, by a time in which the driver has worked on an earlier entry.</summary>
    public void Extend(TimeSpan time) => Interlocked.Add(ref _extensionTicks, time.Ticks);

    /// <summary>Counts a request that is rejected before it waits.</summary>
    public ProposalResult.Failed Reject(ProposalResult.Failed result)
    {
        Interlocked.Increment(ref _failures);
        return result;
    }

    /// <summary>Registers a waiter. Call it before posting the proposal, or the result could be missed.</summary>
    /// <param name="requestId">The proposal's request ID.</param>
    /// <param name="completeInline">Whether the continuation is short enough for the completing thread.</param>
    /// <param name="request">Times the wait, if a client waits.</param>
    /// <param name="repeatable">Null for a request that is never proposed again.</param>
    public Task<ProposalResult> Add(
        ulong requestId, bool completeInline = false, TimedRequest? request = null, RepeatableWrite? repeatable = null)
    {
        Interlocked.Increment(ref _count);
        var waiter = new Waiter(request, _threads, completeInline) { Repeatable = repeatable };
        _waiters[requestId] = waiter;
        _oldestFirst.Enqueue((requestId, _time.GetTimestamp(), Extension));
        StartSweeping();
        if (_stopped)
        {
            Complete(requestId, ProposalResult.Stopped); // It may have been added just after Stop failed all waiters.
        }

        return waiter.Task;
    }

    /// <summary>Whether a request of this member still has a waiter.</summary>
    public bool IsWaiting(ulong requestId) => _waiters.ContainsKey(requestId);

    /// <summary>Whether a request still has a waiter whose caller has not left.</summary>
    public bool IsAwaited(ulong requestId) => _waiters.TryGetValue(requestId, out var waiter) && !waiter.Task.IsCompleted;

    /// <summary>Returns whether nobody waits for a proposal that was not made yet. If its caller has left, it ends the wait.</summary>
    public bool TryWithdraw(ulong requestId)
    {
        if (_waiters.TryGetValue(requestId, out var waiter) && waiter.Repeatable is { CallerLeft.IsCancellationRequested: true })
        {
            Complete(requestId, ProposalResult.TimedOutByLeaderFailure);
        }

        return !IsAwaited(requestId);
    }

    /// <summary>Returns the data of a proposal whose caller still waits, unless it must not be proposed again.</summary>
    public ReadOnlyMemory<byte>? FindRepeatable(ulong requestId) =>
        _waiters.TryGetValue(requestId, out var waiter) && waiter.Repeatable is { } write && !write.HasCallerLeft(waiter.Request)
            ? write.Data
            : (ReadOnlyMemory<byte>?)null;

    /// <summary>Records that a proposal may be committed although its waiter has no result, or that its caller may have left.</summary>
    public void ForbidRepeat(ulong requestId)
    {
        if (_waiters.TryGetValue(requestId, out var waiter))
        {
            waiter.Repeatable = null;
        }
    }

    /// <summary>Records that the caller has left. The request still counts as pending, and as failed if it times out.</summary>
    public void Abandon(ulong requestId)
    {
        if (_waiters.TryGetValue(requestId, out var waiter))
        {
            waiter.EndWait(hasFailed: true);
            waiter.TrySetCanceled();
        }
    }

    /// <summary>Returns a request's trace span, or null if it is not this member's or is not traced.</summary>
    public Activity? SpanOf(ulong requestId) =>
        _waiters.TryGetValue(requestId, out var waiter) ? waiter.Task.AsyncState as Activity : null;

    /// <summary>Returns the timed request that waits for a proposal, or null.</summary>
    public TimedRequest? RequestOf(ulong requestId) => _waiters.TryGetValue(requestId, out var waiter) ? waiter.Request : null;

    /// <summary>Completes a waiter. Does nothing if the request is another member's or has timed out.</summary>
    public void Complete(ulong requestId, ProposalResult result)
    {
        if (_waiters.TryRemove(requestId, out var waiter))
        {
            Interlocked.Decrement(ref _count);
            if (result is ProposalResult.Failed)
            {
                Interlocked.Increment(ref _failures);
            }

            waiter.EndWait(hasFailed: result is ProposalResult.Failed);
            waiter.Complete(result);
        }
        else if (requestId != 0 && result is ProposalResult.V2Applied or ProposalResult.V3Applied)
        {
            Interlocked.Increment(ref _foreignResults);
        }
    }

    /// <summary>Fails all current and future waiters, because nothing more will be applied.</summary>
    public void Stop()
    {
        _stopped = true;
        FailAll(ProposalResult.Stopped);
    }

    /// <summary>Fails all current waiters.</summary>
    public void FailAll(ProposalResult.Failed result)
    {
        foreach (var requestId in _waiters.Keys.Order()) // In request order, so that a simulation is deterministic.
        {
            Complete(requestId, result);
        }
    }

    public void Dispose() => _sweeper.Dispose();

    private void StartSweeping()
    {
        if (Volatile.Read(ref _isSweeping) == 0 && Interlocked.Exchange(ref _isSweeping, 1) == 0)
        {
            _sweeper.Change(SweepInterval, Timeout.InfiniteTimeSpan);
        }
    }

    private void Sweep()
    {
        FailTimedOut();
        Volatile.Write(ref _isSweeping, 0);
        if (!_oldestFirst.IsEmpty)
        {
            StartSweeping();
        }
    }

    private void FailTimedOut()
    {
        while (_oldestFirst.TryPeek(out var oldest) && !IsStillWaiting(oldest.RequestId, oldest.StartedAt, oldest.Extension))
        {
            _oldestFirst.TryDequeue(out _);
            if (IsWaiting(oldest.RequestId))
            {
                Complete(oldest.RequestId, _causeOfTimeout(oldest.StartedAt));
            }
        }
    }

    private bool IsStillWaiting(ulong requestId, long startedAt, TimeSpan earlierExtension) =>
        _waiters.ContainsKey(requestId) && _time.GetElapsedTime(startedAt) < _timeout + Extension - earlierExtension;

    private sealed class Waiter(TimedRequest? request, IMemberThreads threads, bool isShort)
        : InlineCompletion<ProposalResult>(threads, isShort, Activity.Current)
    {
        /// <summary>Null once the wait has ended, so that an abandoned waiter does not keep its call in memory.</summary>
        public TimedRequest? Request { get; private set; } = request;

        /// <summary>Also null once the wait has ended.</summary>
        public RepeatableWrite? Repeatable { get; set; }

        public void EndWait(bool hasFailed)
        {
            Repeatable = null;
            Request?.EndWait(diskTime: hasFailed ? null : 0);
            Request = null;
        }
    }
}
