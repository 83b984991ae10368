using Netcd.Disk;
using Netcd.Raft;
using Netcd.Server.Backup;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Cluster;
using Netcd.Simulation.Running;
using Netcd.TestKit.Files;

namespace Netcd.Simulation.Backup;

/// <summary>Injects the faults of a backup's run. Each ends by itself, and the next may begin before that.</summary>
internal sealed class BackupFaults(BackupSimulation run, SimulationRandom random)
{
    private const int ClustersMax = 3;
    private const int HostsMax = 6;

    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan DurationMax = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan[] ClockErrors =
        [TimeSpan.FromHours(1), TimeSpan.FromHours(-1), TimeSpan.FromDays(365), TimeSpan.FromDays(-365)];

    private TimeSpan _busyUntil;

    /// <summary>What was injected, for a failure's report.</summary>
    public List<(TimeSpan At, BackupFault Fault, string Target)> Injected { get; } = [];

    /// <summary>Those that it draws from.</summary>
    public BackupFault[] Kinds { get; set; } = Enum.GetValues<BackupFault>();

    /// <summary>Whether all faults were injected, and have ended.</summary>
    public bool IsDone { get; private set; }

    public void Start(int count) => After(Draw(PauseMax), () =>
    {
        if (count == 0)
        {
            run.Timeline.At(_busyUntil, () => IsDone = true);
            return;
        }

        var fault = random.Pick(Kinds);
        var cluster = random.Pick(run.Clusters);
        if (fault != BackupFault.CopyWhileCalm)
        {
            Inject(fault, cluster);
            Start(count - 1);
            return;
        }

        run.Timeline.At(_busyUntil + Calm, () =>
        {
            Inject(fault, cluster);
            After(Calm, () => Start(count - 1));
        });
    });

    private void Inject(BackupFault fault, BackupCluster cluster)
    {
        var host = random.Percent(70) && cluster.Leader is { } leader ? leader : random.Pick(cluster.Hosts);
        var duration = Draw(DurationMax);
        Injected.Add((run.Timeline.Now, fault, $"{cluster.Name}/{host.Options.Name} for {duration.TotalSeconds:F1} s"));
        switch (fault)
        {
            case BackupFault.StoreFails:
                run.Bucket.FailurePercent = random.Percent(60) ? 100 : 30;
                After(2 * duration, () => run.Bucket.FailurePercent = 0);
                break;
            case BackupFault.StoreIsSlow:
                run.Bucket.LatencyMax = TimeSpan.FromSeconds(4);
                After(2 * duration, () => run.Bucket.LatencyMax = TimeSpan.Zero);
                break;
            case BackupFault.StoreIsEmptied when random.Percent(40):
                run.Bucket.Empty();
                break;
            case BackupFault.Crash:
                host.CutPower(random.Percent(50) ? CrashKind.KillProcess : CrashKind.LoseUnsynced);
                After(duration, host.Start);
                break;
            case BackupFault.CrashOfAll:
                cluster.Hosts.ForEach(static each => each.CutPower(CrashKind.LoseUnsynced));
                After(duration, () => cluster.Hosts.ForEach(static each => each.Start()));
                break;
            case BackupFault.Restart:
                Restart(host, duration / 4);
                break;
            case BackupFault.Partition:
                Isolate(cluster, host, duration);
                break;
            case BackupFault.Freeze:
                host.Process?.FreezeUntil(run.Timeline.Now + duration);
                After(duration, static () => { });
                break;
            case BackupFault.WrongClock:
                StartWithWrongClock(cluster, host, duration);
                break;
            case BackupFault.NewKey:
                cluster.Archive = cluster.Archive with { KeyFile = run.CreateKey() };
                cluster.Hosts.ForEach(each => After(Draw(DurationMax), () => Restart(each, TimeSpan.Zero)));
                break;
            case BackupFault.Damage when cluster is { Hosts.Count: 3, HasRemovedMembers: false, Leader.Member.Cluster.LearnerCount: 0 }:
                cluster.Damage.Prepare(cluster.Victim ??= host);
                After(DurationMax, () => cluster.Damage.Scrub(cluster.Victim));
                break;
            case BackupFault.Replacement when cluster.Victim is null:
                Replace(cluster, host);
                break;
            case BackupFault.ForcedClone when run.Clusters.Count < ClustersMax && host != cluster.Victim:
                Force(cluster, host, duration);
                break;
            case BackupFault.RestoredClone when run.Clusters.Count < ClustersMax:
                Restore(cluster);
                break;
            case BackupFault.Copy or BackupFault.CopyWhileCalm when run.Clusters.Count < ClustersMax && cluster.Victim is null:
                Copy(cluster, isNoticed: fault == BackupFault.CopyWhileCalm && cluster.IsBackupCurrent);
                break;
            default:
                Injected.RemoveAt(Injected.Count - 1);
                break;
        }
    }

