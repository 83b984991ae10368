using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;

namespace Netcd.SharedSource.Clients;

/// <summary>Decides when a client leaves a connection whose member is frozen, cut off or stuck. Thread-safe.</summary>
/// <remarks>
/// A slow or canceled call proves nothing, and neither does a silent watch: they only start a check. The client leaves if its member
/// fails a probe, an alternative then passes one, and its member fails again. So it stays during an election, and without a quorum.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "Stop ends the timer. Calls in progress still use the token sources.")]
internal sealed class HealthMonitor(IProbedConnection connection, ProbeTiming timing)
{
    private const long Never = long.MaxValue;

    /// <summary>After this long without a call, the client cannot tell when the term of its next response began.</summary>
    private static readonly TimeSpan TermAgeMax = TimeSpan.FromSeconds(1);

    private readonly object _gate = new();
    private readonly CancellationTokenSource _left = new();
    private CancellationTokenSource _overdue = new(Timeout.InfiniteTimeSpan, timing.Clock);
    private ITimer? _timer;
    private long _timerDueAt = Never;
    private long _waitingSince = Never;
    private long _servedAt = timing.Clock.GetTimestamp();
    private long _notBefore;
    private long _proofs;
    private ulong _term; // Zero if it is unknown.
    private long _termSeenAt;
    private int _calls;
    private int _watches;
    private int _round; // The checks in a row that found no member that serves.
    private bool _hasUnprovenRead;
    private bool _hasTimedOut;
    private bool _isChecking;
    private bool _isStopped;

    /// <summary>Canceled when the client leaves the connection.</summary>
    public CancellationToken Left => _left.Token;

    /// <summary>Grows with each proof that the member serves.</summary>
    public long Proofs => Volatile.Read(ref _proofs);

    /// <summary>Counts a call that waits for its response.</summary>
    /// <returns>A token that is canceled a while after a leader change.</returns>
    public CancellationToken BeginCall()
    {
        lock (_gate)
        {
            _calls++;
            if (_waitingSince == Never)
            {
                _waitingSince = timing.Clock.GetTimestamp();
                if (_waitingSince > After(_termSeenAt, TermAgeMax))
                {
                    _term = 0; // An election while the client was idle has lost none of its calls.
                }

                Schedule();
            }

            return _overdue.Token;
        }
    }

    /// <summary>After a call without a response, the check still takes place. So callers with short timeouts fail over too.</summary>
    public void EndCall(bool hasResponse)
    {
        lock (_gate)
        {
            if (--_calls == 0 && hasResponse)
            {
                _waitingSince = Never;
            }
        }
    }

    /// <summary>Counts a watch that starts, or with -1 one that ends.</summary>
    public void AddWatches(int count)
    {
        lock (_gate)
        {
            _watches += count;
            Schedule();
        }
    }

    /// <summary>Records a read that a member also answers while it is cut off.</summary>
    public void RecordLocalRead()
    {
        lock (_gate)
        {
            _hasUnprovenRead = true;
            Schedule();
        }
    }

    /// <summary>Records proof that the member serves: an event, or a response that needs a quorum.</summary>
    /// <param name="term">The Raft term of the response; zero if it is unknown.</param>
    public void RecordService(ulong term)
    {
        lock (_gate)
        {
            _proofs++;
            _servedAt = timing.Clock.GetTimestamp();
            _waitingSince = _calls > 0 ? _servedAt : Never;
            _hasUnprovenRead = false;
            (_round, _notBefore) = (0, 0);
            if (term > _term && _term != 0 && _calls > 0 && timing.IsEnabled && !_isStopped)
            {
                // A read that the member sent to the former leader may be lost, and an etcd reports that only after 7 s.
                _overdue.CancelAfter(timing.Grace);
                _overdue = new CancellationTokenSource(Timeout.InfiniteTimeSpan, timing.Clock);
            }

            if (term != 0)
            {
                _term = Math.Max(_term, term);
                _termSeenAt = _servedAt;
            }
        }
    }

    public void Stop()
    {
        lock (_gate)
        {
            _isStopped = true;
            _timer?.Dispose();
        }
    }

    private long After(long timestamp, TimeSpan time) => timestamp + (long)(time.TotalSeconds * timing.Clock.TimestampFrequency);

    private long FindDueTime()
    {
        var forCall = _waitingSince == Never ? Never : After(_waitingSince, timing.Timeout);
        var forSilence = _hasUnprovenRead ? After(_servedAt, timing.BusyInterval)
            : _watches > 0 ? After(_servedAt, timing.WatchInterval)
            : Never;
        return Math.Max(Math.Min(forCall, forSilence), _notBefore);
    }

