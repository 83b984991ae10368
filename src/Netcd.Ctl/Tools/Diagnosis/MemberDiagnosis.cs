using Netcd.Client.Members;
using Netcd.Ctl.Tools.Findings;
using Netcd.Server.Repair;
using Netcd.SharedSource.Probes;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>Checks one member, using its membership entry and its own responses.</summary>
internal static class MemberDiagnosis
{
    private const double LongCommitSeconds = 7;
    private const double SlowSyncSeconds = 0.05;
    private const double DiskUsageWarning = 0.8;
    private const double V2MemoryWarning = 0.8;
    public const ulong StandbyLagMax = 1000;

    private static readonly TimeSpan ClockSkewMax = TimeSpan.FromSeconds(1);

    public static string NameOf(ClusterMember member) => member.Name.Length > 0 ? member.Name : member.Id;

    /// <summary>Checks the member's entry in the member list.</summary>
    public static IEnumerable<Finding> CheckEntry(ClusterMember member, bool isVoter, IReadOnlyList<ClusterMember> members)
    {
        if (member.Name.Length == 0)
        {
            yield return new(
                FindingLevel.Warning,
                $"Member {member.Id} was added and never started",
                $"Start it with --initial-cluster-state existing, or remove it with member remove {member.Id}"
                + (isVoter ? " while a majority works. It already counts toward the quorum." : ". No other one can be added before.")
                + " For a v3 user, set ETCDCTL_API=3.");
        }
        else if (member.Endpoints.Count == 0)
        {
            yield return new(
                FindingLevel.Warning, $"Member {NameOf(member)} advertises no client URL", "Start it with --advertise-client-urls.");
        }

        var isOnSeveralMachines = members.SelectMany(other => other.PeerUrls).Any(peer => !new Uri(peer).IsLoopback);
        foreach (var url in member.Endpoints)
        {
            if (url.Host is "0.0.0.0" or "[::]" || (members.Count > 1 && url.IsLoopback && isOnSeveralMachines))
            {
                yield return new(
                    FindingLevel.Fault,
                    $"Member {NameOf(member)} advertises {url.OriginalString}, which is a different address on each machine",
                    "Start it with --advertise-client-urls and an address by which clients reach it.");
            }
        }
    }

    /// <summary>Checks the result of probing the member.</summary>
    /// <param name="member">The member.</param>
    /// <param name="probe">Its responses.</param>
    /// <param name="cluster">What the other members add.</param>
    public static IEnumerable<Finding> CheckProbe(ClusterMember member, MemberProbeResult probe, ClusterFacts cluster)
    {
        var lag = probe.Netcd?.Lag
            ?? (cluster.CommitIndex - probe.Metrics.AppliedIndex is { } entries ? (ulong)Math.Max(0, entries) : null);
        yield return probe.IsHealthy
            ? new(FindingLevel.Good, $"Member {NameOf(member)} responds at {probe.Url.OriginalString}, version {probe.VersionText}")
            : ExplainUnhealthy(NameOf(member), probe.Metrics, lag);
        if (probe.IsGrpcOnly)
        {
            yield return new(
                FindingLevel.Good,
                $"Member {NameOf(member)} serves only gRPC there, so its clock, disk and quota are not checked",
                "To check them, add its URL of --listen-client-http-urls to --endpoints.");
        }
        else if (probe.Metrics.IsEmpty)
        {
            yield return new(
                FindingLevel.Good,
                $"Member {NameOf(member)} has sent no metrics, so its disk, files and quota are not checked",
                "If it serves /metrics at that URL, try again with a longer --command-timeout.");
        }

        if (probe.HasSpaceAlarm)
        {
            yield return cluster.Space.DescribeAlarm(NameOf(member));
        }

        if (probe.ClockSkew is { } ahead && ahead.Duration() > ClockSkewMax)
        {
            yield return new(
                FindingLevel.Warning,
                $"The clock of member {NameOf(member)} is {Math.Round(ahead.Duration().TotalSeconds)} s "
                    + $"{(ahead > TimeSpan.Zero ? "ahead of" : "behind")} this machine's",
                "Synchronize all clocks with NTP: keys with a TTL expire by the leader's clock.");
        }

        if (probe.Metrics.SyncSeconds is > SlowSyncSeconds and var seconds)
        {
            yield return new(
                FindingLevel.Warning,
                $"The disk of member {NameOf(member)} needs {seconds * 1000:0} ms per fsync on average",
                "Writes wait for it unless a quorum is faster. Stop it, move its member/wal to a faster or dedicated disk, and start it "
                    + "with --wal-dir at that path.",
                Alert.NetcdSlowDisk);
        }

        if (probe.Metrics.CommitWaitSeconds is > LongCommitSeconds and var waited)
        {
            yield return new(
                FindingLevel.Warning,
                $"Member {NameOf(member)} has waited {waited:0} s for a commit to db",
                "Check the disk of its --data-dir and the kernel's log. Writes continue until too much is unsaved.",
                Alert.NetcdSlowCommits);
        }

        if (probe.Metrics.HasSlowDisk == true)
        {
            yield return new(
                FindingLevel.Warning,
                $"Member {NameOf(member)} has handed the leadership over, because its disk was much slower than the others'",
                "Check the disk of its WAL. The cluster now depends on the disks of the others.",
                Alert.NetcdSlowDiskHandover);
        }

        if (DamageFinding(NameOf(member), probe.Metrics, cluster) is { } damage)
        {
            yield return damage;
        }

        if (probe.Metrics.IsScrubOverdue == true)
        {
            yield return new(
                FindingLevel.Fault,
                $"The scrub of member {NameOf(member)} fails or does not end, so its files are not checked",
                "Run netcdctl scrub for the reason. If a pass only takes too long, raise --scrub-interval.");
        }

        if (probe.Metrics.V2MemoryShare is > V2MemoryWarning and var share)
        {
            yield return new(
                FindingLevel.Warning,
                $"The v2 keys take {share * 100:0} % of the memory that member {NameOf(member)} has for them",
                "At 100 % it refuses v2 writes that add data. Delete keys (netcdctl du), or give the members more memory.",
                Alert.NetcdV2MemoryAlmostUsed);
        }

        if (probe.Metrics is { BackendBytes: { } stored, PageCacheBytes: { } cache } && stored > cache)
        {
            yield return new(
                FindingLevel.Warning,
                $"The page cache of member {NameOf(member)} has room for {cache / 1e6:0} MB of the {stored / 1e6:0} MB in its db",
                "A list then costs a disk operation for each key, and Kubernetes allows it 30 s. Give the members more memory.");
        }

        if (probe.Metrics.HasValidLimits is not null)
        {
            yield return LimitsFinding(NameOf(member), probe.Metrics);
        }

        if (probe.Metrics is { IsDiskFull: false, UsedBytes: { } used, FreeBytes: { } free } && used / (used + free) > DiskUsageWarning)
        {
            yield return new(
                FindingLevel.Warning,
                $"The disk of member {NameOf(member)} has {free / 1e6:0} MB left, beside {used / 1e6:0} MB of its data",
                "Free space before it is full: a full disk rejects all writes.",
                Alert.NetcdDiskAlmostFull);
        }
    }

