using System.Buffers;
using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Membership;
using Netcd.Raft.Wire;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Proposing;
using Netcd.Server.Logging;
using Netcd.Server.Proposals;
using Netcd.Transport;

namespace Netcd.Server.Membership;

/// <summary>Proposes membership changes and returns their results.</summary>
internal sealed class MembershipChanges(
    MemberId self,
    ReportedVersion reported,
    ClusterMembership membership,
    IPeerTransport peers,
    PeerUrlCheck urls,
    LearnerLimit learners,
    EtcdLearnerCheck etcds,
    DriverInbox inbox,
    PendingProposals pending,
    RequestIdSequence requestIds,
    bool isStrict,
    bool addsStandbys,
    TimeProvider time,
    GuardCounters guards,
    ILogger logger) : IMembershipChanges
{
    private const int FlagPollsMax = 100;
    private const int PeerUrlsMax = 64; // Every member probes each URL in turn.

    private static readonly TimeSpan FlagPollInterval = TimeSpan.FromMilliseconds(50);

    private static readonly MembershipResult.Failed NoLearnersYet = new(MembershipFailure.Unhealthy)
    {
        Explanation = "a learner needs a cluster of version 3.4; start or upgrade all members first",
        IsStricterThanEtcd = true,
    };

    private static readonly MembershipResult.Failed TooManyUrls = new(MembershipFailure.BadPeerUrl)
    {
        Explanation = $"a member has at most {PeerUrlsMax} peer URLs",
    };

    public bool IsQuorumConnected => QuorumGuard.HasQuorum(membership.Current, self, ConnectedFor);

    public async ValueTask<MembershipResult> AddAsync(IReadOnlyList<string> peerUrls, bool isForced, CancellationToken cancellationToken)
    {
        var view = membership.Current;
        var mayBeLearner = !isForced && SupportsLearners(view) && !await HasStandbyInOnlyPlaceAsync(view, cancellationToken);
        var noRoom = mayBeLearner ? await learners.ValidateAsync(view, countsStandbys: false, cancellationToken) : null;
        if (noRoom is not null && isStrict)
        {
            return Refuse(view, peerUrls, noRoom with { IsStricterThanEtcd = true });
        }

        var isLearner = mayBeLearner && noRoom is null;
        return await AddAsync(view, peerUrls, isLearner, isStandby: false, isChecked: isStrict && !isForced, cancellationToken);
    }

    public async ValueTask<MembershipResult> AddLearnerAsync(IReadOnlyList<string> peerUrls, CancellationToken cancellationToken)
    {
        var view = membership.Current;
        return (SupportsLearners(view) ? await learners.ValidateAsync(view, countsStandbys: true, cancellationToken) : NoLearnersYet)
            is { } rejection
            ? Refuse(view, peerUrls, rejection)
            : await AddAsync(view, peerUrls, isLearner: true, isStandby: addsStandbys, isChecked: isStrict, cancellationToken);
    }

    private async ValueTask<MembershipResult> AddAsync(
        ClusterView view, IReadOnlyList<string> peerUrls, bool isLearner, bool isStandby, bool isChecked,
        CancellationToken cancellationToken)
    {
        if (peerUrls.Count > PeerUrlsMax)
        {
            return TooManyUrls;
        }

        if (isChecked && await ValidateAddAsync(view, peerUrls, isLearner, cancellationToken) is { } rejection)
        {
            return Refuse(view, peerUrls, rejection);
        }

        // Up to 3.5, a second member with the learner flag is rejected. A further learner then gets its flag from the promoter.
        var limit = isLearner ? learners.FindEntryLimit(view) : null;
        var member = new MemberRecord
        {
            Id = NewId(view, peerUrls, isMarked: isLearner && !isStandby),
            PeerUrls = Sorted(peerUrls),
            IsLearner = isLearner && view.LearnerCount < (limit ?? 1),
        };
        var type = isLearner ? ConfChangeType.AddLearner : ConfChangeType.AddMember;
        var context = limit is { } max ? MemberJson.WriteContext(member, max) : MemberJson.WriteContext(member);
        var result = await ProposeAsync(type, member.Id, context, cancellationToken);
        if (isLearner == member.IsLearner || result is not MembershipResult.Done)
        {
            return result;
        }

        for (var polls = 0; polls < FlagPollsMax && !IsLearner(member.Id); polls++)
        {
            await Task.Delay(FlagPollInterval, time, cancellationToken);
        }

        return new MembershipResult.Done(member with { IsLearner = true });
    }

    /// <summary>The ID is a hash of the URLs and the second. If a member that was removed has it, a later second is taken.</summary>
    private MemberId NewId(ClusterView view, IReadOnlyList<string> peerUrls, bool isMarked)
    {
        for (var second = time.GetUtcNow(); ; second = second.AddSeconds(1))
        {
            var hash = IdentityHash.OfAddedMember(peerUrls, second);
            if ((isMarked ? AutoPromotionMark.ApplyTo(hash) : hash) is var id && !view.Removed.Contains(id))
            {
                return id;
            }
        }
    }

    /// <summary>Whether standbys are all the learners that an etcd allows. A new member then votes at once, as with etcd.</summary>
    private async Task<bool> HasStandbyInOnlyPlaceAsync(ClusterView view, CancellationToken cancellationToken) =>
        !view.Members.Values.Any(static member => member.IsLearner && AutoPromotionMark.IsOn(member.Id))
        && (learners.IsFull(view) || await etcds.FindEtcdWithoutRoomAsync(view, cancellationToken) is not null);

    private MembershipResult.Failed Refuse(ClusterView view, IReadOnlyList<string> peerUrls, MembershipResult.Failed rejection)
    {
        // The obstacle may be this very member. Installers repeat an addition, and take etcd's error for success.
        if (view.Members.Values.Any(member => member.PeerUrls.Any(peerUrls.Contains)))
        {
            return new MembershipResult.Failed(MembershipFailure.PeerUrlExists);
        }

        guards.Report(Guard.MembershipCheck);
        MemberLog.AddRefused(logger, string.Join(',', peerUrls), rejection.Failure, rejection.Explanation);
        return rejection;
    }

    public ValueTask<MembershipResult> RemoveAsync(
        MemberId member, bool isForced, CancellationToken cancellationToken)
    {
        var rejection = isStrict && !isForced
            ? QuorumGuard.ValidateRemove(
                member, membership.Current, self, ConnectedFor)
            : null;
        if (rejection is null)
        {
            return ProposeAsync(ConfChangeType.RemoveMember, member, context: default, cancellationToken);
        }

        guards.Report(Guard.MembershipCheck);
        MemberLog.RemovalRefused(logger, member, rejection.Failure, rejection.Explanation);
        return ValueTask.FromResult<MembershipResult>(rejection);
    }

    public async ValueTask<MembershipResult> UpdateAsync(
        MemberId member, IReadOnlyList<string> peerUrls, bool isForced, CancellationToken cancellationToken)
    {
        if (peerUrls.Count > PeerUrlsMax)
        {
            return TooManyUrls;
        }

        var rejection = isStrict && !isForced
            ? await ValidateUpdateAsync(membership.Current, member, peerUrls, cancellationToken)
            : null;
        if (rejection is not null)
        {
            guards.Report(Guard.MembershipCheck);
            MemberLog.MoveRefused(logger, member, string.Join(',', peerUrls), rejection.Failure, rejection.Explanation);
            return rejection;
        }

        var record = new MemberRecord { Id = member, PeerUrls = Sorted(peerUrls), IsLearner = IsLearner(member) };
        return await UpdateAsync(record, cancellationToken);
    }

    /// <summary>Promotes a learner to a voter.</summary>
    public async ValueTask<MembershipResult> PromoteAsync(MemberId learner, CancellationToken cancellationToken)
    {
        if (await etcds.ValidatePromotionAsync(learner, cancellationToken) is { } rejection)
        {
            guards.Report(Guard.MembershipCheck);
            MemberLog.PromotionRefused(logger, learner, rejection.Explanation);
            return rejection;
        }

        return await ProposeAsync(ConfChangeType.AddMember, learner, MemberJson.WritePromotion(learner), cancellationToken);
    }

    /// <summary>
    /// Marks a Raft learner as a learner in the membership again. etcd drops that flag when it updates a learner's URL, and the learner
    /// then cannot be promoted.
    /// </summary>
    public ValueTask<MembershipResult> RestoreLearnerFlagAsync(MemberRecord learner, CancellationToken cancellationToken) =>
        UpdateAsync(learner with { IsLearner = true, Name = "", ClientUrls = [] }, cancellationToken);

    private ValueTask<MembershipResult> UpdateAsync(MemberRecord record, CancellationToken cancellationToken) =>
        ProposeAsync(ConfChangeType.UpdateMember, record.Id, MemberJson.WriteContext(record), cancellationToken);

    private bool IsLearner(MemberId member) =>
        membership.Current.Members.TryGetValue(member, out var known) && known.IsLearner;

    private bool SupportsLearners(ClusterView view) => reported.Features.HasLearners && view.Features.HasLearners;

    private async ValueTask<MembershipResult.Failed?> ValidateAddAsync(
        ClusterView view, IReadOnlyList<string> peerUrls, bool isLearner, CancellationToken cancellationToken)
    {
        if (isLearner)
        {
            // Do not probe the URL, since a learner cannot cost the quorum. But a wrong port would block the next learner.
            return QuorumGuard.ValidateAddLearner(view, self, ConnectedFor)
                ?? ToBadUrlFailure(
                    peerUrls.Select(url => PeerUrlCheck.ValidateNotClientUrl(url, view)).FirstOrDefault(problem => problem is not null));
        }

        if (QuorumGuard.ValidateAddVoter(view, self, ConnectedFor) is { } rejection)
        {
            return rejection;
        }

        if (view.Members.Values.Any(member => member.PeerUrls.Any(peerUrls.Contains)))
        {
            return null; // A duplicate URL: applying the change reports that, with etcd's error.
        }

        return ToBadUrlFailure(await urls.ValidateAddAsync(peerUrls, view, cancellationToken));
    }

    private static MembershipResult.Failed? ToBadUrlFailure(string? urlError) =>
        urlError is null ? null : new MembershipResult.Failed(MembershipFailure.BadPeerUrl) { Explanation = urlError };

    /// <summary>A member registered at a wrong URL is unreachable after its next restart. A few such members cost the quorum.</summary>
    private async Task<MembershipResult.Failed?> ValidateUpdateAsync(
        ClusterView view, MemberId moving, IReadOnlyList<string> peerUrls, CancellationToken cancellationToken)
    {
        var others = view.Members.Values.Where(other => other.Id != moving).ToArray();
        if (!view.Members.TryGetValue(moving, out var known) || others.Any(other => other.PeerUrls.Any(peerUrls.Contains))
            || others.Length == 0 || !QuorumGuard.HasQuorum(view, self, ConnectedFor))
        {
            return null; // Either the proposal itself fails with etcd's error, or no other member needs to reach it.
        }

        var (problem, isListening) = await urls.ValidateUpdateAsync(moving, peerUrls, view, cancellationToken);
        if (problem is not null)
        {
            return new MembershipResult.Failed(MembershipFailure.BadPeerUrl) { Explanation = problem };
        }

        // A change of the scheme alone cannot be a wrong address. The way to TLS is to change all URLs first, and then to restart.
        if (isListening || known.IsLearner || peerUrls.Select(WithoutScheme).ToHashSet().SetEquals(known.PeerUrls.Select(WithoutScheme)))
        {
            return null;
        }

        var voters = others.Where(other => !other.IsLearner).ToArray();
        var isReachable = await Task.WhenAll(voters.Select(other => urls.IsReachableAsync(other, cancellationToken)));
        return QuorumGuard.ValidateUpdate(voters, isReachable);
    }

    private async ValueTask<MembershipResult> ProposeAsync(
        ConfChangeType type, MemberId member, ReadOnlyMemory<byte> context, CancellationToken cancellationToken)
    {
        var requestId = requestIds.Next();
        var result = pending.Add(requestId); // Register before posting, or the result could be missed.
        var data = new ArrayBufferWriter<byte>();
        ConfChangeCodec.Encode(data, new ConfChange
        {
            RequestId = requestId,
            Type = type,
            Member = member,
            Context = context,
        });
        inbox.ProposeConfChange(new Proposal(requestId, data.WrittenMemory));
        return ResultOf(await result.WaitAsync(cancellationToken));
    }

    private static MembershipResult ResultOf(ProposalResult result) => result switch
    {
        ProposalResult.ConfChangeApplied configured => configured.Result,
        _ when result == ProposalResult.Stopped => new MembershipResult.Failed(MembershipFailure.Stopped),
        _ when result == ProposalResult.NoSpace => new MembershipResult.Failed(MembershipFailure.NoSpace),
        _ => new MembershipResult.Failed(MembershipFailure.TimedOut),
    };

    private static string WithoutScheme(string url) => url[(url.IndexOf(':', StringComparison.Ordinal) + 1)..];

    private static ImmutableArray<string> Sorted(IReadOnlyList<string> urls) =>
        [.. urls.Order(StringComparer.Ordinal)];

    private TimeSpan? ConnectedFor(MemberId peer) => peers.ActiveSince(peer) is { } since ? time.GetElapsedTime(since.Timestamp) : null;
}
