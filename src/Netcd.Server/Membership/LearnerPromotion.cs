using Netcd.Raft;
using Netcd.Raft.Roles;

namespace Netcd.Server.Membership;

/// <summary>Promotes a learner on request, if it has caught up. Thread-safe.</summary>
public sealed class LearnerPromotion
{
    private static readonly MembershipResult.Failed NotReady = new(MembershipFailure.LearnerNotReady);

    private readonly SharedComponents _shared;
    private readonly MembershipChanges _changes;
    private readonly Lock _gate = new();
    private (MemberId Learner, Task<MembershipResult> Result)? _proposal;

    internal LearnerPromotion(SharedComponents shared, MembershipChanges changes)
    {
        (_shared, _changes) = (shared, changes);
        Progress = new LearnerProgress(shared.Options.ElectionTicks);
    }

    internal LearnerProgress Progress { get; }

    private ClusterView Cluster => _shared.Membership.Current;

    private TimeSpan Timeout => _shared.Options.RequestTimeout;

    /// <summary>Promotes a learner. The leader gives it one election timeout to catch up.</summary>
    /// <param name="id">The learner.</param>
    /// <param name="isForwarded">Whether another member sent the request. It is not forwarded again.</param>
    /// <param name="cancellationToken">Cancels the wait. The change may still be applied.</param>
    public async Task<MembershipResult> PromoteAsync(MemberId id, bool isForwarded, CancellationToken cancellationToken)
    {
        if (!Cluster.Members.TryGetValue(id, out var learner) || !learner.IsLearner)
        {
            return new MembershipResult.Failed(learner is null ? MembershipFailure.IdNotFound : MembershipFailure.NotLearner);
        }

        var result = _shared.Progress.Role == RaftRole.Leader ? await PromoteAsLeaderAsync(id, cancellationToken)
            : isForwarded ? NotReady
            : await PromoteAsFollowerAsync(learner, cancellationToken);
        return Cluster.Members.GetValueOrDefault(id) is { IsLearner: false } voter ? new MembershipResult.Done(voter) : result;
    }

    /// <summary>Whether this member leads, and the learner is connected and has caught up.</summary>
    internal bool IsReady(MemberId learner) => Progress.HasCaughtUp(learner) && _shared.Peers.ActiveSince(learner) is not null;

    /// <summary>Proposes the change, or joins the proposal in flight: Raft would drop a second one.</summary>
    internal Task<MembershipResult> ProposeAsync(MemberId learner)
    {
        lock (_gate)
        {
            return _proposal is { Result.IsCompleted: false } pending && pending.Learner == learner ? pending.Result : Propose(learner);
        }
    }

    /// <summary>Proposes the change, even if an earlier proposal has no result.</summary>
    internal Task<MembershipResult> Propose(MemberId learner)
    {
        MemberLog.Promotes(_shared.Logger, learner);
        var result = _changes.PromoteAsync(learner, CancellationToken.None).AsTask();
        lock (_gate)
        {
            _proposal = (learner, result);
        }

        return result;
    }

    private async Task<MembershipResult> PromoteAsLeaderAsync(MemberId learner, CancellationToken cancellationToken)
    {
        for (var ticks = 0; !IsReady(learner); ticks++)
        {
            if (ticks >= _shared.Options.ElectionTicks || Cluster.Members.GetValueOrDefault(learner) is not { IsLearner: true })
            {
                return NotReady;
            }

            await Task.Delay(_shared.Options.HeartbeatInterval, _shared.Time, cancellationToken);
        }

        return await ProposeAsync(learner).WaitAsync(cancellationToken);
    }

    /// <summary>Asks the leader, which knows the learner's progress. An etcd with authentication on gives no verdict.</summary>
    private async Task<MembershipResult> PromoteAsFollowerAsync(MemberRecord learner, CancellationToken cancellationToken)
    {
        if (Cluster.Members.GetValueOrDefault(_shared.Progress.Leader) is not { } leader)
        {
            return NotReady;
        }

        foreach (var url in leader.PeerUrls)
        {
            switch (await _shared.Inquiry.RequestPromotionAsync(url, learner.Id, Timeout, cancellationToken))
            {
                case true:
                    MemberLog.PromotedOnRequest(_shared.Logger, leader.Id, learner.Id);
                    await _shared.Proposals.ConfirmLeadershipAsync(cancellationToken); // The response lists this member's view.
                    return new MembershipResult.Done(learner with { IsLearner = false });
                case false:
                    return NotReady;
            }
        }

        return await HasCaughtUpAsync(learner, cancellationToken) ? await ProposeAsync(learner.Id).WaitAsync(cancellationToken) : NotReady;
    }

    /// <summary>Checks that the learner has applied the entry that it proposed at its start, and this member's v3 revision.</summary>
    private async Task<bool> HasCaughtUpAsync(MemberRecord learner, CancellationToken cancellationToken)
    {
        if (await _shared.Proposals.ConfirmLeadershipAsync(cancellationToken) is not null)
        {
            return false;
        }

        if (learner.Id == _shared.Id)
        {
            return true;
        }

        var (clusterId, revision) = (_shared.Membership.ClusterId, _shared.State.Revisions.CurrentRevision);
        foreach (var url in learner.PeerUrls.Where(_ => _shared.Peers.ActiveSince(learner.Id) is not null))
        {
            if (await _shared.Inquiry.GetMembersAsync(url, Timeout, cancellationToken) is { } view
                && view.Members.Any(member => member.Id == learner.Id && !member.ClientUrls.IsEmpty)
                && await _shared.Inquiry.GetHashAsync(url, clusterId, revision: 0, Timeout, cancellationToken) is { } hash
                && hash.Revision >= revision)
            {
                return true;
            }
        }

        return false;
    }
}
