using System.Globalization;
using Netcd.Client.V3;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Tools.Diagnosis;
using Netcd.Ctl.Tools.Findings;
using Netcd.Server.Compatibility.Checking;
using Netcd.SharedSource.Probes;

namespace Netcd.Ctl.Tools.Trial;

/// <summary><c>trial report</c>: collects what the trial has shown so far. It changes nothing, and asks no member for a hash.</summary>
internal static class ReportCommand
{
    private const double MiB = 1024 * 1024;

    /// <summary>What a round of comparisons may take, beside the pause of a second per MiB before it.</summary>
    private static readonly TimeSpan RoundMax = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan CatchUpMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    public static async Task<int> RunAsync(Invocation call, TrialCluster cluster)
    {
        var name = call.Flags.Text("name");
        cluster.RequireNoVoter(name);
        var learner = cluster.Learners.FirstOrDefault(member => member.Name == name)
            ?? (cluster.Learners is [var only] && !call.Flags.IsGiven("name") ? only : null)
            ?? throw TrialCommands.Refusal($"the cluster has no learner {name}. \"netcdctl trial begin\" adds one");
        var appliedMin = cluster.Voters.Max(static voter => voter.Probe?.Metrics.AppliedIndex);
        learner = await WaitForIndexAsync(call, cluster, learner, appliedMin);
        if (learner is not { IsNetcd: true, Probe: { } probe })
        {
            throw TrialCommands.Refusal(
                $"the learner {learner.Name} {(learner.Probe is null ? $"does not respond: {learner.Failure}" : "is no netcd")}");
        }

        List<ComparedMember> etcds = [];
        foreach (var voter in cluster.Voters.Where(static voter => !voter.IsNetcd))
        {
            etcds.Add(await ComparedMember.ReadAsync(cluster, probe, voter, call.Console.Progress));
        }

        if (etcds.Count == 0)
        {
            throw TrialCommands.Refusal("every voter runs netcd, so there is no etcd member to compare with");
        }

        var now = call.Clock.GetUtcNow() + (probe.ClockSkew ?? TimeSpan.Zero);
        var ageMax = 2 * (RoundMax + TimeSpan.FromSeconds((probe.Metrics.V3Bytes ?? 0) / MiB));
        return new TrialReport(learner, etcds,
        [
            ("Learner", [CheckLearner(learner, probe, appliedMin)]),
            ("Keys", [.. etcds.SelectMany(etcd => etcd.Describe(now, ageMax))]),
            ("Swap", [.. await CheckAlarmsAsync(cluster), .. CheckSwap(cluster, probe).Distinct()]),
            ("Backup", [.. CheckBackup(probe.Metrics, appliedMin)]),
            ("Memory and disk", [.. etcds.Select(static etcd => etcd.Member).Prepend(learner).Select(DescribeUsage)]),
        ]).Print(call);
    }

    /// <summary>In a busy cluster, a sound learner is a moment behind. One that hears the leader but gets no snapshot stays so.</summary>
    private static async Task<TrialMember> WaitForIndexAsync(Invocation call, TrialCluster cluster, TrialMember learner, double? index)
    {
        var startedAt = call.Clock.GetTimestamp();
        while (learner is { IsNetcd: true, Probe.Metrics: { HasLeader: true, HasStorageFault: false } metrics }
            && metrics.AppliedIndex < index && call.Clock.GetElapsedTime(startedAt) < CatchUpMax)
        {
            await Task.Delay(PollInterval, call.Clock);
            learner = await TrialMember.ProbeAsync(cluster.GuestOptions, learner.Entry);
        }

        return learner;
    }

    /// <summary>Whatever ails the learner leaves its evidence incomplete.</summary>
    private static CheckFinding CheckLearner(TrialMember learner, MemberProbeResult probe, double? appliedMin) => probe.Metrics switch
    {
        { HasLeader: false } => CheckFinding.Unknown($"{learner.Name} has no leader, so it gets no writes"),
        { HasStorageFault: true } =>
            CheckFinding.Unknown($"{learner.Name} has a problem with its disk or its files (\"netcdctl doctor\" explains it)"),
        { AppliedIndex: var index } when index < appliedMin =>
            CheckFinding.Unknown($"{learner.Name} is {appliedMin - index:0} or more entries behind the voters"),
        _ => CheckFinding.Ok($"{learner.Name} runs netcd {probe.Netcd?.Version}, and is at revision {probe.Metrics.Revision:0}"),
    };

