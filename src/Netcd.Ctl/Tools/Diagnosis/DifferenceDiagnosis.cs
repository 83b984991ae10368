using Netcd.Client.Members;
using Netcd.Ctl.Tools.Findings;
using Netcd.SharedSource.Probes;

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

    /// <summary>A learner refuses to send a hash to a client, so this reports the comparisons that it has made itself.</summary>
    public static IEnumerable<Finding> CheckLearner(string name, MemberHealthMetrics metrics, IReadOnlyList<ClusterMember> members)
    {
        var equal = members.Where(peer => metrics.EqualPeers.Contains(peer.Id)).Select(MemberDiagnosis.NameOf).ToList();
        return metrics.IsLearner == true && equal.Count > 0
            ? [new(FindingLevel.Good, $"Learner {name} had the same hash or sample as {string.Join(", ", equal)} when it last compared")]
            : [];
    }
}
