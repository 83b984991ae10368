using System.Collections.Immutable;
using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk;
using Netcd.Mvcc;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Requests;
using Netcd.Raft.Roles;
using Netcd.Server;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Archiving;
using Netcd.Server.Cluster;
using Netcd.Server.Entries;
using Netcd.Server.Lifecycle;
using Netcd.Server.Memory;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.Startup.Rejoining;
using Netcd.Simulation.Bugs;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Network;
using Netcd.Simulation.Running;
using Netcd.Store.V2;
using Netcd.TestKit.Files;
using Netcd.Wire;

namespace Netcd.Simulation.Disasters;

/// <summary>Machines on a network without faults, from one power-on to the next disaster. A script drives them.</summary>
internal sealed class DisasterCluster : ISimulatedCluster
{
    public static readonly DataDirectoryOptions Directory = new() { Path = "/data", LeavesV3DataUntouched = true };

    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(40);

    private readonly SimulationRandom _random;

    /// <param name="voters">How many of the hosts have bootstrapped the cluster. A further one joins.</param>
    /// <param name="disks">That of each host. They are copied.</param>
    /// <param name="bucket">The backup, which is copied too; null for none.</param>
    /// <param name="hour">When the machines are turned on.</param>
    /// <param name="prefix">What precedes the number in each host's name.</param>
    public DisasterCluster(int voters, IEnumerable<MemoryFileSystem> disks, MemoryBucket? bucket, int hour, string prefix = "n")
    {
        _random = new SimulationRandom((ulong)hour);
        Bucket = bucket?.Copy();
        Network = new HostNetwork(Timeline, _random.Fork(), Bug, new RunTrace());
        foreach (var (number, disk) in disks.Index())
        {
            var name = $"{prefix}{number}";
            var listed = Enumerable.Range(0, Math.Max(voters, number + 1)).Select(other => $"{prefix}{other}");
            var options = new MemberOptions
            {
                Name = name,
                DataDirectory = Directory.Path,
                InitialCluster = [.. listed.Select(static other => new InitialMember(other, [Host.UrlOf(other)]))],
                JoinsExisting = number >= voters,
                AdvertiseClientUrls = [$"http://{name}:2379"],
                AdvertisePeerUrls = [Host.UrlOf(name)],
                ServesV3 = true,
                Repairs = true,
                RestartsForRepair = true,
                AddsStandbyLearners = true,
                Memory = new MemoryBudget(1024 * MemoryBudget.MiB),
                SegmentBytes = 65_536,
                Seed = _random.Next(),
                Archive = Bucket is null ? null : OptionsOf(Bucket) with { NewId = () => (uint)_random.Next() | 1 },
            };
            Hosts.Add(new Host(this, options, new HostClock(Timeline, TimeSpan.FromHours(hour), driftPpm: 0), _random.Fork(), Copy(disk)));
        }
    }

    public Timeline Timeline { get; } = new();

    public HostNetwork Network { get; }

    public MemoryBucket? Bucket { get; }

    public PlantedBug Bug { get; } = new();

    public List<Host> Hosts { get; } = [];

    public bool IsQuiet => true;

    public TimeSpan StopTimeMax => WaitMax;

    public bool TellsBackup => true;

    /// <summary>Waits for one.</summary>
    public Member Leader
    {
        get
        {
            Await("a leader", () => FindLeader() is { HasPublished: true });
            return FindLeader()!.Member!;
        }
    }

    public static string NameOf(int number) => $"n{number}";

    public static MemoryFileSystem Copy(MemoryFileSystem disk) => disk.Crash(CrashKind.KillProcess, seed: 0);

    public static ArchiveStore Open(MemoryBucket bucket) => ArchiveStore.Open(OptionsOf(bucket));

    /// <summary>Whether a member has what <see cref="Write"/> has written with both APIs.</summary>
    public static bool Has(Member? member, string key) => member?.V2Store.Peek(KeyPath.Parse($"/1/{key}")) is not null
        && member.V3.Store.Range(new RangeRequest(new KeyRange(Encoding.UTF8.GetBytes(key), default))) is V3Result.Found { Keys.Count: 1 };

    /// <summary>Returns a member's v3 keys, in the order of their writes.</summary>
    public static string[] KeysOf(Member member) =>
    [
        .. ((V3Result.Found)member.V3.Store.Range(new RangeRequest(new KeyRange(new byte[1], new byte[1])))).Keys
            .OrderBy(static record => record.ReadFields().ModRevision)
            .Select(static record => Encoding.UTF8.GetString(record.ReadFields().Key)),
    ];

    public MemoryFileSystem[] CopyDisks() => [.. Hosts.Select(static host => host.CopyFiles())];

    public void Pass(double seconds)
    {
        var isOver = false;
        Timeline.After(TimeSpan.FromSeconds(seconds), () => isOver = true);
        Await("time to pass", () => isOver);
    }

    public bool TryAwait(Func<bool> condition)
    {
        var deadline = Timeline.Now + WaitMax;
        while (!condition())
        {
            if (Timeline.Now > deadline || !Timeline.Step())
            {
                return false;
            }
        }

        return true;
    }

    public void Await(string what, Func<bool> condition)
    {
        if (!TryAwait(condition))
        {
            throw new SimulationFailedException(Rule.Recovery, $"waited in vain for {what}");
        }
    }