    private void Restart(Host host, TimeSpan pause)
    {
        host.Stop(() => After(pause, host.Start));
        if (host.Member is null)
        {
            host.CutPower(CrashKind.KillProcess); // It is off, or still starting.
            After(pause, host.Start);
        }
    }

    private void Isolate(BackupCluster cluster, Host host, TimeSpan duration)
    {
        var links = cluster.Hosts.Where(other => other != host)
            .SelectMany(other => new[] { cluster.Network[host.Number, other.Number], cluster.Network[other.Number, host.Number] }).ToList();
        links.ForEach(static link => link.Cut());
        After(duration, () => links.ForEach(link => link.Heal(run.Timeline.Now)));
    }

    /// <summary>The clock is corrected later: while the member runs, or at its next start.</summary>
    private void StartWithWrongClock(BackupCluster cluster, Host host, TimeSpan duration)
    {
        var error = random.Pick(ClockErrors);
        cluster.HadClockBehind |= error < TimeSpan.Zero;
        host.CutPower(CrashKind.KillProcess);
        host.Clock.ResetSteps();
        host.Clock.Step(error);
        host.Start();
        After(duration, () =>
        {
            if (random.Percent(50))
            {
                host.CutPower(CrashKind.KillProcess);
            }

            host.Clock.ResetSteps();
            host.Start();
        });
    }

    /// <summary>A cluster keeps three members, so that it outlives the other faults.</summary>
    private void Replace(BackupCluster cluster, Host host) => Grow(cluster, then: () =>
    {
        if (cluster.CurrentMembers().Length > 2)
        {
            Remove(cluster, host, attempts: 10);
        }
        else
        {
            Replace(cluster, host);
        }
    });

    private void Grow(BackupCluster cluster, Action then)
    {
        if (cluster.Hosts.Count >= HostsMax || cluster.Leader is not { Member: { } member, Process: { } process })
        {
            return;
        }

        var name = $"{cluster.Name}n{run.Timeline.Steps}";
        After(DurationMax, static () => { });
        process.Spawn(async () =>
        {
            if (await member.Changes.AddAsync([Host.UrlOf(name)], isForced: false, CancellationToken.None) is MembershipResult.Done)
            {
                var members = cluster.CurrentMembers();
                cluster.AddHost(name, new MemoryFileSystem(), options => options with { InitialCluster = members, JoinsExisting = true });
                After(Draw(PauseMax), then);
            }
        });
    }

    private void Remove(BackupCluster cluster, Host host, int attempts)
    {
        if (attempts == 0 || host.Member is not { Id: var id })
        {
            return;
        }

        cluster.HasRemovedMembers = true;
        if (cluster.Leader is { Member: { } member, Process: { } process }
            && member.Cluster.Members.Count - member.Cluster.LearnerCount > 2)
        {
            process.Spawn(async () => await member.Changes.RemoveAsync(id, isForced: false, CancellationToken.None));
        }

        After(TimeSpan.FromSeconds(1), () => Remove(cluster, host, attempts - 1));
    }