    private static Finding LimitsFinding(string name, MemberHealthMetrics metrics) => metrics switch
    {
        { HasValidLimits: false } => new(
            FindingLevel.Fault,
            $"The limits file of member {name} has an error, so the member would start without limits",
            "Correct its --client-limits-file before any restart. Its log and netcd check name the line.",
            Alert.NetcdLimitsFileInvalid),
        { IdleLimitRules: > 0 } => new(
            FindingLevel.Warning,
            $"The limits file of member {name} has lines that probably limit nobody",
            "Its log and netcd check name them."),
        _ => new(FindingLevel.Good, $"The limits file of member {name} is valid"),
    };

    /// <summary>Explains why a member responds but accepts no writes.</summary>
    private static Finding ExplainUnhealthy(string name, MemberHealthMetrics metrics, ulong? lag) => metrics switch
    {
        { IsDiskFull: true } => new(
            FindingLevel.Fault,
            $"Member {name} takes no writes: its disk is full",
            "Free space on the disk of its --data-dir. Writes then resume automatically.",
            Alert.NetcdRefusesWrites),
        { HasDiskFailed: true } => new(
            FindingLevel.Fault,
            $"Member {name} takes no writes: it cannot write db",
            "Its log names the error. Check the disk of its --data-dir and the kernel's log. It keeps trying.",
            Alert.NetcdRefusesWrites),
        { IsDiskStalled: true } => new(
            FindingLevel.Fault,
            $"Member {name} takes no writes: its disk hangs",
            "Check its disks and the kernel's log. The member resumes by itself when the disk responds.",
            Alert.NetcdDiskStalled),
        { HasLeader: false } => new(
            FindingLevel.Fault,
            $"Member {name} takes no writes: it has no leader",
            "Start the members that are down. If a majority is running, check that they can reach each other at their peer URLs.",
            Alert.NetcdNoLeader),
        { IsLearner: true } when lag <= StandbyLagMax =>
            new(FindingLevel.Good, $"Member {name} is a learner, and lacks {lag} of the leader's entries"),
        { IsLearner: true } => new(
            FindingLevel.Warning,
            $"Member {name} still catches up with the others",
            "Wait. If it takes long, its log says why. A standby stays a learner until you run 'member promote'."),
        { HasSlowDisk: true } => new(
            FindingLevel.Fault,
            $"Member {name} takes no writes: it waits for its disk",
            "Move its clients to another member, then repair the disk or replace the member.",
            Alert.NetcdSlowDiskHandover),
        _ => new(
            FindingLevel.Fault,
            $"Member {name} responds, but accepts no writes",
            "It has no leader, or an alarm stands, or it cannot write to its disk: its log names the cause."),
    };

    private static Finding? DamageFinding(string name, MemberHealthMetrics metrics, ClusterFacts cluster) => metrics switch
    {
        { IsRepairing: true, IsLearner: true } when cluster.AreVotersEtcds => new(
            FindingLevel.Fault,
            $"Member {name} has damaged files, and cannot repair them: all voters run etcd, which sends no snapshot on request",
            $"{DamageAdvice.ReplaceLearner}.",
            Alert.NetcdFilesDamaged),
        { IsRepairing: true } => new(
            FindingLevel.Warning,
            $"Member {name} is repairing damaged files",
            "Stop no other member meanwhile. If it takes long, its log says why.",
            Alert.NetcdFilesDamaged),
        { IsDamaged: true } => new(
            FindingLevel.Fault,
            $"Member {name} has damaged files, and does not repair them",
            "It may not start again. Its log names the files and the remedy.",
            Alert.NetcdFilesDamaged),
        { RecentRepairs: > 0 } => new(
            FindingLevel.Warning,
            $"Member {name} has repaired damaged files within the last day",
            "Check its disk, its memory and the kernel's log. The files are kept as *.damaged in its data directory.",
            Alert.NetcdFilesRepaired),
        _ => null,
    };
}