    /// <summary>Also gives each member the time to learn the timeline, and to commit to <c>db</c>.</summary>
    public void AwaitBackup()
    {
        Pass(seconds: 3);
        Await("the backup", () => FindLeader()?.Member?.ArchiveStatus is { State: ArchiverState.Appending, BehindSince: null });
    }

    public void Write(string key)
    {
        var value = Encoding.UTF8.GetBytes($"<{key}>");
        var command = new V2Command { Method = V2Method.Put, Path = KeyPath.Parse($"/1/{key}"), Value = value };
        Call(async leader => await leader.Proposals.ProposeAsync(command, CancellationToken.None) is ProposalResult.V2Applied);
        var put = EntryEnvelope.Decode(V3CommandCodec.Encode(new PutRequest { Key = Encoding.UTF8.GetBytes(key) }, header: default));
        Propose(put.Kind, put.Body);
    }

    public void AddUser(string name) => Propose(
        EntryKind.UserAdd,
        V3AuthCodec.EncodeChange(new V3AuthChange(EntryKind.UserAdd) { User = name, NoPassword = true, IsFromNetcd = true }));

    /// <summary>Starts a host with <c>--rejoin</c>, and does not wait. If it gives up, its unit starts it again.</summary>
    public void StartRejoining(Host host, Host through)
    {
        var process = new SimulatedProcess(Timeline, _random.Fork(), static () => { });
        var time = new ProcessClock(Timeline, host.Clock, process);
        var client = new SimulatedRejoin(through, process);
        var rejoiner = new MemberRejoiner(client, host.Options, host.Files, time, NullLogger.Instance)
        {
            IsRunningAsync = (member, _) =>
                Task.FromResult(Hosts.Exists(other => other.Member?.Id == member.Id && other.Process is { IsFrozen: false })),
            CheckQuorumAsync = client.CheckQuorumAsync,
        };
        process.Spawn(async () =>
        {
            try
            {
                host.Options = MemberRejoiner.JoinOptionsOf(host.Options, await rejoiner.PrepareAsync(CancellationToken.None));
                Timeline.After(TimeSpan.Zero, host.Start);
            }
            catch (MemberStartException)
            {
                Timeline.After(TimeSpan.FromSeconds(5), () => StartRejoining(host, through));
            }
        });
    }

    /// <summary>Replaces or adds a member as an operator would, and waits for it.</summary>
    public void Rejoin(Host host, bool asStandby)
    {
        string[] urls = [Host.UrlOf(host.Name)];
        Remove(host);
        Call(async leader => await (asStandby
            ? leader.Changes.AddLearnerAsync(urls, CancellationToken.None)
            : leader.Changes.AddAsync(urls, isForced: false, CancellationToken.None)) is MembershipResult.Done);
        Pass(seconds: 0.1);
        host.Options = host.Options with { JoinsExisting = true, InitialCluster = CurrentMembers() };
        host.Start();
        Await($"{host.Name} to join", () => host.HasPublished && host.Member?.IsLearner == asStandby);
    }

    public void Remove(Host host) => Call(async leader =>
        leader.Cluster.Members.Values.FirstOrDefault(member => member.PeerUrls.Contains(Host.UrlOf(host.Name))) is not { } old
        || await leader.Changes.RemoveAsync(old.Id, isForced: false, CancellationToken.None) is MembershipResult.Done);

    /// <summary>Repeats a request to the leader until it succeeds.</summary>
    public void Call(Func<Member, Task<bool>> request)
    {
        for (var attempt = 0; attempt < 20; attempt++)
        {
            bool? isDone = null;
            var leader = Leader;
            FindLeader()!.Process!.Spawn(async () => isDone = await request(leader));
            Await("a response", () => isDone is not null);
            if (isDone == true)
            {
                return;
            }

            Pass(seconds: 1);
        }

        throw new SimulationFailedException(Rule.Recovery, "the leader keeps refusing a request");
    }

    public Host? FindLeader() => Hosts.Find(static host => host.Member?.Progress.Role == RaftRole.Leader);

    public ImmutableArray<InitialMember> CurrentMembers() =>
        [.. Leader.Cluster.Members.Values.Select(static row => new InitialMember(new Uri(row.PeerUrls[0]).Host, row.PeerUrls))];

    public (MemberOptions, ILoggerFactory, Action) PrepareStart(Host host, MemberOptions options, TimeProvider time) =>
        (options, NullLoggerFactory.Instance, DoNothing);

    public bool MayRefuse(Host host, MemberStartException refusal) => false;

    public void OnBoot(Host host)
    {
    }

    public void OnStart(Host host)
    {
    }

    public void AfterIteration(Host host, Member member)
    {
    }

    public void OnExit(Member? member, MemoryFileSystem files)
    {
    }

    public bool BackUp(Host host, SimulationRandom random) => false;

    private static ArchiveOptions OptionsOf(MemoryBucket bucket) => new("s3://bucket") { OpenBucket = _ => bucket };

    private void Propose(EntryKind kind, ReadOnlyMemory<byte> body) => Call(async leader =>
        await leader.Proposals.ProposeRequestAsync(kind, body, int.MaxValue, CancellationToken.None) is ProposalResult.V3Applied);

    private static void DoNothing()
    {
    }
}
