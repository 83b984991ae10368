using System.Collections.Immutable;
using System.Text;
using Microsoft.Extensions.Logging;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Requests;
using Netcd.Raft.Roles;
using Netcd.Server;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Archiving;
using Netcd.Server.Entries;
using Netcd.Server.Lifecycle;
using Netcd.Server.Memory;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Simulation.Bugs;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Faults;
using Netcd.Simulation.Network;
using Netcd.Simulation.Running;
using Netcd.Store.V2;
using Netcd.TestKit.Files;
using Netcd.Wire;

namespace Netcd.Simulation.Backup;

/// <summary>A cluster on a network of its own, and its client. Each write has a key of its own, so a restore shows whose it is.</summary>
internal sealed class BackupCluster : ISimulatedCluster
{
    private const string MemberFolder = "/data/member";

    private static readonly TimeSpan SkewMax = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan WritePauseMax = TimeSpan.FromMilliseconds(600);
    private static readonly TimeSpan IdleMax = TimeSpan.FromSeconds(12);

    private readonly BackupSimulation _run;
    private readonly SimulationRandom _random;
    private string? _intrusion;

    /// <param name="run">The simulation.</param>
    /// <param name="archive">Its backup's settings.</param>
    /// <param name="original">The cluster that it is a clone of; null for the first.</param>
    public BackupCluster(BackupSimulation run, ArchiveOptions archive, BackupCluster? original)
    {
        _run = run;
        _random = run.Random.Fork();
        Name = $"c{run.Clusters.Count}";
        Archive = archive;
        Network = new HostNetwork(run.Timeline, run.Random.Fork(), Bug, run.Trace);
        Damage = new DamageScript(this, _random.Next());
        StartedAt = run.Timeline.Now;
        PossibleKeys = [.. original?.PossibleKeys ?? []];
        HasRemovedMembers = original?.HasRemovedMembers ?? false;
        run.Clusters.Add(this);
        run.Timeline.After(TimeSpan.Zero, KeepWriting);
    }

    public string Name { get; }

    public TimeSpan StartedAt { get; }

    public HostNetwork Network { get; }

    Timeline ISimulatedCluster.Timeline => _run.Timeline;

    public PlantedBug Bug { get; } = new();

    public bool IsQuiet => _run.IsQuiet;

    /// <summary>A stop uploads the last writes, and the object store may be slow.</summary>
    public TimeSpan StopTimeMax => TimeSpan.FromMinutes(2);

    public bool TellsBackup => _run.Mistake != BackupMistake.ForgetTag;

    public DamageScript Damage { get; }

    /// <summary>The only host whose files may be damaged, so that a repair is always possible.</summary>
    public Host? Victim { get; set; }

    /// <summary>The settings of each member's next start.</summary>
    public ArchiveOptions Archive { get; set; }

    public List<Host> Hosts { get; } = [];

    /// <summary>The writes of its own client.</summary>
    public List<BackupWrite> Writes { get; } = [];

    /// <summary>The keys that its client has sent, and those that its original's had sent when it was cloned.</summary>
    public HashSet<string> PossibleKeys { get; }

    public bool HasRemovedMembers { get; set; }

    /// <summary>Whether a clock was behind. If that timed a timeline's first writes, nothing contradicts it.</summary>
    public bool HadClockBehind { get; set; }

    /// <summary>Whether it is one side of a copy that the original may not have noticed. The copy is its successor then.</summary>
    public bool MayLoseTimeline { get; set; }

    /// <summary>The timeline of its original, if that must keep it. This cluster may never add to it, however briefly.</summary>
    public uint? OriginalTimeline { get; init; }

    public Host? Leader => Hosts.Where(static host => host.Member?.Progress.Role == RaftRole.Leader)
        .MaxBy(static host => host.Member!.Progress.Term);

    /// <summary>The timeline that its leader writes.</summary>
    public uint? Timeline => TimelineTag.Parse(Leader?.Member!.BackupAnnouncement ?? "")?.History;

    public bool IsBackupCurrent => Leader?.Member!.ArchiveStatus is { State: ArchiverState.Appending, BehindSince: null };

    public Host AddHost(string name, MemoryFileSystem files, Func<MemberOptions, MemberOptions> adapt)
    {
        var options = adapt(new MemberOptions
        {
            Name = name,
            DataDirectory = "/data",
            InitialCluster = [new InitialMember(name, [Host.UrlOf(name)])],
            AdvertiseClientUrls = [$"http://{name}:2379"],
            AdvertisePeerUrls = [Host.UrlOf(name)],
            ServesV3 = true,
            Repairs = true,
            SnapshotCount = _run.SnapshotCount,
            SnapshotCatchUpEntries = 5,
            Memory = new MemoryBudget(1024 * MemoryBudget.MiB),
            SegmentBytes = 16_384,
        });
        var clock = new HostClock(_run.Timeline, _random.Between(-SkewMax, SkewMax), driftPpm: 0);
        var host = new Host(this, options, clock, _random.Fork(), files);
        Hosts.Add(host);
        _run.Timeline.After(TimeSpan.Zero, host.Start);
        return host;
    }

