using Netcd.Client.Members;

namespace Netcd.Ctl.Diagnosis;

/// <summary>What can be wrong with one member, by what the cluster knows of it and by what it says itself.</summary>
internal static class MemberChecks
{
    private const double SlowSyncSeconds = 0.05;
    private const double FullShare = 0.8;

    private static readonly TimeSpan ClockDifferenceMax = TimeSpan.FromSeconds(1);

    public static string NameOf(ClusterMember member) => member.Name.Length > 0 ? member.Name : member.Id;

    /// <summary>How the cluster knows it.</summary>
    public static IEnumerable<Finding> OfEntry(ClusterMember member, bool hasVote, IReadOnlyList<ClusterMember> members)
    {
        if (member.Name.Length == 0)
        {
            yield return new(
                FindingLevel.Warning,
                $"Member {member.Id} was added and never started",
                $"Start it with --initial-cluster-state existing, or take it back with member remove {member.Id}"
                + (hasVote ? " while a majority works. It counts for the majority already." : ". No other one can be added before."));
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
                    $"Member {NameOf(member)} advertises {url.OriginalString}, which means another place on each machine",
                    "Start it with --advertise-client-urls and an address by which clients reach it.");
            }
        }
    }

    /// <summary>What it answered.</summary>
    public static IEnumerable<Finding> OfAnswer(ClusterMember member, ReachedMember answer)
    {
        yield return answer.IsHealthy
            ? new(FindingLevel.Good, $"Member {NameOf(member)} answers at {answer.Url.OriginalString}, version {answer.VersionText}")
            : Explain(NameOf(member), answer.Figures);
        if (answer.HasSpaceAlarm)
        {
            yield return new(
                FindingLevel.Warning,
                $"Member {NameOf(member)} has the alarm NOSPACE: puts of the v3 API are refused, and the v2 API goes on",
                "With ETCDCTL_API=3, compact old revisions (etcdctl compaction), then end the alarm (etcdctl alarm disarm).");
        }

        if (answer.ClockAhead is { } ahead && ahead.Duration() > ClockDifferenceMax)
        {
            yield return new(
                FindingLevel.Warning,
                $"The clock of member {NameOf(member)} is {Math.Round(ahead.Duration().TotalSeconds)} s {(ahead > TimeSpan.Zero ? "ahead of" : "behind")} this machine's",
                "Keep all clocks right with NTP: keys with a time to live expire by the clock of the leader.");
        }

        if (answer.Figures.SyncSeconds is > SlowSyncSeconds and var seconds)
        {
            yield return new(
                FindingLevel.Warning,
                $"The disk of member {NameOf(member)} needs {seconds * 1000:0} ms for a sync on average",
                "Each write waits for it. Move the log to a faster disk with --wal-dir, or away from busy neighbours.");
        }

        if (answer.Figures is { IsDiskFull: false, UsedBytes: { } used, FreeBytes: { } free } && used / (used + free) > FullShare)
        {
            yield return new(
                FindingLevel.Warning,
                $"The disk of member {NameOf(member)} has {free / 1e6:0} MB left, beside {used / 1e6:0} MB of its data",
                "Free space before it is full: no write is taken then.");
        }
    }

    /// <summary>Why it answers, but takes no writes.</summary>
    private static Finding Explain(string name, MemberFigures figures) => figures switch
    {
        { IsDiskFull: true } => new(
            FindingLevel.Fault,
            $"Member {name} takes no writes: its disk is full",
            "Free space on the disk of its --data-dir. It then goes on by itself."),
        { HasLeader: false } => new(
            FindingLevel.Fault,
            $"Member {name} takes no writes: it has no leader",
            "Start the members that are down. If a majority runs, look whether they reach each other at their peer URLs."),
        { IsLearner: true } => new(
            FindingLevel.Warning,
            $"Member {name} still catches up with the others",
            "Wait. If it takes long, its log says why."),
        _ => new(
            FindingLevel.Fault,
            $"Member {name} answers, but takes no writes",
            "It has no leader, or its disk is full: its log names the cause."),
    };
}
