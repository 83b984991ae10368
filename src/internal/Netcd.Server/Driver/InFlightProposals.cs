using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Server.Proposals;

namespace Netcd.Server.Driver;

/// <summary>
/// Tracks this member's proposals that were handed to a leader, and proposes again those that were provably lost with it (decision 92).
/// Driver thread only.
/// </summary>
/// <remarks>
/// <para>
/// The proof: a proposal that is bound to a term becomes an entry of that term, or none at all. Terms never decrease along the log. So once
/// this member has applied an entry of a later term without meeting the proposal, no log will ever commit it.
/// </para>
/// <para>
/// A repeat keeps its place: newer proposals wait for it, and it fails instead if a newer one of its term may have been applied.
/// </para>
/// <para>
/// Without that proof, a request fails early only if it cannot be applied after a later write. Otherwise it waits for its timeout.
/// </para>
/// </remarks>
internal sealed class InFlightProposals(
    RaftNode node, PendingProposals pending, ExitedPeers exited, MemberOptions options, TimeProvider time, ILogger logger)
{
    private readonly Queue<Sent> _sent = []; // Oldest first, so their terms never decrease.
    private readonly List<ulong> _lost = [];
    private readonly List<Sent> _unbound = []; // Of past terms. Their former leader may still forward them.
    private Sent _newest;
    private ulong _ledTerm; // 0 unless this member is the leader.
    private long _tickedAt = time.GetTimestamp();
    private bool _wasPaused;

    /// <summary>Whether <see cref="ProposeLostAgain"/> has something to do.</summary>
    public bool HasLost => _lost.Count > 0 && !MayHaveBeenPaused;

    /// <summary>Whether a proposal of an earlier term may yet be proposed again, so that newer ones must wait.</summary>
    public bool HoldsNewer => _lost.Count > 0 || (_sent.Count > 0 && _newest.IsBound && _newest.Term < node.Term);

    /// <summary>After a pause of the process, timers and sockets need a tick to report which callers have left meanwhile.</summary>
    private bool MayHaveBeenPaused => _wasPaused || time.GetElapsedTime(_tickedAt) > options.TickGapMax;

    /// <summary>Records a proposal that was just handed to Raft.</summary>
    public void Add(ulong requestId)
    {
        DropAnswered();
        _sent.Enqueue(_newest = new Sent(requestId, node.Term, node.Leader, node.BindsProposalsToTerm));
    }

    /// <inheritdoc cref="PendingProposals.TryWithdraw"/>
    public bool TryWithdraw(Proposal proposal) => pending.TryWithdraw(proposal.RequestId);

    /// <summary>Call it when a snapshot replaces the state. The snapshot may contain any proposal that is not yet proven lost.</summary>
    public void OnSnapshot() => ForbidRepeat(_sent.Select(static sent => sent.RequestId));

    /// <summary>Sorts out the proposals of terms that have ended. Call it between two batches of entries.</summary>
    public void Observe()
    {
        if (_ledTerm == node.Term && node.Role != RaftRole.Leader)
        {
            FailOwnAppends(); // This leader has stepped down without a successor.
        }

        _ledTerm = node.Role == RaftRole.Leader ? node.Term : 0;
        var unboundCount = _unbound.Count;
        while (_sent.TryPeek(out var oldest) && oldest.Term < node.LastApplied.Term)
        {
            _sent.Dequeue();
            if (!pending.IsWaiting(oldest.RequestId))
            {
                FailLost(); // This one has overtaken them, as after a lost connection.
            }
            else if (!oldest.IsBound)
            {
                _unbound.Add(oldest);
            }
            else if (pending.FindRepeatable(oldest.RequestId) is not null)
            {
                _lost.Add(oldest.RequestId);
            }
            else
            {
                pending.Complete(oldest.RequestId, ProposalResult.TimedOutByLeaderFailure);
            }
        }

        if (_unbound.Count > unboundCount)
        {
            FailThoseOfExitedLeaders();
        }
    }

    /// <summary>Call it only while a leader accepts proposals, and before newer ones.</summary>
    public void ProposeLostAgain()
    {
        if (!HasLost)
        {
            return;
        }

        var count = 0;
        foreach (var requestId in _lost)
        {
            if (pending.FindRepeatable(requestId) is { } data)
            {
                node.Propose(data);
                Add(requestId);
                count++;
            }
            else
            {
                pending.Complete(requestId, ProposalResult.TimedOutByLeaderFailure);
            }
        }

        _lost.Clear();
        if (count > 0)
        {
            MemberLog.ProposedAgain(logger, count, node.Term);
        }
    }

    /// <summary>Counts one tick of the clock.</summary>
    public void Tick()
    {
        var gap = time.GetElapsedTime(_tickedAt);
        if (_wasPaused && gap > options.TickGapMax)
        {
            FailLost(); // On a member whose ticks are always late, they would hold up newer proposals for ever.
        }

        _wasPaused = gap > options.TickGapMax;
        _tickedAt = time.GetTimestamp();
        if (_wasPaused && gap > options.ElectionTimeout)
        {
            // A paused machine misses the resets of the callers that leave, and TCP repeats those only seconds later.
            ForbidRepeat(_sent.Select(static sent => sent.RequestId).Concat(_lost));
        }

        DropAnswered();
        FailThoseOfExitedLeaders();
    }

    private void ForbidRepeat(IEnumerable<ulong> requestIds)
    {
        foreach (var requestId in requestIds)
        {
            pending.ForbidRepeat(requestId);
        }
    }

    private void FailLost()
    {
        _lost.ForEach(requestId => pending.Complete(requestId, ProposalResult.TimedOutByLeaderFailure));
        _lost.Clear();
    }

    private void DropAnswered()
    {
        while (_sent.TryPeek(out var oldest) && !pending.IsWaiting(oldest.RequestId))
        {
            _sent.Dequeue();
        }
    }

    /// <summary>They have their place in the log, so any later write comes after them.</summary>
    private void FailOwnAppends()
    {
        foreach (var sent in _sent)
        {
            if (sent.Term == _ledTerm)
            {
                pending.Complete(sent.RequestId, ProposalResult.TimedOutByLostConnection);
            }
        }
    }

    private void FailThoseOfExitedLeaders()
    {
        foreach (var sent in _unbound)
        {
            if (exited.HasLeftNothing(sent.Leader, sent.Term))
            {
                pending.Complete(sent.RequestId, ProposalResult.TimedOutByLeaderFailure);
            }
        }

        _unbound.RemoveAll(sent => !pending.IsWaiting(sent.RequestId));
    }

    private readonly record struct Sent(ulong RequestId, ulong Term, MemberId Leader, bool IsBound);
}
