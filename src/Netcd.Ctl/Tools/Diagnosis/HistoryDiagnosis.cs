using Netcd.Client.Members;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Findings;
using Netcd.SharedSource.Probes;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>Names the members that refuse each other because they have different histories.</summary>
internal static class HistoryDiagnosis
{
    /// <param name="members">The members.</param>
    /// <param name="metrics">Those of each member; null if it did not respond.</param>
    public static IEnumerable<Finding> Check(IReadOnlyList<ClusterMember> members, IEnumerable<MemberHealthMetrics?> metrics) =>
        from reporter in members.Zip(metrics)
        from refused in reporter.Second?.OtherHistories ?? []
        let peer = members.FirstOrDefault(member => member.Id == refused.Peer)
        select Fault(
            $"Member {MemberDiagnosis.NameOf(reporter.First)} has history {refused.Own}, and member "
            + $"{(peer is null ? refused.Peer : MemberDiagnosis.NameOf(peer))} has {refused.Theirs}: they exchange nothing");

    public static Finding Fault(string text) => new(
        FindingLevel.Fault, SingleLine.Escape(text), "See \"Members have different histories\" in disaster-recovery.md.",
        Alert.NetcdOtherHistory);
}
