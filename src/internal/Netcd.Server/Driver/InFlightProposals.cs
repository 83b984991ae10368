using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Proposals;

namespace Netcd.Server.Driver;

/// <summary>
/// Tracks this member's proposals that were handed to the leader, whether that is this member or another. They may be lost with the
/// leader, and their clients then get a timely error. Driver thread only.
/// </summary>
/// <remarks>
/// They are never proposed again. The leader may have replicated one before it died, or may do so when it resumes, and applying it
/// twice is worse than an unknown outcome. Once an entry of a later term is applied here, all proposals that survived in the log are
/// applied too. The rest get a few more ticks, in which a leader that transferred leadership forwards late arrivals.
/// </remarks>
/// <param name="node">The Raft node.</param>
/// <param name="pending">The proposals that wait for a result.</param>
/// <param name="electionTicks">
/// The election timeout. All lost proposals fail within twice this time after the leader was last heard.
/// </param>
internal sealed class InFlightProposals(RaftNode node, PendingProposals pending, int electionTicks)
{
    private readonly Queue<ulong> _inFlight = [];
    private readonly List<ulong> _lost = [];
    private (ulong Term, MemberId Leader, bool IsSelf) _leadership;
    private ulong _lostTerm; // The last term in which a lost proposal was handed to a leader.
    private bool _isLeaderSuspected; // Until it is heard from again.
    private bool _awaitsForwarding; // Whether the leader of the lost proposals may still be running.
    private int _silentTicks;
    private int _ticksUntilFailure = int.MaxValue;

    /// <summary>Records a proposal that is being handed to the current leader.</summary>
    public void Add(ulong requestId)
    {
        while (_inFlight.TryPeek(out var oldest) && !pending.IsWaiting(oldest))
        {
            _inFlight.Dequeue();
        }

        _inFlight.Enqueue(requestId);
    }

    /// <summary>Whether a proposal's client still waits.</summary>
    public bool IsAwaited(ulong requestId) => pending.IsAwaited(requestId);

    /// <summary>Records that a message arrived from a member.</summary>
    public void OnMessageFrom(MemberId member)
    {
        if (member == _leadership.Leader)
        {
            (_silentTicks, _isLeaderSuspected) = (0, false);
        }
    }

    /// <summary>Records that the leader's process seems to have exited, so it will forward nothing.</summary>
    public void OnLeaderSuspected() => _isLeaderSuspected = true;

    /// <summary>Checks for a leader change. Call it before proposing anything new.</summary>
    public void Observe()
    {
        if (_leadership.Term == node.Term && _leadership.Leader == node.Leader)
        {
            return;
        }

        if (_inFlight.Count > 0)
        {
            _awaitsForwarding |= !_isLeaderSuspected;
            _lost.AddRange(_inFlight);
            _inFlight.Clear();
            _lostTerm = _leadership.Term;
            _ticksUntilFailure = Math.Min(_ticksUntilFailure, Math.Max((2 * electionTicks) - 1 - _silentTicks, 0));
            if (_leadership.IsSelf && _leadership.Term == node.Term)
            {
                FailLost(ProposalResult.TimedOutByLostConnection); // This leader heard from no quorum for an election timeout.
            }
            else if (_ticksUntilFailure == 0)
            {
                FailLost(ProposalResult.TimedOutByLeaderFailure);
            }
        }

        _leadership = (node.Term, node.Leader, node.Role == RaftRole.Leader);
        (_silentTicks, _isLeaderSuspected) = (0, false);
    }

    /// <summary>Records the term of an entry that is about to be applied.</summary>
    public void OnApplying(ulong term)
    {
        if (_lost.Count == 0 || term <= _lostTerm)
        {
            return;
        }

        if (_awaitsForwarding)
        {
            _ticksUntilFailure = Math.Min(_ticksUntilFailure, electionTicks / 2);
        }
        else
        {
            FailLost(ProposalResult.TimedOutByLeaderFailure);
        }
    }

    /// <summary>Counts one tick of the clock.</summary>
    public void Tick()
    {
        _silentTicks = node.Role == RaftRole.Leader ? 0 : _silentTicks + 1;
        if (_lost.Count > 0 && --_ticksUntilFailure <= 0)
        {
            FailLost(ProposalResult.TimedOutByLeaderFailure);
        }
    }

    private void FailLost(ProposalResult.Failed failed)
    {
        foreach (var requestId in _lost)
        {
            pending.Complete(requestId, failed);
        }

        _lost.Clear();
        _awaitsForwarding = false;
        _ticksUntilFailure = int.MaxValue;
    }
}
