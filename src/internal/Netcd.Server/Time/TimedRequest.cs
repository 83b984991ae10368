using System.Runtime.CompilerServices;

namespace Netcd.Server.Time;

/// <summary>A client's request, which adds up where its time goes (decision 80). It allocates nothing, and may be started again.</summary>
/// <remarks>The handler writes it, and the driver does while the handler waits. A race after a timeout can only skew the phases.</remarks>
public abstract class TimedRequest
{
    private WaitClock? _clock; // Null unless it runs.
    private InlineArray5<long> _spent; // By phase.
    private RequestPhase _phase;
    private Wait _wait;
    private long _startedAt;
    private long _enteredAt;
    private long _waitingSince; // By the wait clock.
    private (long Quorum, long Disk) _backpressureBefore;

    private enum Wait
    {
        None,
        Inbox,
        Commit,
        ReadIndex,
    }

    /// <summary>Whether it reads or writes keys or leases. Other calls, such as a login, take long by design.</summary>
    public abstract bool IsKeyRequest { get; }

    /// <summary>Whether the client's own deadline has passed, so that it has left, even if its connection does not show that.</summary>
    public virtual bool IsPastDeadline => false;

    /// <summary>The request ID in its last proposal, or 0.</summary>
    public ulong EntryId { get; private set; }

    internal bool IsRunning => _clock is not null;

    /// <summary>Describes the request for the log, without values or secrets. Only a slow one is asked.</summary>
    public abstract RequestSummary Summarize();

    /// <summary>Counts the time from now on toward a phase.</summary>
    public void Enter(RequestPhase phase)
    {
        if (phase != _phase && _clock is { } clock)
        {
            Enter(phase, clock.Time.GetTimestamp());
        }
    }

    internal void Start(WaitClock clock)
    {
        _spent = default;
        _phase = RequestPhase.Queue;
        _wait = Wait.None;
        _startedAt = _enteredAt = clock.Time.GetTimestamp();
        EntryId = 0;
        _clock = clock;
    }

    /// <summary>Returns the whole time, in the unit of timestamps.</summary>
    internal long Stop(long timestamp)
    {
        _clock = null;
        Enter(RequestPhase.Queue, timestamp);
        var total = timestamp - _startedAt;
        var others = -_spent[(int)RequestPhase.Queue];
        foreach (var spent in _spent)
        {
            others += spent;
        }

        _spent[(int)RequestPhase.Queue] = Math.Max(total - others, 0);
        return total;
    }

    /// <summary>After <see cref="Stop"/>, returns the time of a phase in the unit of timestamps.</summary>
    internal long SpentIn(RequestPhase phase) => _spent[(int)phase];

    internal void BeginProposal(ulong requestId)
    {
        EntryId = requestId;
        BeginWait(Wait.Inbox);
    }

    internal void BeginReadIndex() => BeginWait(Wait.ReadIndex);

    /// <summary>Call it when Raft gets the proposal.</summary>
    internal void LeaveInbox(long now)
    {
        if (_wait == Wait.Inbox && _clock is { } clock)
        {
            var (quorum, disk) = clock.MeasureBackpressure(now);
            _spent[(int)RequestPhase.Quorum] += Math.Max(quorum - _backpressureBefore.Quorum, 0);
            _spent[(int)RequestPhase.Disk] += Math.Max(disk - _backpressureBefore.Disk, 0);
            _waitingSince = now;
            _wait = Wait.Commit;
        }
    }

    /// <summary>Ends the wait for Raft, if there is one. What the disk has not taken of it counts toward the quorum.</summary>
    /// <param name="diskTime">How long the request waited for the disk; null if it has failed, so that this is not known.</param>
    internal void EndWait(long? diskTime)
    {
        if (_wait == Wait.None || _clock is not { } clock)
        {
            return;
        }

        var now = clock.Now;
        LeaveInbox(now);
        var waited = Math.Max(now - _waitingSince, 0);
        var disk = Math.Clamp(diskTime ?? clock.MeasureUnsynced(now), 0, waited);
        _spent[(int)RequestPhase.Disk] += disk;
        _spent[(int)RequestPhase.Quorum] += waited - disk;
        _wait = Wait.None;
    }

    private void BeginWait(Wait wait)
    {
        if (_clock is { } clock)
        {
            Enter(RequestPhase.Queue);
            _waitingSince = clock.Now;
            _backpressureBefore = clock.MeasureBackpressure(_waitingSince);
            _wait = wait;
        }
    }

    private void Enter(RequestPhase phase, long timestamp)
    {
        _spent[(int)_phase] += timestamp - _enteredAt;
        _enteredAt = timestamp;
        _phase = phase;
    }
}
