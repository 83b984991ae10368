using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Raft.Progress;
using Netcd.Raft.ReadIndex;

namespace Netcd.Raft.Roles;

/// <summary>The leader's state and logic for one term. Created for each term, so no state carries over.</summary>
/// <remarks>
/// Appends and heartbeats are only marked as due, and <see cref="Send"/> sends them. Each follower thus gets one append for a whole
/// batch of proposals and responses.
/// </remarks>
internal sealed class LeaderState
{
    private readonly RaftNodeState _member;
    private readonly RaftLog _log;
    private readonly ProgressTracker _followers;
    private readonly Replicator _replicator;
    private readonly PendingReads _reads;
    private readonly LeadershipTransfer _transfer;
    private readonly ProposalAppender _proposals;
    private int _elapsedTicks;
    private bool _isHeartbeatDue;

    public LeaderState(RaftNodeState member)
    {
        _member = member;
        _log = member.Log;
        _followers = new ProgressTracker(member.Id, member.Config.InflightMax);
        _followers.Reconfigure(member.Configuration, _log.LastIndex + 1, isActive: false);
        _replicator = new Replicator(member);
        _reads = new PendingReads(member, _followers);
        _transfer = new LeadershipTransfer(member, _followers);
        _proposals = new ProposalAppender(member);
    }

    public IList<FollowerProgress> Followers => _followers.All;

    /// <summary>Whether <see cref="Send"/> has anything to send.</summary>
    public bool HasMessagesDue
    {
        get
        {
            foreach (var follower in _followers.All)
            {
                if (follower.Due != AppendDue.No)
                {
                    return true;
                }
            }

            return _isHeartbeatDue;
        }
    }

    public bool IsTransferring => _transfer.IsInProgress;

    /// <summary>The highest index that a majority has synced without this member.</summary>
    public ulong SyncedByFollowers => _followers.ReachedByQuorum(static follower => follower.Match, own: 0);

    /// <summary>Whether a majority has responded within an election timeout, and can write.</summary>
    public bool HasWritingQuorum(bool countsLeader) => _followers.ReachedByQuorum(
        follower => !follower.CannotWrite && follower.SilentTicks <= _member.Config.ElectionTicks ? 1UL : 0,
        own: countsLeader ? 1UL : 0) > 0;

    /// <summary>
    /// Appends to the log. Returns false during a leadership transfer, after this member's removal, or when too much is uncommitted.
    /// </summary>
    public bool TryPropose(EntryType type, ReadOnlyMemory<byte> data)
    {
        if (IsTransferring || !_member.Configuration.Contains(_member.Id) || !_proposals.TryAppend(type, data))
        {
            return false;
        }

        _followers.MarkAllDue(AppendDue.WithEntries);
        return true;
    }

    /// <summary>
    /// Counts one tick. Returns false if no quorum was active for an election timeout, so the leader must step down (thesis §6.2).
    /// </summary>
    public bool Tick()
    {
        _isHeartbeatDue = _followers.All.Count > 0;
        if (_member.Config.Dialect == Dialect.Etcd23)
        {
            ResumeProbes();
        }

        _followers.Tick();
        _transfer.Tick();
        if (++_elapsedTicks < _member.Config.ElectionTicks)
        {
            return true;
        }

        _elapsedTicks = 0;
        return _followers.CheckQuorumActive() || !_member.Config.CheckQuorum;
    }

    public void HandleAppendResponse(Message response)
    {
        if (_followers.Find(response.From) is not { } follower || response.Previous.Index > _log.LastIndex)
        {
            return;
        }

        follower.IsRecentlyActive = true;
        if (response.Reject)
        {
            if (follower.Reject(response.Previous.Index, response.RejectHint))
            {
                follower.MarkDue(AppendDue.EvenIfEmpty);
            }

            return;
        }

        var wasPaused = follower.IsPaused;
        if (follower.Acknowledge(response.Previous.Index))
        {
            follower.MarkDue(wasPaused ? AppendDue.EvenIfEmpty : AppendDue.WithEntries);
            TryCommit();
            _transfer.SendTimeoutNowIfCaughtUp(follower);
        }
    }

