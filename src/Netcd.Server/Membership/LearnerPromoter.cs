using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Transport;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Membership;

/// <summary>Promotes a learner to a voter as soon as it has caught up. Driver thread only.</summary>
/// <remarks>
/// The leader measures catch-up in rounds (thesis §4.2.1). A learner has caught up when it receives, within one election timeout, all
/// that the log held at the start of a round. Other members request the promotion from the leader, because an etcd leader promotes only
/// on request. Any netcd also restores a learner flag that an etcd has lost.
/// </remarks>
internal sealed class LearnerPromoter(
    MemberId self,
    int electionTicks,
    ClusterMembership membership,
    MembershipChanges changes,
    IPeerTransport peers,
    IClusterInquiry inquiry,
    ILogger logger,
    CancellationToken stopping)
{
    private static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(3);

    private CatchUpRound? _round;
    private int _ticksToWait; // The delay after an attempt, until it has a result or can be retried.
    private volatile bool _isRequesting;

    /// <summary>Call it on each tick.</summary>
    public void Observe(RaftNode node)
    {
        if (node.Configuration.Learners.IsEmpty)
        {
            (_round, _ticksToWait) = (null, 0);
        }
        else if (_ticksToWait > 0)
        {
            _ticksToWait--;
        }
        else if (FindUnflaggedLearner(node) is { } unflagged)
        {
            _ticksToWait = 2 * electionTicks;
            _ = changes.RestoreLearnerFlagAsync(unflagged, CancellationToken.None).AsTask();
        }
        else if (node.Role == RaftRole.Leader)
        {
            PromoteIfCaughtUp(node);
        }
        else
        {
            _round = null;
            RequestPromotion(node);
        }
    }

    /// <summary>Finds a Raft learner that the membership records as a voter.</summary>
    private MemberRecord? FindUnflaggedLearner(RaftNode node) =>
        node.Leader != MemberId.None
        && membership.Current.Members.TryGetValue(node.Configuration.Learners[0], out var record) && !record.IsLearner
            ? record
            : null;

    private void PromoteIfCaughtUp(RaftNode node)
    {
        var learner = node.Configuration.Learners[0]; // etcd 3.4 allows one learner at a time.
        if (_round is null || _round.Learner != learner)
        {
            _round = new CatchUpRound(learner, node.Last.Index);
            return;
        }

        _round.Ticks++;
        if (MatchOf(learner, node) < _round.Target)
        {
            return;
        }

        if (_round.Ticks > electionTicks)
        {
            _round = new CatchUpRound(learner, node.Last.Index);
            return;
        }

        _round = null;
        _ticksToWait = 2 * electionTicks; // Another change may be pending. The promotion is then proposed again.
        MemberLog.Promotes(logger, learner);
        _ = changes.PromoteAsync(learner, CancellationToken.None).AsTask();
    }

    private static ulong MatchOf(MemberId learner, RaftNode node)
    {
        foreach (var progress in node.Progress())
        {
            if (progress.Id == learner)
            {
                return progress.Match;
            }
        }

        return 0;
    }

    /// <summary>Asks the leader, which knows the learner's progress, to promote it. Skipped while the learner is unreachable.</summary>
    private void RequestPromotion(RaftNode node)
    {
        var learner = node.Configuration.Learners[0];
        if (_isRequesting || (learner != self && peers.ActiveSince(learner) is null)
            || !membership.Current.Members.TryGetValue(node.Leader, out var leader))
        {
            return;
        }

        _ticksToWait = electionTicks;
        _isRequesting = true;
        _ = RequestPromotionAsync(leader, learner);
    }

    private async Task RequestPromotionAsync(MemberRecord leader, MemberId learner)
    {
        try
        {
            foreach (var url in leader.PeerUrls)
            {
                if (await inquiry.RequestPromotionAsync(url, learner, PeerTimeout, stopping))
                {
                    MemberLog.PromotedOnRequest(logger, leader.Id, learner);
                    return;
                }
            }
        }
        catch (OperationCanceledException)
        {
            // This member is stopping.
        }
        finally
        {
            _isRequesting = false;
        }
    }

    /// <summary>A catch-up round. Its target is the last log index at the start of the round.</summary>
    private sealed class CatchUpRound(MemberId learner, ulong target)
    {
        public MemberId Learner => learner;

        public ulong Target => target;

        public int Ticks { get; set; }
    }
}