    /// <summary>The clone grows by a member, which may get the original's log from its start. The original may be down meanwhile.</summary>
    private void Force(BackupCluster original, Host host, TimeSpan duration)
    {
        if (host.Member is not { IsLearner: false, Published.IsCompletedSuccessfully: true } || original.HasRemovedMembers)
        {
            return;
        }

        var clone = new BackupCluster(run, original.Archive, original);
        var files = host.CopyFiles();
        if (files.FileExists("/data/member/forced-despite-quorum"))
        {
            files.DeleteFile("/data/member/forced-despite-quorum"); // At the original's URL, the flags would look left over.
        }

        clone.AddHost(host.Options.Name, files, static options => options with { ForceNewCluster = true, ForceDespiteQuorum = true });
        After(duration, () => Grow(clone, then: static () => { }));
        if (random.Percent(30))
        {
            Inject(BackupFault.CrashOfAll, original);
        }
    }

    private void Copy(BackupCluster original, bool isNoticed)
    {
        if (original.Hosts.Exists(static host => host.Options.ForceNewCluster))
        {
            return;
        }

        var clone = new BackupCluster(run, original.Archive, original)
        {
            MayLoseTimeline = !isNoticed,
            OriginalTimeline = isNoticed ? original.Timeline : null,
        };
        original.MayLoseTimeline |= !isNoticed;
        foreach (var host in original.Hosts.Where(static host => !host.IsRemoved))
        {
            clone.AddHost(host.Options.Name, host.CopyFiles(), _ => host.Options);
        }

        if (random.Percent(50))
        {
            After(Draw(PauseMax), () => Inject(BackupFault.CrashOfAll, clone));
        }
    }

    /// <summary>The clone gets even the original's cluster ID, as a restore of a snapshot with the same flags gives it.</summary>
    private void Restore(BackupCluster original)
    {
        if (original is not { IsBackupCurrent: true, MayLoseTimeline: false } || run.Bucket is not { FailurePercent: 0, EmptiedAt: null })
        {
            return;
        }

        using var store = run.OpenStore(run.AllKeys);
        var history = ArchiveSpan.Read(store, store.ListBases().Where(name => name.Chain.History == original.Timeline));
        if (history is not [.., var span])
        {
            return;
        }

        using var replay = ArchiveReplay.Open(store, span, new PointInTime(), new(run.Scratch, IsForMember: true), static _ => { });
        var initialMember = new RestoredMember("restored", [Host.UrlOf("restored")]) { Id = new MemberId(random.Next() | 1) };
        var target = new DataDirectoryOptions { Path = Path.Combine(run.Scratch, $"restored{run.Clusters.Count}"), SegmentBytes = 16_384 };
        new DataCopy(replay.V2Store, SavedSnapshot.LogFor(members: 1), [initialMember], Dialect.Etcd34, replay.FreezeV3(), v2Bump: 0)
            .WriteTo([(target, new WalMetadata(initialMember.Id, new ClusterId(span.Chain.Cluster)))], static _ => { });
        var files = new MemoryFileSystem();
        foreach (var path in Directory.GetFiles(target.Path, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal))
        {
            var copy = $"/data/{Path.GetRelativePath(target.Path, path)}";
            files.CreateDirectory(copy[..copy.LastIndexOf('/')]);
            files.WriteAll(copy, File.ReadAllBytes(path));
        }

        new BackupCluster(run, original.Archive, original).AddHost(initialMember.Name, files, static options => options);
    }

    private TimeSpan Draw(TimeSpan max) => random.Between(TimeSpan.Zero, max);

    private void After(TimeSpan delay, Action action)
    {
        var at = run.Timeline.Now + delay;
        _busyUntil = at > _busyUntil ? at : _busyUntil;
        run.Timeline.At(at, action);
    }
}

/// <summary>What can happen to a cluster with a backup.</summary>
internal enum BackupFault
{
    StoreFails,
    StoreIsSlow,
    StoreIsEmptied,
    Crash,
    CrashOfAll,
    Restart,
    Partition,
    Freeze,
    WrongClock,
    NewKey,

    /// <summary>A file of a member, mostly the one that uploads, is damaged.</summary>
    Damage,
    Replacement,
    ForcedClone,
    RestoredClone,

    /// <summary>All volumes are copied and started without a flag, among other faults.</summary>
    Copy,

    /// <summary>The same while the original works, so that it must keep its timeline.</summary>
    CopyWhileCalm,
}
