using Microsoft.Extensions.Logging;
using Netcd.Mvcc;
using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Cluster;
using Netcd.Server.Leadership;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Transport;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Membership;

/// <summary>Promotes a learner on request, if it has caught up. Thread-safe.</summary>
public sealed class LearnerPromotion
{
    private static readonly MembershipResult.Failed NotReady = new(MembershipFailure.LearnerNotReady);

    private readonly MemberOptions _options;
    private readonly ClusterMembership _membership;
    private readonly RaftProgress _raft;
    private readonly MvccReader _v3Store;
    private readonly IPeerTransport _peers;
    private readonly IClusterInquiry _inquiry;
    private readonly Proposer _proposals;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly MembershipChanges _changes;
    private readonly Lock _gate = new();
    private (MemberId Learner, Task<MembershipResult> Result, long ProposedAt)? _proposal;
    private long _promotions;
    private long _refusals;

    internal LearnerPromotion(
        MemberOptions options,
        ClusterMembership membership,
        MembershipChanges changes,
        RaftProgress raft,
        MvccReader v3Store,
        IPeerTransport peers,
        IClusterInquiry inquiry,
        Proposer proposals,
        TimeProvider time,
        ILogger logger)
    {
        (_options, _membership, _changes, _raft, _v3Store) = (options, membership, changes, raft, v3Store);
        (_peers, _inquiry, _proposals, _time, _logger) = (peers, inquiry, proposals, time, logger);
        Progress = new LearnerProgress(options.ElectionTicks);
    }

    internal LearnerProgress Progress { get; }

    /// <summary>The promotions that this member has proposed as the leader, and that were applied.</summary>
    internal long Promotions => Volatile.Read(ref _promotions);

    /// <summary>The requests that it has refused as the leader, because the learner had not caught up.</summary>
    internal long Refusals => Volatile.Read(ref _refusals);

    private ClusterView Cluster => _membership.Current;

    private TimeSpan Timeout => _options.RequestTimeout;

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

        var result = _raft.Role == RaftRole.Leader ? await PromoteAsLeaderAsync(id, cancellationToken)
            : isForwarded ? NotReady
            : await PromoteAsFollowerAsync(learner, cancellationToken);
        return Cluster.Members.GetValueOrDefault(id) is { IsLearner: false } voter ? new MembershipResult.Done(voter) : result;
    }

    /// <summary>Waits while this member is a learner that is promoted automatically, but no longer than a request would.</summary>
    /// <param name="end">Ends the wait.</param>
    public async Task WaitForOwnAsync(Task end)
    {
        var startedAt = _time.GetTimestamp();
        while (_membership.Self is { IsLearner: true } && AutoPromotionMark.IsOn(_membership.Id) && !end.IsCompleted
            && _time.GetElapsedTime(startedAt) < Timeout)
        {
            await end.WaitAsync(_options.HeartbeatInterval, _time)
                .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Whether this member leads, and the learner is connected and has caught up.</summary>
    internal bool IsReady(MemberId learner) => Progress.HasCaughtUp(learner) && _peers.ActiveSince(learner) is not null;

    /// <summary>Proposes the change, unless it is applied or in flight: the leader's tick and a request often coincide.</summary>
    internal Task<MembershipResult> ProposeAsync(MemberId learner)
    {
        lock (_gate)
        {
            // In this order: a proposal gets its result after the membership has changed.
            if (_proposal is { Result.IsCompleted: false } pending && pending.Learner == learner
                && _time.GetElapsedTime(pending.ProposedAt) < _options.ElectionTimeout) // Raft drops it while another change is pending.
            {
                return pending.Result;
            }

            if (Cluster.Members.GetValueOrDefault(learner) is { IsLearner: false } voter)
            {
                return Task.FromResult<MembershipResult>(new MembershipResult.Done(voter));
            }

            MemberLog.Promotes(_logger, learner);
            var result = ChangeAsync(learner);
            _proposal = (learner, result, _time.GetTimestamp());
            return result;
        }
    }

    private async Task<MembershipResult> ChangeAsync(MemberId learner)
    {
        var isLeader = _raft.Role == RaftRole.Leader;
        var result = await _changes.PromoteAsync(learner, CancellationToken.None);
        if (isLeader && result is MembershipResult.Done)
        {
            Interlocked.Increment(ref _promotions);
        }

        return result;
    }

    private async Task<MembershipResult> PromoteAsLeaderAsync(MemberId learner, CancellationToken cancellationToken)
    {
        for (var ticks = 0; !IsReady(learner); ticks++)
        {
            if (Cluster.Members.GetValueOrDefault(learner) is not { IsLearner: true })
            {
                return NotReady;
            }

            if (ticks >= _options.ElectionTicks)
            {
                Interlocked.Increment(ref _refusals);
                return NotReady;
            }

            await Task.Delay(_options.HeartbeatInterval, _time, cancellationToken);
        }

        return await ProposeAsync(learner).WaitAsync(cancellationToken);
    }

    /// <summary>Asks the leader, which knows the learner's progress. An etcd with authentication on gives no verdict.</summary>
    private async Task<MembershipResult> PromoteAsFollowerAsync(MemberRecord learner, CancellationToken cancellationToken)
    {
        if (Cluster.Members.GetValueOrDefault(_raft.Leader) is not { } leader)
        {
            return NotReady;
        }

        switch (await _inquiry.RequestPromotionAsync(leader, learner.Id, Timeout, cancellationToken))
        {
            case true:
                MemberLog.PromotedOnRequest(_logger, leader.Id, learner.Id);
                await _proposals.ConfirmLeadershipAsync(cancellationToken); // The response lists this member's view.
                return new MembershipResult.Done(learner with { IsLearner = false });
            case false:
                return NotReady;
        }

        return await HasCaughtUpAsync(learner, cancellationToken) ? await ProposeAsync(learner.Id).WaitAsync(cancellationToken) : NotReady;
    }

    /// <summary>Checks that the learner has applied the entry that it proposed at its start, and this member's v3 revision.</summary>
    private async Task<bool> HasCaughtUpAsync(MemberRecord learner, CancellationToken cancellationToken)
    {
        if (await _proposals.ConfirmLeadershipAsync(cancellationToken) is not null)
        {
            return false;
        }

        if (learner.Id == _membership.Id)
        {
            return true;
        }

        var (clusterId, revision) = (_membership.ClusterId, _v3Store.CurrentRevision);
        return _peers.ActiveSince(learner.Id) is not null
            && await _inquiry.GetMembersAsync(learner, Timeout, cancellationToken) is { } view
            && view.Members.Any(member => member.Id == learner.Id && !member.ClientUrls.IsEmpty)
            && await _inquiry.GetHashAsync(learner, clusterId, revision: 0, Timeout, cancellationToken) is { } hash
            && hash.Revision >= revision;
    }
}
