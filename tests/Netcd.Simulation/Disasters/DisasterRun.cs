using Netcd.Ctl.Tools.Recovery;
using Netcd.Simulation.Checks;
using Netcd.TestKit.Files;

namespace Netcd.Simulation.Disasters;

/// <summary>A mistake in a plan, which the search must find.</summary>
internal enum PlanMistake
{
    None,
    IgnoreBackup,
    HideTimelines,
    HideUnread,
    TakeOldestCopy,
    AlwaysStart,
    ForgetRejoin,
    KeepGoneVoters,
    PromoteStandby,
}

/// <summary>Follows the plan of <c>recover</c> after one disaster, and checks the result.</summary>
internal sealed class DisasterRun(Disaster disaster, PlanMistake mistake)
{
    /// <summary>Enough for an election among those that have started.</summary>
    private const double SecondsBetweenStarts = 2.5;

    private readonly ClusterPast _past = ClusterPast.Of(disaster.Voters, disaster.Fates.Length, disaster.WasRestored);
    private (RecoveryPlan Plan, MemoryFileSystem[] Disks)? _prepared;

    private MemoryBucket? Bucket => disaster.Backup switch
    {
        BackupFate.None => null,
        BackupFate.Stale => _past.StaleBackup,
        BackupFate.Forked => _past.ForkedBackup,
        _ => _past.CurrentBackup,
    };

    /// <param name="order">That of the starts. All orders share the steps before.</param>
    /// <exception cref="SimulationFailedException">The plan has failed.</exception>
    public void Run(int[] order)
    {
        var (plan, placed) = _prepared ??= Prepare();
        var cluster = Start(plan, placed, order);
        if (plan.Verdict == RecoveryVerdict.TryStart && !TryFinish(plan, cluster))
        {
            var disks = cluster.CopyDisks();
            plan = Plan(disks, insists: true);
            cluster = Start(plan, Place(plan, disks), order);
        }

        Require(TryFinish(plan, cluster), $"no cluster after {plan.Verdict}");
        Check(plan, cluster);
    }

    /// <summary>Takes the steps before the first start.</summary>
    private (RecoveryPlan Plan, MemoryFileSystem[] Disks) Prepare()
    {
        MemoryFileSystem[] disks = [.. disaster.Fates.Select((fate, member) => _past.DiskOf(member, fate))];
        var plan = Plan(disks, insists: false);
        var losses = string.Join('\n', new RecoveryAdvice(plan, backupFlags: "", isEncrypted: false).ListLosses());
        Require(disaster.Backup != BackupFate.Unreadable || losses.Contains("not be read", StringComparison.Ordinal), "no unread backup");
        Require((disaster.Backup == BackupFate.Forked) == (plan.Backup.Rivals.Count > 0) || plan.Copies.Count == 0, "wrong timelines");
        Require(plan.Backup.Rivals.Except([plan.Source.Name]).All(id => losses.Contains(id, StringComparison.Ordinal)), "a hidden rival");
        plan = plan.Verdict is RecoveryVerdict.Choose or RecoveryVerdict.Fork ? Plan(disks, insists: true) : plan;
        return (plan, Place(plan, disks));
    }

    private MemoryFileSystem[] Place(RecoveryPlan plan, MemoryFileSystem[] disks) =>
        plan.Verdict == RecoveryVerdict.Rebuild ? SimulatedRestore.Run(plan, disks, Bucket, seed: 2) : disks;

    private static void Require(bool condition, string failure)
    {
        if (!condition)
        {
            throw new SimulationFailedException(Rule.Recovery, failure);
        }
    }

