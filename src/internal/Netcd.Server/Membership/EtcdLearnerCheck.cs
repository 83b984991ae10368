using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Membership;

/// <summary>Asks the etcds among the members before a change of learners that they would apply differently. Thread-safe.</summary>
/// <remarks>
/// etcd admits one member with the learner flag. A further learner gets its flag by an update, which newer releases ignore. They list
/// that learner as a voter, and reject its promotion (decision 45).
/// </remarks>
/// <param name="membership">The membership.</param>
/// <param name="inquiry">Queries other members.</param>
/// <param name="isEtcd">Returns whether a member was an etcd when it was last probed.</param>
internal sealed class EtcdLearnerCheck(ClusterMembership membership, IClusterInquiry inquiry, Func<MemberId, bool> isEtcd)
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Returns an etcd that would take a further learner for a voter. Returns null if there is none, or no learner yet.</summary>
    public async Task<PeerProgram?> FindEtcdWithoutRoomAsync(ClusterView view, CancellationToken cancellationToken)
    {
        if (!view.Members.Values.Any(static member => member.IsLearner))
        {
            return null;
        }

        var programs = await Task.WhenAll(view.Members.Values.Where(member => member.Id != membership.Id)
            .Select(member => PeerProgram.QueryAsync(member, inquiry, ProbeTimeout, cancellationToken)));
        return programs.FirstOrDefault(static program => program is { IsEtcd3: true } && MembershipRules.UpdatesOnlyUrls(program.Release));
    }

    /// <summary>Returns why a learner must not be promoted, or null. An etcd that rejects the entry would count another quorum.</summary>
    public async Task<MembershipResult.Failed?> ValidatePromotionAsync(MemberId learner, CancellationToken cancellationToken)
    {
        foreach (var etcd in membership.Current.Members.Values.Where(member => isEtcd(member.Id)))
        {
            foreach (var url in etcd.PeerUrls)
            {
                if (await inquiry.GetMembersAsync(url, ProbeTimeout, cancellationToken) is { } view
                    && view.Members.Any(member => member.Id == learner && !member.IsLearner))
                {
                    return new MembershipResult.Failed(MembershipFailure.LearnerNotReady)
                    {
                        Explanation = $"member {etcd.Id} is an etcd that lists {learner} as a voter, and would reject its promotion; if "
                            + "that lasts, remove the learner and add it again as the only one",
                    };
                }
            }
        }

        return null;
    }
}
