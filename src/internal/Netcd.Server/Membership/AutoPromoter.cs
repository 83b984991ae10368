using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Cluster;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Transport;

namespace Netcd.Server.Membership;

/// <summary>Promotes the learners with an <see cref="AutoPromotionMark"/> as soon as they have caught up. Driver thread only.</summary>
/// <remarks>
/// Followers try too, because an etcd leader promotes only on request. Any netcd also sets the learner flag of a member that lacks it.
/// </remarks>
internal sealed class AutoPromoter(
    int electionTicks,
    ClusterMembership membership,
    MembershipChanges changes,
    LearnerPromotion promotion,
    Proposer proposals,
    IPeerTransport peers,
    TimeProvider time,
    ILogger logger,
    CancellationToken stopping)
{
    private readonly BackgroundJob _requests = new("promotion of learners", JobFailure.IsLogged, time, logger);
    private int _ticksToWait; // The delay after an attempt, until it has a result or can be retried.
    private Task<ProposalResult.Failed?>? _readIndex;

    /// <summary>Call it on each tick.</summary>
    public void Observe(RaftNode node)
    {
        promotion.Progress.Observe(node);
        if (node.Configuration.Learners.IsEmpty)
        {
            (_readIndex, _ticksToWait) = (null, 0);
            return;
        }

        if (_ticksToWait > 0)
        {
            _ticksToWait--;
            return;
        }

        if (FindUnflaggedLearner(node) is { } unflagged)
        {
            RestoreFlag(unflagged);
            return;
        }

        _readIndex = null;
        var learners = node.Configuration.Learners.Where(AutoPromotionMark.IsOn);
        if (node.Role == RaftRole.Leader && learners.FirstOrDefault(promotion.IsReady) is var ready && ready != MemberId.None)
        {
            _ticksToWait = 2 * electionTicks; // Another change may be pending. The promotion is then proposed again.
            _ = promotion.ProposeAsync(ready);
        }
        else if (node.Role != RaftRole.Leader && _requests.CanStart()
            && learners.Where(learner => learner == membership.Id || peers.ActiveSince(learner) is not null).ToArray() is [_, ..] reachable)
        {
            _ticksToWait = electionTicks;
            _requests.Start(() => RequestPromotionsAsync(reachable));
        }
    }

    /// <summary>Finds a Raft learner that the membership records as a voter.</summary>
    private MemberRecord? FindUnflaggedLearner(RaftNode node) => node.Leader == MemberId.None ? null : node.Configuration.Learners
        .Select(learner => membership.Current.Members.GetValueOrDefault(learner))
        .FirstOrDefault(static record => record is { IsLearner: false });

    /// <summary>Waits for a read index first: a member that replays old entries would flag a member that is a voter by now.</summary>
    private void RestoreFlag(MemberRecord unflagged)
    {
        _readIndex ??= proposals.ConfirmLeadershipAsync(CancellationToken.None).AsTask();
        if (_readIndex is { IsCompletedSuccessfully: true, Result: null })
        {
            _ticksToWait = 2 * electionTicks;
            _ = changes.RestoreLearnerFlagAsync(unflagged, CancellationToken.None).AsTask();
        }

        _readIndex = _readIndex.IsCompleted ? null : _readIndex;
    }

    private async Task RequestPromotionsAsync(MemberId[] learners)
    {
        foreach (var learner in learners)
        {
            await promotion.PromoteAsync(learner, isForwarded: false, stopping);
        }
    }
}
