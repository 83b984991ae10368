using Netcd.Wire;

namespace Netcd.Raft.Progress;

/// <summary>The leader's replication state and flow control for one member (etcd's Progress: probe, replicate, snapshot).</summary>
internal sealed class FollowerProgress(MemberId id, ulong next, int inflightMax)
{
    /// <summary>A probe without a response is repeated after a tick for each so many of its bytes.</summary>
    private const int ProbeBytesPerTick = 128 * 1024;

    /// <summary>Entries from the disk take memory until they are sent, so their window is small.</summary>
    private const int InflightFromDiskMax = 8;

    private readonly Inflights _inflights = new(inflightMax);
    private bool _isProbeSent;
    private long _probeWaitTicks;
    private ulong _pendingSnapshot; // The index of the snapshot in flight, or 0.

    public MemberId Id => id;

    public bool IsLearner { get; set; }

    /// <summary>The highest index known to be on the follower's disk.</summary>
    public ulong Match { get; private set; }

    /// <summary>The index of the next entry to send. Greater than <see cref="Match"/>.</summary>
    public ulong Next { get; private set; } = next;

    public ProgressState State { get; private set; } = ProgressState.Probe;

    /// <summary>Whether it has responded since the leader's last quorum check.</summary>
    public bool IsRecentlyActive { get; set; }

    public AppendDue Due { get; private set; }

    /// <summary>The last heartbeat round that it acknowledged, for linearizable reads.</summary>
    public ulong AckedRound { get; set; }

    /// <summary>The last round in which it had yet to show the leader's long entry.</summary>
    public ulong EarlyRound { get; set; }

    /// <summary>
    /// Whether it echoed the last heartbeat's context, as netcd and etcd 3.4 do and 2.3 does not. Reset when it is unreachable, since
    /// it may restart as a different program.
    /// </summary>
    public bool EchoesContext { get; private set; }

    /// <summary>Whether its last heartbeat response said that it avoids the leadership.</summary>
    public bool AvoidsLeadership { get; set; }

    /// <summary>Whether its last heartbeat response said that its disk takes no writes.</summary>
    public bool CannotWrite { get; set; }

    /// <summary>The ticks since its last heartbeat response; null before the first.</summary>
    public int? SilentTicks { get; private set; }

    /// <summary>Whether the next append repeats a probe that got no response. The follower may be dropping them (backpressure).</summary>
    public bool IsProbeRepeated { get; private set; }

    /// <summary>Whether the driver reads entries for it from the disk.</summary>
    public bool AwaitsRead { get; set; }

    public bool IsDiskWindowFull => _inflights.Count >= InflightFromDiskMax;

    public bool IsPaused => State switch
    {
        ProgressState.Probe => _isProbeSent,
        ProgressState.Replicate => _inflights.IsFull,
        ProgressState.Snapshot => true,
        _ => throw new InvariantViolatedException($"progress state {State}"),
    };

    public void MarkDue(AppendDue due) => Due = due > Due ? due : Due;

    /// <summary>Returns and clears what is due. If a paused follower misses an append, its next response marks one as due again.</summary>
    public AppendDue TakeDue()
    {
        var due = Due;
        Due = AppendDue.No;
        return due;
    }

    /// <summary>Records that entries up to <paramref name="lastIndex"/> were sent.</summary>
    public void OnEntriesSent(ulong lastIndex, long bytes)
    {
        if (State == ProgressState.Replicate)
        {
            Next = lastIndex + 1; // Optimistically assume that they arrive.
            _inflights.Add(lastIndex);
        }
        else
        {
            _isProbeSent = true;
            _probeWaitTicks = bytes / ProbeBytesPerTick;
        }
    }

    /// <summary>Records that a snapshot was sent instead of entries.</summary>
    public void OnSnapshotSent(ulong index)
    {
        ResetState(ProgressState.Snapshot);
        _pendingSnapshot = index;
    }

    /// <summary>Handles an acknowledgement. Returns false if it is stale.</summary>
    public bool Acknowledge(ulong index)
    {
        Next = Math.Max(Next, index + 1);
        if (index <= Match)
        {
            return false;
        }

        Match = index;
        _isProbeSent = false;
        if (State == ProgressState.Replicate)
        {
            _inflights.FreeTo(index);
        }
        else if (State == ProgressState.Probe || Match >= _pendingSnapshot)
        {
            ResetState(ProgressState.Replicate);
            Next = Match + 1;
        }

        return true;
    }

    /// <summary>Handles a rejection of the append at <paramref name="index"/>. Returns false if it is stale.</summary>
    /// <param name="index">The entry before those that were sent.</param>
    /// <param name="hint">The follower's last index.</param>
    public bool Reject(ulong index, ulong hint)
    {
        if (State == ProgressState.Replicate)
        {
            if (index <= Match)
            {
                return false;
            }

            BecomeProbe();
            return true;
        }

        if (index != Next - 1)
        {
            return false;
        }

        Next = Math.Max(1, Math.Min(index, hint + 1));
        _isProbeSent = false;
        IsProbeRepeated = false;
        return true;
    }

    /// <summary>Handles a heartbeat response. The first in a tick frees one slot of a full in-flight window.</summary>
    /// <returns>Whether it is the first in this tick. Each read brings a heartbeat, so only that one may cause a retransmission.</returns>
    public bool OnHeartbeatResponse(ReadOnlySpan<byte> context)
    {
        var isFirstInTick = SilentTicks != 0;
        EchoesContext = context.Length > 0;
        SilentTicks = 0;
        if (isFirstInTick && State == ProgressState.Replicate && _inflights.IsFull)
        {
            _inflights.FreeFirst();
        }

        return isFirstInTick;
    }

    public void Tick()
    {
        SilentTicks++;
        _probeWaitTicks--;
    }

    /// <summary>Allows the next probe without a response to the last one, once that has had time to arrive.</summary>
    public void Resume()
    {
        if (_isProbeSent && _probeWaitTicks <= 0)
        {
            _isProbeSent = false;
            IsProbeRepeated = true;
        }
    }

    /// <summary>Handles the loss of a message to this follower.</summary>
    public void ReportUnreachable()
    {
        EchoesContext = false;
        _probeWaitTicks = 0;
        if (State == ProgressState.Replicate)
        {
            BecomeProbe();
        }
    }

    /// <summary>Handles the result of sending a snapshot. Stays paused until the follower shows that it is alive.</summary>
    public void ReportSnapshot(bool isReceived)
    {
        if (State != ProgressState.Snapshot)
        {
            return;
        }

        var next = isReceived ? Math.Max(Match, _pendingSnapshot) + 1 : Match + 1;
        BecomeProbe();
        (Next, _isProbeSent) = (next, true);
    }

    private void BecomeProbe()
    {
        ResetState(ProgressState.Probe);
        Next = Match + 1;
    }

    private void ResetState(ProgressState state)
    {
        State = state;
        _isProbeSent = false;
        _probeWaitTicks = 0;
        IsProbeRepeated = false;
        _pendingSnapshot = 0;
        _inflights.Clear();
    }
}