    /// <summary>CORRUPT says that members differ, maybe since the last comparison.</summary>
    private static async Task<IEnumerable<CheckFinding>> CheckAlarmsAsync(TrialCluster cluster)
    {
        try
        {
            var active = await V3Probe.SendAsync(
                cluster.Options, static (client, stop) => client.Maintenance.AlarmAsync(new AlarmRequest(), stop));
            return active?.Alarms.Select(Describe) ?? [CheckFinding.Unknown("no endpoint lists the alarms")];
        }
        catch (NetcdV3Exception problem) when (problem.Message != V3Errors.Learner)
        {
            return [CheckFinding.Unknown($"the alarms cannot be listed: {problem.Message}")];
        }

        static CheckFinding Describe(AlarmMember alarm) => alarm.Alarm == AlarmType.Corrupt
            ? CheckFinding.Stop($"the alarm CORRUPT stands for member {alarm.MemberID:x}")
            : CheckFinding.Warning($"the alarm {$"{alarm.Alarm}".ToUpperInvariant()} stands for member {alarm.MemberID:x}");
    }

    /// <summary>Applies those rules of <c>netcd check</c> that need no flags and no files, to each etcd member in turn.</summary>
    private static IEnumerable<CheckFinding> CheckSwap(TrialCluster cluster, MemberProbeResult learner)
    {
        ProbedMember[] members =
        [
            .. cluster.Members.Select(static member => new ProbedMember(member.Id, member.Entry.PeerURLs)
            {
                Name = member.Entry.Name,
                IsNetcd = member.IsNetcd,
                IsLearner = member.Entry.IsLearner,
                ServerVersion = member.Release,
                ClusterVersion = Version.TryParse(member.Probe?.Version.Cluster, out var version) ? version : null,
                Failure = member.Failure,
            }),
        ];
        foreach (var swapped in members.Where(static member => member is { IsNetcd: false, IsLearner: false, IsRunning: true }))
        {
            var check = new VersionCheck([.. members.Select(member => member with { IsSelf = member == swapped })], stored: null)
            {
                ServesV2 = cluster.ServesV2(),
                SelfName = swapped.Name,
                CanNetcdServeClients = false,
            };
            var risks = check.ListRisks(hasAuth: learner.Netcd is { IsV3AuthEnabled: true }, txnOpsMax: 0);
            foreach (var finding in check.Members().Where(static finding => finding.Level != CheckLevel.Ok).Concat(risks))
            {
                yield return finding;
            }
        }

        if (!cluster.Voters.Any(static voter => voter is { IsNetcd: false, Release: not null }))
        {
            yield return CheckFinding.Unknown("no etcd member reports its version");
        }

        foreach (var finding in new VersionCheck(members, stored: null) { ServesV2 = cluster.ServesV2() }.WayBack(dialect: null))
        {
            yield return finding with { Text = $"rollback to etcd: {finding.Text}" };
        }
    }

    /// <summary>The backup is no condition of a swap, so its faults are warnings here.</summary>
    private static IEnumerable<CheckFinding> CheckBackup(MemberHealthMetrics learner, double? appliedMin) =>
    [
        .. BackupDiagnosis.Check([learner], appliedMin)
            .Select(static found => found.Level == FindingLevel.Good
                ? CheckFinding.Ok(found.Text)
                : CheckFinding.Warning($"{found.Text}. {found.Advice}"))
            .DefaultIfEmpty(CheckFinding.Warning("The learner has no --backup-url")),
        .. learner.BackupGaps > 0
            ? [CheckFinding.Warning("The learner has found a gap in the backup. \"netcdctl archive list\" shows it.")]
            : Array.Empty<CheckFinding>(),
    ];

    private static CheckFinding DescribeUsage(TrialMember member) =>
        member.Probe?.Metrics is { ResidentBytes: { } memory, DatabaseBytes: { } disk }
            ? CheckFinding.Ok(string.Create(
                CultureInfo.InvariantCulture,
                $"{member.Name} ({(member.IsNetcd ? "netcd, without clients" : $"etcd {member.Release}")}): "
                + $"{memory / MiB:0} MiB of memory, and a backend database of {disk / MiB:0.0} MiB"))
            : CheckFinding.Warning($"{member.Name} does not report its memory and disk");
}