    public void HandleHeartbeatResponse(Message response)
    {
        if (_followers.Find(response.From) is not { } follower)
        {
            return;
        }

        follower.IsRecentlyActive = true;
        follower.AvoidsLeadership = response.AvoidsLeadership;
        follower.CannotWrite = response.Reject;
        if (follower.OnHeartbeatResponse(response.Context.Span))
        {
            Retransmit(follower);
        }

        _reads.RecordAck(follower, response);
    }

    public void ReportUnreachable(MemberId member) => _followers.Find(member)?.ReportUnreachable();

    public void ReportSnapshot(MemberId member, bool isReceived) => _followers.Find(member)?.ReportSnapshot(isReceived);

    public IReadOnlyList<LogRead> TakeLogReads() => _replicator.TakeReads();

    public void OnLogRead(MemberId member, IReadOnlyList<Entry> entries)
    {
        if (_followers.Find(member) is { } follower)
        {
            _replicator.OnRead(follower, entries);
        }
    }

    public void ReadIndex(MemberId from, ReadOnlyMemory<byte> context) => _isHeartbeatDue |= _reads.Request(from, context);

    public ulong? FindReadIndexWith(MemberId sender) => _reads.FindIndexWith(sender);

    /// <summary>Whether leadership could be transferred to a member.</summary>
    public bool CanTransferTo(MemberId target) => _transfer.CanStart(target);

    public void TransferTo(MemberId target) => _transfer.Start(target);

    /// <summary>Handles a configuration change: probes new members, and checks whether a smaller quorum is already reached.</summary>
    public void Reconfigure()
    {
        _followers.Reconfigure(_member.Configuration, _log.LastIndex + 1, isActive: true);
        _transfer.Reconfigure();
        _reads.Early.OnReconfigured();
        TryCommit();
        _reads.Release();
    }

    /// <summary>
    /// Commits what a majority has on disk, counting the leader's own disk. Only an entry of the current term is committed by counting
    /// replicas (Raft §5.4.2).
    /// </summary>
    public void TryCommit()
    {
        var reached = _followers.ReachedByQuorum(static follower => follower.Match, own: _log.Stable);
        if (reached <= _log.Committed || _log.TermAt(reached) != _member.Term)
        {
            return;
        }

        _proposals.CommitTo(reached);
        _followers.MarkAllDue(AppendDue.EvenIfEmpty);
        _isHeartbeatDue |= _reads.RequestPostponed();
    }

    /// <summary>Queues the due heartbeats and appends in the outbox.</summary>
    public void Send()
    {
        if (_isHeartbeatDue)
        {
            _isHeartbeatDue = false;
            var context = _reads.BeginRound();
            foreach (var follower in _followers.All)
            {
                var commitsWithoutIt = follower.CannotWrite && !_member.CannotWrite && HasWritingQuorum(countsLeader: true);
                _replicator.SendHeartbeat(follower, context, _reads.Early.AskedIndex, commitsWithoutIt);
            }
        }

        foreach (var follower in _followers.All)
        {
            _replicator.SendDue(follower);
        }
    }

    private void Retransmit(FollowerProgress follower)
    {
        if (_member.Config.Dialect == Dialect.Etcd34)
        {
            follower.Resume(); // In the 2.3 dialect, each tick resumes it.
        }

        if (follower.Match < _log.LastIndex)
        {
            follower.MarkDue(AppendDue.EvenIfEmpty); // If earlier appends were lost, the rejection of this one reveals it.
            _replicator.ProbeDiskWindow(follower);
        }
    }

    private void ResumeProbes()
    {
        foreach (var follower in _followers.All)
        {
            follower.Resume();
        }
    }
}
