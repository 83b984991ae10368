using Netcd.Client.Members;
using Netcd.Ctl.Tools.Findings;
using Netcd.SharedSource.Probes;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>Finds a second process with a member's ID, as a cloned machine runs it.</summary>
internal static class DuplicateDiagnosis
{
    private const string Advice =
        "Stop the copy. To make it a member or a cluster of its own, see \"A machine was cloned\" in operations.md.";

    /// <summary>Compares the endpoints that the user gave, which also works for etcd.</summary>
    public static IEnumerable<Finding> CheckEndpoints(IReadOnlyList<SeedEndpoint> seeds) =>
        from later in seeds.Index()
        let first = seeds.Take(later.Index).FirstOrDefault(later.Item.IsDuplicateOf)
        where first is not null
        select new Finding(
            FindingLevel.Fault,
            $"{first.Url.OriginalString} and {later.Item.Url.OriginalString} are two processes with the ID of member {first.Self.Id}: "
                + "one runs on a copy of the data directory",
            Advice, Alert.NetcdDuplicatePeer);

    /// <summary>Lists the duplicates that the members refuse.</summary>
    /// <param name="members">The members.</param>
    /// <param name="metrics">Those of each member; null if it did not respond.</param>
    public static IEnumerable<Finding> CheckReports(IReadOnlyList<ClusterMember> members, IReadOnlyList<MemberHealthMetrics?> metrics) =>
        from member in members
        let reporter = members.Where((_, index) => metrics[index]?.DuplicatePeers.Contains(member.Id) == true).FirstOrDefault()
        where reporter is not null
        select new Finding(
            FindingLevel.Fault,
            $"A second process has the ID of member {MemberDiagnosis.NameOf(member)}: it runs on a copy of the data directory. "
                + $"Member {MemberDiagnosis.NameOf(reporter)} refuses it, and logs its address",
            Advice, Alert.NetcdDuplicatePeer);
}