    /// <summary>An operator who has to choose takes the copy that the plan suggests.</summary>
    private RecoveryPlan Plan(MemoryFileSystem[] disks, bool insists)
    {
        List<SurvivingCopy> copies =
        [
            .. disks.Where(static disk => disk.DirectoryExists("/data/member"))
                .Select(static disk => SurvivingCopy.Read(disk, DisasterCluster.Directory)).OfType<SurvivingCopy>(),
        ];
        using var store = Bucket is { } bucket ? DisasterCluster.Open(bucket) : null;
        var backup = store is null ? SurvivingBackup.None
            : disaster.Backup == BackupFate.Unreadable ? SurvivingBackup.Unreadable("it is down")
            : SurvivingBackup.Read(store, copies, named: null, Path.GetTempPath());
        backup = mistake switch
        {
            PlanMistake.IgnoreBackup when copies.Count > 0 => backup with { Own = null },
            PlanMistake.HideTimelines => backup with { Rivals = [] },
            PlanMistake.HideUnread => backup with { Unread = [] },
            _ => backup,
        };
        string[] gone = [.. Enumerable.Range(0, disks.Length).Except(disaster.Order).Select(DisasterCluster.NameOf)];
        var plan = RecoveryPlan.Of(copies, backup, wanted: null, gone);

        // Without a member's copy, only the operator knows that the fork is not wanted.
        var suggested = copies.Count == 0 && disaster.Backup == BackupFate.Forked ? backup.Others[^2] : plan.Source;
        plan = insists ? RecoveryPlan.Of(copies, backup, suggested, gone) : plan;
        return mistake switch
        {
            PlanMistake.TakeOldestCopy => plan with { Source = plan.Copies.MinBy(static copy => copy.Commit) ?? plan.Source },
            PlanMistake.AlwaysStart => plan with { Verdict = RecoveryVerdict.Start },
            PlanMistake.KeepGoneVoters => plan with { Gone = [] },
            PlanMistake.PromoteStandby =>
                plan with { Members = [.. plan.Members.Select(static member => member with { IsVoter = true, IsStandby = false })] },
            _ => plan,
        };
    }

    private DisasterCluster Start(RecoveryPlan plan, MemoryFileSystem[] disks, int[] order)
    {
        var cluster = new DisasterCluster(disaster.Voters, disks, Bucket, ClusterPast.HourAfter);
        cluster.Bucket?.IsDown = disaster.Backup == BackupFate.Unreadable;
        foreach (var member in order)
        {
            cluster.Pass(SecondsBetweenStarts);
            if (Rejoins(plan, member) && cluster.Hosts.Find(host => host.Name == plan.Contact?.Name) is { } contact)
            {
                cluster.StartRejoining(cluster.Hosts[member], contact);
            }
            else
            {
                cluster.Hosts[member].Start();
            }
        }

        return cluster;
    }

    private bool TryFinish(RecoveryPlan plan, DisasterCluster cluster)
    {
        if (!cluster.TryAwait(() => cluster.FindLeader() is { HasPublished: true }))
        {
            return false;
        }

        cluster.Hosts.FindAll(host => plan.Verdict != RecoveryVerdict.Rebuild && plan.Gone.Contains(host.Name)).ForEach(cluster.Remove);
        return cluster.TryAwait(() => disaster.Order.All(member =>
            cluster.Hosts[member] is { HasPublished: true, Member: { } running } && (member == disaster.Voters || !running.IsLearner)));
    }

    private bool Rejoins(RecoveryPlan plan, int member) =>
        mistake != PlanMistake.ForgetRejoin && plan.Rejoining.Any(listed => listed.Name == DisasterCluster.NameOf(member));

    /// <summary>A named loss excuses a missing write only if no intact copy has it.</summary>
    private void Check(RecoveryPlan plan, DisasterCluster cluster)
    {
        var hosts = disaster.Order.Select(member => cluster.Hosts[member]).ToList();
        cluster.Write("after");
        cluster.Await("one cluster", () => hosts.TrueForAll(static host => DisasterCluster.Has(host.ServingMember, "after")));
        var namesLoss = plan.Verdict == RecoveryVerdict.Rebuild
            && ((plan.Source.IsDamaged && plan.Source.Losses.Count > 0)
                || plan.Copies.Any(other => CopyComparison.Of(plan.Source, other).Missing > 0));
        var keepsNew = disaster.Fates.Contains(MemberFate.Current) || disaster.Backup is BackupFate.Current or BackupFate.Forked
            || (disaster.Fates.Contains(MemberFate.Damaged) && !namesLoss);
        string[] keys = ["first", "old", .. keepsNew ? ClusterPast.NewKeys : []];
        foreach (var host in hosts)
        {
            var member = host.Member!;
            Require(keys.All(key => DisasterCluster.Has(member, key)), $"{host.Name} lacks a write: {plan.Verdict}, {plan.Source.Name}");
            Require(member.V3.Store.Auth.Users.ContainsKey(ClusterPast.User), $"{host.Name} lacks the user");
            Require(member.Cluster.Members.Count == hosts.Count, $"{host.Name} lists {member.Cluster.Members.Count} members");
            Require(member.IsLearner == (host.Number == disaster.Voters && hosts.Count > 1), $"{host.Name} has another role");
        }
    }
}
