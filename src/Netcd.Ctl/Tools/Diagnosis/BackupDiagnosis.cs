using Netcd.Ctl.Tools.Findings;
using Netcd.SharedSource.Probes;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>Checks the continuous backup, if a member has one.</summary>
internal static class BackupDiagnosis
{
    private const double LagSecondsMax = 10;

    /// <param name="members">The members that respond.</param>
    /// <param name="appliedMin">A learner below this index has fallen behind; null if that is unknown.</param>
    public static IEnumerable<Finding> Check(IReadOnlyList<MemberHealthMetrics> members, double? appliedMin) =>
    [
        .. CheckWriter(members, appliedMin),
        .. members.SelectMany(static member => member.HistoriesLeftBehind).Distinct().Select(static history => new Finding(
            FindingLevel.Warning, $"History {history} of the backup may have writes that this cluster lacks",
            $"\"netcdctl recover\" brings them back. If nobody needs them, run archive dismiss --history {history} with the --backup-url.",
            Alert.NetcdHistoryLeftBehind)),
    ];

    private static IEnumerable<Finding> CheckWriter(IReadOnlyList<MemberHealthMetrics> members, double? appliedMin) =>
        members.All(member => member.IsBackupWriter is null) ? [] : [members.FirstOrDefault(member => member.IsBackupWriter == true) switch
        {
            null when members.Any(static member => member.LacksBackupUrl == true) => new(
                FindingLevel.Fault, "The backup has stopped: a member that had one has started without --backup-url",
                "Give every netcd its --backup-url again. To end the backup on purpose, start each once with --backup-url none.",
                Alert.NetcdBackupWithoutWriter),
            null => new(
                FindingLevel.Warning, "No member that responds writes the backup",
                "Start the members that are down, and give every netcd the same --backup-url and --backup-key-file.",
                Alert.NetcdBackupWithoutWriter),
            { BackupLagSeconds: > LagSecondsMax and var lag } => new(
                FindingLevel.Fault, $"The backup lacks the writes of the last {lag:0} s",
                "Check --backup-url and --backup-key-file. The leader's log has the cause, unless a large base is still being saved.",
                Alert.NetcdBackupBehind),
            { IsBackupDamaged: true } => new(
                FindingLevel.Fault, "The backup has lost or damaged objects", "\"netcdctl archive status\" shows what still restores.",
                Alert.NetcdBackupUnverified),
            _ when members.Any(static member => member.IsApartFromBackup == true) => new(
                FindingLevel.Warning, "The members do not share the backup: some cannot see what the writer uploads",
                "Give all the same bucket, or mount the same directory on all. The backup is lost with the writer's disk.",
                Alert.NetcdBackupApart),

            // The lag counts only the writes that the writer has applied.
            { IsLearner: true } and ({ HasLeader: false } or { HasStorageFault: true }) => new(
                FindingLevel.Warning, "The backup may lack writes, because the learner that writes it may not apply them",
                "The learner's log has the cause, and says what to do."),
            { IsLearner: true } learner when learner.AppliedIndex < appliedMin => new(
                FindingLevel.Warning, "The backup may lack writes, because the learner that writes it is behind the leader",
                "If that lasts, check that the leader can reach the learner's peer URL."),
            { BackupAgeSeconds: { } age } => new(FindingLevel.Good, $"The backup is current: its last write is {age:0} s old"),
            _ => new(FindingLevel.Warning, "The backup is just starting on the member that writes it", "Check again shortly."),
        }];

    public static IEnumerable<Finding> CheckMember(string name, MemberHealthMetrics metrics) => metrics.IsBackupUnreachable != true ? [] :
    [
        new(
            FindingLevel.Warning, $"Member {name} cannot use its --backup-url, so the backup would stop if it became the leader",
            "Its log has the store's error. Check its credentials, and its access to the store.", Alert.NetcdBackupUnreachable),
    ];
}
