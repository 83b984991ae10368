using Netcd.Mvcc.Commands;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Compatibility.Proposing;

/// <summary>Asks the etcds among the members before a change of learners that they would apply differently. Thread-safe.</summary>
/// <remarks>
/// Up to 3.5, etcd admits one member with the learner flag. A further learner gets its flag by an update, which newer releases ignore.
/// They list that learner as a voter, and reject its promotion. From 3.6 on, etcd admits as many as its flag says (decision 21).
/// </remarks>
/// <param name="learnersMax">This member's <c>--max-learners</c>, which is taken for that of the etcds.</param>
/// <param name="membership">The membership.</param>
/// <param name="inquiry">Queries other members.</param>
/// <param name="isEtcd">Returns whether a member was an etcd when it was last probed.</param>
internal sealed class EtcdLearnerCheck(int learnersMax, ClusterMembership membership, IClusterInquiry inquiry, Func<MemberId, bool> isEtcd)
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Returns an etcd that would not admit a further learner as one. Returns null if there is none, or no learner yet.</summary>
    public async Task<PeerProgram?> FindEtcdWithoutRoomAsync(ClusterView view, CancellationToken cancellationToken)
    {
        if (!view.Members.Values.Any(static member => member.IsLearner))
        {
            return null;
        }

        var others = view.Members.Remove(membership.Id).Values;
        var peers = (await ProbedPeers.TakeAsync(others, inquiry, ProbeTimeout, cancellationToken)).Peers;
        return view.Features.HasLearnerLimit
            ? peers.FirstOrDefault(peer => peer.IsEtcd3 && view.LearnerCount >= learnersMax)
            : peers.FirstOrDefault(static peer => peer.IsEtcd3 && EtcdApplyRules.UpdatesOnlyUrls(peer.Release));
    }

    /// <summary>Returns why a learner must not be promoted, or null. An etcd that rejects the entry would count another quorum.</summary>
    public async Task<MembershipResult.Failed?> ValidatePromotionAsync(MemberId learner, CancellationToken cancellationToken)
    {
        foreach (var etcd in membership.Current.Members.Values.Where(member => isEtcd(member.Id)))
        {
            if (await inquiry.GetMembersAsync(etcd, ProbeTimeout, cancellationToken) is { } view
                && view.Members.Any(member => member.Id == learner && !member.IsLearner))
            {
                return new MembershipResult.Failed(MembershipFailure.LearnerNotReady)
                {
                    Explanation = $"member {etcd.Id} is an etcd that lists {learner} as a voter, and would reject its promotion; if "
                        + "that lasts, remove the learner and add it again as the only one",
                };
            }
        }

        return null;
    }
}
