using Netcd.Server.Cluster;
using Netcd.Server.Proposals;

namespace Netcd.Api.V2.Members;

/// <summary>etcd's error messages for failed membership changes.</summary>
internal static class MembershipErrors
{
    public static string CauseOf(MembershipFailure failure) => failure switch
    {
        MembershipFailure.IdRemoved => "membership: ID removed",
        MembershipFailure.IdExists => "membership: ID exists",
        MembershipFailure.IdNotFound => "membership: ID not found",
        MembershipFailure.PeerUrlExists => "membership: peerURL exists",
        MembershipFailure.NotLearner => "membership: can only promote a learner member",
        MembershipFailure.LearnerNotReady => "etcdserver: can only promote a learner member which is in sync with leader",
        MembershipFailure.TooManyLearners => "membership: too many learner members in cluster",
        MembershipFailure.BadPeerUrl => "the peer URL cannot be that of this member",
        MembershipFailure.UnsafeMove => "the move could cost the quorum",
        MembershipFailure.NotEnoughStarted =>
            "etcdserver: re-configuration failed due to not enough started members",
        MembershipFailure.Unhealthy => "etcdserver: unhealthy cluster",
        MembershipFailure.TimedOut => ProposalResult.TimedOut.Cause,
        MembershipFailure.Stopped => ProposalResult.Stopped.Cause,
        MembershipFailure.NoSpace => ProposalResult.NoSpace.Cause,
        _ => throw new ArgumentOutOfRangeException(nameof(failure), failure, "The failure has no message."),
    };
}
