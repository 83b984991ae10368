using Netcd.Client.Members;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>Lists the differences that the members have found between themselves.</summary>
internal static class DifferenceDiagnosis
{
    /// <param name="members">The members.</param>
    /// <param name="metrics">Those of each member; null if it did not respond.</param>
    public static IEnumerable<Finding> Check(IReadOnlyList<ClusterMember> members, IEnumerable<MemberHealthMetrics?> metrics) =>
        from reporter in members.Zip(metrics)
        let peers = members.Where(peer => reporter.Second?.DifferentPeers.Contains(peer.Id) == true).ToList()
        where peers.Count > 0
        select new Finding(
            FindingLevel.Fault,
            $"Member {MemberDiagnosis.NameOf(reporter.First)} has other data than "
                + string.Join(", ", peers.Select(MemberDiagnosis.NameOf)),
            "Its log says what differs, after DATA INCONSISTENCY.",
            Alert.NetcdKeysDiffer);
}