    /// <summary>Only moves the timer forward. One that fires early sets itself again, which is cheaper than a change per call.</summary>
    private void Schedule()
    {
        if (_isChecking || _isStopped || !timing.IsEnabled)
        {
            return;
        }

        var dueAt = FindDueTime();
        if (dueAt < _timerDueAt)
        {
            _timerDueAt = dueAt;
            var ms = Math.Ceiling(timing.Clock.GetElapsedTime(timing.Clock.GetTimestamp(), dueAt).TotalMilliseconds);
            (_timer ??= CreateTimer()).Change(TimeSpan.FromMilliseconds(Math.Max(ms, 1)), Timeout.InfiniteTimeSpan);
        }
    }

    private ITimer CreateTimer()
    {
        // Checks are no part of the trace of the call that happens to be first.
        using AsyncFlowControl? flow = ExecutionContext.IsFlowSuppressed() ? null : ExecutionContext.SuppressFlow();
        return timing.Clock.CreateTimer(_ => OnTimer(), state: null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    private void OnTimer()
    {
        bool isCallWaiting;
        lock (_gate)
        {
            _timerDueAt = Never;
            var now = timing.Clock.GetTimestamp();
            if (_isChecking || _isStopped || FindDueTime() > now)
            {
                Schedule();
                return;
            }

            isCallWaiting = _waitingSince != Never;
            _waitingSince = _calls > 0 ? _waitingSince : Never;
            _hasUnprovenRead = false;
            _isChecking = true;
        }

        _ = CheckAsync(isCallWaiting);
    }

    private async Task CheckAsync(bool isCallWaiting)
    {
        // HttpClient starts a trace for each request without a parent. Below a parent that is not sampled, samplers record nothing.
        using var unsampled = new Activity("Netcd.HealthCheck").Start();
        var proofs = Proofs;
        try
        {
            if (!await ServesAsync(isCallWaiting, proofs).ConfigureAwait(false) && !Volatile.Read(ref _isStopped))
            {
                await TryAlternativeAsync(isCallWaiting, proofs).ConfigureAwait(false);
            }
        }
        finally
        {
            lock (_gate)
            {
                _isChecking = false;
                Schedule();
            }
        }
    }

    private async Task TryAlternativeAsync(bool isCallWaiting, long proofs)
    {
        var (alternative, isNew) = connection.FindAlternative(_round);

        // The first probe may include a handshake or an election. The second gives both members the same time.
        var isAlternativeServing = await ProbeAsync(alternative, timing.FirstTimeout, isCallWaiting).ConfigureAwait(false)
            && await ProbeAsync(alternative, timing.Timeout, isCallWaiting).ConfigureAwait(false);
        if (isAlternativeServing && !await ServesAsync(isCallWaiting, proofs).ConfigureAwait(false))
        {
            Leave(alternative);
            return;
        }

        if (isNew)
        {
            alternative.Close();
        }

        lock (_gate)
        {
            _notBefore = isAlternativeServing ? 0 : After(timing.Clock.GetTimestamp(), ProbeTiming.PauseAfter(_round++, isNew));
        }
    }

    /// <summary>Probes the connection's own member. Any other proof since the check began counts too.</summary>
    private async Task<bool> ServesAsync(bool isCallWaiting, long proofs)
    {
        using var timeout = new CancellationTokenSource(timing.Timeout, timing.Clock);
        if (!await connection.ProbeAsync(isCallWaiting, timeout.Token).ConfigureAwait(false) && Proofs == proofs)
        {
            _hasTimedOut = timeout.IsCancellationRequested;
            return false;
        }

        if (_hasTimedOut || timeout.IsCancellationRequested)
        {
            timing.DoubleTimeout();
        }

        _hasTimedOut = false;
        RecordService(term: 0);
        return true;
    }

    private async Task<bool> ProbeAsync(IProbedConnection alternative, TimeSpan limit, bool isCallWaiting)
    {
        using var timeout = new CancellationTokenSource(limit, timing.Clock);
        return await alternative.ProbeAsync(isCallWaiting, timeout.Token).ConfigureAwait(false);
    }

    private void Leave(IProbedConnection alternative)
    {
        lock (_gate)
        {
            _isStopped = true;
        }

        if (_hasTimedOut)
        {
            timing.DoubleTimeout();
        }

        try
        {
            connection.LeaveFor(alternative); // First, so that what is canceled finds the new connection.
        }
        finally
        {
            _left.Cancel();
        }
    }
}
