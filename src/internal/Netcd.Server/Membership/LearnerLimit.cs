using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Proposing;

namespace Netcd.Server.Membership;

/// <summary>Decides whether the cluster may have another learner (<c>--max-learners</c>). Thread-safe.</summary>
internal sealed class LearnerLimit(int learnersMax, ClusterMembership membership, PeerHashes peers, EtcdLearnerCheck etcds)
{
    /// <summary>A revision with an empty hash, which costs a member nothing.</summary>
    private const long ProbeRevision = -1;

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Whether one more learner would keep an etcd 3.6 or later with the same flags from starting.</summary>
    public bool IsFull(ClusterView view) => view.Features.HasLearnerLimit && view.LearnerCount >= Math.Max(learnersMax, 1);

    /// <summary>Returns why a learner cannot be added, or null.</summary>
    /// <param name="view">The membership.</param>
    /// <param name="countsStandbys">False for a member that is a learner only until it has caught up, since etcd would add it.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async ValueTask<MembershipResult.Failed?> ValidateAsync(
        ClusterView view, bool countsStandbys, CancellationToken cancellationToken)
    {
        var learners = view.Members.Values.Where(static member => member.IsLearner).ToArray();
        var counted = learners.Where(learner => countsStandbys || AutoPromotionMark.IsOn(learner.Id)).ToArray();
        if (counted.Length >= (countsStandbys ? learnersMax : Math.Max(learnersMax, 1)))
        {
            return TooMany(counted.FirstOrDefault(static learner => AutoPromotionMark.IsOn(learner.Id)) is { } pending
                ? $"member {pending.Id} at {string.Join(',', pending.PeerUrls)} was added before and has not caught up yet; "
                    + "start it, or remove it if its URL is wrong"
                : $"the cluster has {counted.Length} of {learnersMax} learners; promote or remove one, or raise --max-learners");
        }

        if (learners.Length == 0)
        {
            return null;
        }

        if (await etcds.FindEtcdWithoutRoomAsync(view, cancellationToken) is { } etcd)
        {
            var allowed = learners.Length == 1 ? "one learner" : $"{learners.Length} learners";
            return TooMany($"member {etcd.Id} is etcd {etcd.Release}, which allows only {allowed}; promote or remove {learners[0].Id}");
        }

        var responses = await peers.FetchAllAsync(ProbeRevision, ProbeTimeout, cancellationToken);
        return view.Members.Values.FirstOrDefault(other => other.Id != membership.Id && other.IsStarted && !responses.ContainsKey(other.Id))
            is { } silent
            ? TooMany($"member {silent.Id} is down, and may be an etcd member that allows only one learner; start or remove it")
            : null;
    }

    /// <summary>Returns the limit that the entry of a validated addition names; null before version 3.6, where it is one.</summary>
    public int? FindEntryLimit(ClusterView view) => view.Features.HasLearnerLimit ? Math.Max(learnersMax, view.LearnerCount + 1) : null;

    private static MembershipResult.Failed TooMany(string explanation) =>
        new(MembershipFailure.TooManyLearners) { Explanation = explanation };
}
