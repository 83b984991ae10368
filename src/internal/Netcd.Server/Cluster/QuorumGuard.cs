using Netcd.Raft;

namespace Netcd.Server.Cluster;

/// <summary>Rejects membership changes that could cost the cluster its quorum (--strict-reconfig-check).</summary>
/// <remarks>
/// The rules for voters are those of etcd 3.4, which counts the members that have ever started and those connected now. Adding a second
/// voter is an exception: a single-member cluster that does so is unavailable until that voter runs.
/// </remarks>
internal static class QuorumGuard
{
    private static readonly TimeSpan ConnectedTimeMin = TimeSpan.FromSeconds(5);

    /// <summary>Returns why a voter cannot be added now, or null if it can.</summary>
    /// <param name="view">The membership.</param>
    /// <param name="self">The member that handles the request.</param>
    /// <param name="connectedFor">Returns how long another member has been connected, or null if it is not connected.</param>
    public static MembershipResult.Failed? ValidateAddVoter(
        ClusterView view, MemberId self, Func<MemberId, TimeSpan?> connectedFor)
    {
        var voters = VotersOf(view);
        var started = voters.Count(voter => voter.IsStarted);
        var quorum = Majority.Of(voters.Length + 1);
        if (started < quorum)
        {
            return Rejected(
                MembershipFailure.NotEnoughStarted,
                $"with one more voter {quorum} of {voters.Length + 1} must run, but only {started} ever started; start the "
                + "members that were added before, or remove them");
        }

        return ConnectedCount(voters, self, connectedFor, ConnectedTimeMin) == voters.Length
            ? null
            : Rejected(
                MembershipFailure.Unhealthy,
                "not all members have been connected for 5 s; wait, or repair "
                + FormatNames(voters.Where(voter => voter.Id != self && !(connectedFor(voter.Id) >= ConnectedTimeMin))));
    }

    /// <summary>Returns why a learner cannot be added now, or null. It has no vote, so this needs only a connected quorum.</summary>
    public static MembershipResult.Failed? ValidateAddLearner(
        ClusterView view, MemberId self, Func<MemberId, TimeSpan?> connectedFor)
    {
        if (HasQuorum(view, self, connectedFor))
        {
            return null;
        }

        var voters = VotersOf(view);
        var connected = ConnectedCount(voters, self, connectedFor, TimeSpan.Zero);
        return Rejected(
            MembershipFailure.Unhealthy,
            $"{connected} of {voters.Length} voters are connected and {Majority.Of(voters.Length)} are needed; start or "
            + $"repair {FormatNames(voters.Where(voter => voter.Id != self && connectedFor(voter.Id) is null))}");
    }

    /// <summary>Whether a quorum of the voters is connected.</summary>
    public static bool HasQuorum(ClusterView view, MemberId self, Func<MemberId, TimeSpan?> connectedFor) =>
        view.IsQuorum(voter => voter == self || connectedFor(voter) is not null);

    /// <summary>Returns why <paramref name="target"/> cannot be removed now, or null if it can.</summary>
    public static MembershipResult.Failed? ValidateRemove(
        MemberId target, ClusterView view, MemberId self, Func<MemberId, TimeSpan?> connectedFor)
    {
        if (view.Members.TryGetValue(target, out var known) && known.IsLearner)
        {
            return null;
        }

        var voters = VotersOf(view);
        var others = voters.Where(voter => voter.Id != target).ToArray();
        var started = others.Count(voter => voter.IsStarted);
        if (started < Majority.Of(others.Length))
        {
            return Rejected(
                MembershipFailure.NotEnoughStarted,
                others.Length == 0
                    ? "it is the only voter; add another one first"
                    : $"of the {others.Length} voters that would be left {Majority.Of(others.Length)} must run, but only "
                        + $"{started} ever started; start or remove those that did not");
        }

        if (target != self && connectedFor(target) is null)
        {
            return null; // It is already down, so the quorum does not depend on it.
        }

        var remaining = ConnectedCount(voters, self, connectedFor, TimeSpan.Zero) - 1;
        return remaining >= Majority.Of(voters.Length - 1)
            ? null
            : Rejected(
                MembershipFailure.Unhealthy,
                $"of the {others.Length} voters that would be left {Majority.Of(others.Length)} must run, but {remaining} are "
                + $"connected; start or repair {FormatNames(others.Where(voter => voter.Id != self && connectedFor(voter.Id) is null))}");
    }

    /// <summary>
    /// Returns why a voter cannot be moved to a URL at which it does not respond yet, or null if it can. All other voters must be at
    /// their registered URLs. Voters moved one by one to URLs they never use would be lost at their next restart.
    /// </summary>
    /// <param name="others">The other voters.</param>
    /// <param name="isReachable">For each of them, whether it responds at its URL.</param>
    public static MembershipResult.Failed? ValidateUpdate(MemberRecord[] others, bool[] isReachable)
    {
        var missing = others.Where((_, i) => !isReachable[i]).ToArray();
        return missing.Length == 0
            ? null
            : Rejected(
                MembershipFailure.UnsafeMove,
                $"nothing listens at the new URL yet, and {missing.Length} of the {others.Length} other voters do not respond at "
                + $"theirs; first start {FormatNames(missing)} at its registered URL, or update that URL to where it runs");
    }

    private static MemberRecord[] VotersOf(ClusterView view) =>
        [.. view.Members.Values.Where(member => !member.IsLearner)];

    private static int ConnectedCount(
        MemberRecord[] voters, MemberId self, Func<MemberId, TimeSpan?> connectedFor, TimeSpan timeMin) =>
        voters.Count(voter => voter.Id == self || connectedFor(voter.Id) >= timeMin);

    private static string FormatNames(IEnumerable<MemberRecord> members) => string.Join(
        ", ", members.Select(member => member.IsStarted ? $"{member.Name} ({member.Id})" : member.Id.ToString()));

    private static MembershipResult.Failed Rejected(MembershipFailure failure, string explanation) =>
        new(failure) { Explanation = explanation };
}
