using Netcd.Client.Members;
using Netcd.Ctl.Tools.Findings;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>Judges a member whose client URL leads to another member: to its replacement, or through a load balancer.</summary>
internal static class MemberIdentityDiagnosis
{
    /// <param name="member">The member that was asked for.</param>
    /// <param name="other">The response at its URL, which has another ID.</param>
    /// <param name="members">All members.</param>
    /// <param name="responses">The responses of all members that were reached.</param>
    /// <returns>The finding, and whether the member runs; null if nobody reports that.</returns>
    public static (Finding Finding, bool? IsRunning) Check(
        ClusterMember member, MemberProbeResult other, IReadOnlyList<ClusterMember> members, IReadOnlyList<MemberProbeResult> responses)
    {
        var name = $"Member {MemberDiagnosis.NameOf(member)} ({member.Id})";
        var cause = $"member {other.MemberId} responds at {other.Url.OriginalString}";
        var isRunning = IsReachable(member.Id, responses.Where(response => members.Any(listed => listed.Id == response.MemberId)));
        var isOfOtherCluster = members.All(listed => listed.Id != other.MemberId);
        Finding finding = (isRunning, isOfOtherCluster) switch
        {
            (false, _) => new(
                FindingLevel.Fault,
                $"{name} is down: the cluster does not reach it, and {cause}",
                $"Start it. If it was replaced, it still counts toward the quorum: run member remove {member.Id}",
                Alert.NetcdMemberDown),
            (_, true) => new(
                FindingLevel.Fault,
                $"{name} is not checked: {cause}, and belongs to another cluster",
                "Start it with --advertise-client-urls and a URL by which clients reach it."),
            _ => new(
                isRunning == true ? FindingLevel.Good : FindingLevel.Warning,
                $"{name} is not checked: {cause}, as behind a load balancer{(isRunning == true ? ". The cluster reaches it" : "")}",
                "To check it, add a URL that leads only to this member to --endpoints."),
        };
        return (finding, isRunning);
    }

    /// <summary>Prefers the leader's view, which every netcd member passes on. An etcd member reports only its own connections.</summary>
    private static bool? IsReachable(string id, IEnumerable<MemberProbeResult> responses) => responses
        .Where(static response => response.IsHealthy) // One that is cut off would call the majority down.
        .OrderByDescending(static response => response.Metrics.IsLeader == true)
        .Select(static response => response.Netcd is { ReachableMembers: [_, ..] reachable } ? reachable : response.Metrics.ActivePeers)
        .FirstOrDefault(static view => view is not null)?.Contains(id);
}