    public void OnUpload(string name)
    {
        var chain = LogSegmentName.Parse(name)?.Chain ?? BaseName.Parse(name)?.Chain;
        if (chain is { Cluster: not 0, History: var history } && history == OriginalTimeline)
        {
            _intrusion ??= name;
        }
    }

    /// <summary>An archiver survives any exception, so the run asks.</summary>
    public void CheckNoIntrusion()
    {
        if (_intrusion is not null)
        {
            throw new SimulationFailedException(Rule.TimelinesHaveOneCluster, $"{Name} has uploaded {_intrusion} for its original");
        }
    }

    public Host? FindLeader() => Leader;

    public (MemberOptions, ILoggerFactory, Action) PrepareStart(Host host, MemberOptions options, TimeProvider time)
    {
        var threads = new WaitingThreads(options.Threads, time);
        var tags = PlantMistakeInFiles(host);
        var archive = Archive with { OpenBucket = _ => _run.Bucket.Connect(threads.Wait, OnUpload), NewId = NewId };
        return (
            options with { Threads = threads, Seed = _random.Next(), Archive = archive },
            _run.Log.For($"{Name}/{host.Name}"),
            () => tags.ForEach(name => host.Files.WriteAll($"{MemberFolder}/{name}", [])));
    }

    public bool MayRefuse(Host host, MemberStartException refusal) => host.Options.JoinsExisting || HasRemovedMembers;

    public void OnBoot(Host host)
    {
    }

    public void OnStart(Host host) => host.Options = host.Options with { ForceNewCluster = false };

    public void AfterIteration(Host host, Member member) => Damage.Observe(host, member);

    public void OnExit(Member? member, MemoryFileSystem files)
    {
    }

    public bool BackUp(Host host, SimulationRandom random) => false;

    public ImmutableArray<InitialMember> CurrentMembers() =>
    [
        .. (Hosts.Select(static host => host.Member).MaxBy(static member => member?.Progress.AppliedIndex)?.Cluster.Members.Values ?? [])
            .Select(static row => new InitialMember(new Uri(row.PeerUrls[0]).Host, row.PeerUrls)),
    ];

    /// <summary>Sends a write of either API to a host.</summary>
    public void Write(Host? host)
    {
        if (host is not { ServingMember: { } member, Process: { } process })
        {
            return;
        }

        var write = new BackupWrite($"{Name}-{Writes.Count}", _run.Timeline.Now);
        var isV3 = _random.Percent(50);
        Writes.Add(write);
        PossibleKeys.Add(write.Key);
        process.Spawn(async () =>
        {
            if (await ProposeAsync(member, write.Key, isV3) is ProposalResult.V2Applied or ProposalResult.V3Applied)
            {
                write.AcknowledgedAt = _run.Timeline.Now;
            }
        });
    }

    private static ValueTask<ProposalResult> ProposeAsync(Member member, string key, bool isV3)
    {
        if (!isV3)
        {
            var command = new V2Command { Method = V2Method.Put, Path = KeyPath.Parse($"/1/{key}"), Value = "x"u8.ToArray() };
            return member.Proposals.ProposeAsync(command, CancellationToken.None);
        }

        var entry = EntryEnvelope.Decode(V3CommandCodec.Encode(new PutRequest { Key = Encoding.UTF8.GetBytes(key) }, header: default));
        return member.Proposals.ProposeRequestAsync(entry.Kind, entry.Body, int.MaxValue, CancellationToken.None);
    }

    /// <summary>Returns the names of the files to put back once the directory is open.</summary>
    private List<string> PlantMistakeInFiles(Host host)
    {
        var markers = !host.Files.DirectoryExists(MemberFolder) ? []
            : host.Files.List(MemberFolder).Where(static name => name.StartsWith("backup-", StringComparison.Ordinal)).ToList();
        if (_run.Mistake == BackupMistake.ForgetTag)
        {
            markers.FindAll(static name => !name.StartsWith("backup-after-", StringComparison.Ordinal))
                .ForEach(name => host.Files.DeleteFile($"{MemberFolder}/{name}"));
        }

        return _run.Mistake == BackupMistake.KeepTagWhenForced && host.Options.ForceNewCluster ? markers : [];
    }

    private uint NewId() => _run.Mistake == BackupMistake.ShareNames ? 1 : (uint)_random.Next() | 1;

    private void KeepWriting()
    {
        if (!_run.IsQuiet)
        {
            Write(_random.Pick(Hosts));
            _run.Timeline.After(_random.Between(TimeSpan.Zero, _random.Percent(3) ? IdleMax : WritePauseMax), KeepWriting);
        }
    }
}

/// <summary>A write as its client has seen it, in true time.</summary>
internal sealed record BackupWrite(string Key, TimeSpan SentAt)
{
    public TimeSpan? AcknowledgedAt { get; set; }
}
