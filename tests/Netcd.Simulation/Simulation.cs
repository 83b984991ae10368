using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Raft.Roles;
using Netcd.Server;
using Netcd.Server.Lifecycle;
using Netcd.Server.Memory;
using Netcd.Server.Options;
using Netcd.Simulation.Bugs;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Clients;
using Netcd.Simulation.Clients.V3;
using Netcd.Simulation.Faults;
using Netcd.Simulation.Network;
using Netcd.Simulation.Running;
using Netcd.Simulation.Runs;
using Netcd.Store.V2;
using Netcd.TestKit.Files;

namespace Netcd.Simulation;

/// <summary>
/// A deterministic simulation of a cluster of complete members with their hosts, network and clients. Runs on one thread and depends
/// only on the seed.
/// </summary>
internal sealed class Simulation : ISimulatedCluster
{
    /// <summary>The election timeout of every member.</summary>
    public static readonly TimeSpan ElectionTimeout = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan SkewMax = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan ClockDifferenceMax = TimeSpan.FromSeconds(1);
    private const int DriftPpmMax = 500;

    private static readonly string[] JoinErrors =
        ["error validating peerURLs", "cannot fetch cluster info from peer urls", "couldn't find local name"];

    private readonly SimulationOptions _options;
    private readonly ClusterParameters _parameters;
    private readonly SimulationRandom _hostRandom;
    private readonly IndexDamage? _indexDamage; // Null in a run that saves no index. Only those with damage fill several leaves.
    private readonly LongEntries? _longEntries;
    private long _indexedStarts;
    private readonly ImmutableArray<PlannedFault> _faults;
    private readonly FaultInjector _injector;
    private readonly List<SimulatedClient> _clients = [];
    private readonly TimeSpan _faultsUntil;

    public Simulation(SimulationOptions options)
    {
        _options = options;
        var random = new SimulationRandom(options.Seed);
        _parameters = ClusterParameters.Draw(random.Fork());
        if (options.Minor > 0)
        {
            (Versions, _parameters) = (new VersionScript(this, options.Minor, options.Seed), _parameters.WithV3());
        }

        _hostRandom = random.Fork();
        var bug = PlantedBugs.Create(options.Bug, random.Fork());
        if (options.Damages || bug is RepairBug)
        {
            Damage = new DamageScript(this, options.Seed) { AimsAtLogEnd = bug is AbstentionBug };
            _parameters = _parameters.WithV3() with { MemberCount = Math.Max(3, _parameters.MemberCount) };
        }

        _indexDamage = Damage is not null && (options.Seed % 2 == 0 || bug is IndexBug) ? new IndexDamage(options.Seed) : null;
        if (_parameters.ServesV3 && options is { MayHoldUpWrites: true, Bug: null })
        {
            var extras = new SimulationRandom(~options.Seed);
            _longEntries = extras.Percent(40) ? new LongEntries(this, extras.Fork()) : null;
            Quota = Damage is null && extras.Percent(30) ? new SmallQuota(extras.Fork()) : null;
        }

        Bug = options.LeavesBugOut ? new PlantedBug() : bug;
        Network = new HostNetwork(Timeline, random.Fork(), Bug, Trace)
        {
            Releases = options is { MayMixReleases: true, Bug: null } && options.Seed % 3 == 0
                ? new OlderReleases(new SimulationRandom(options.Seed + 1))
                : null,
        };
        Checks = new AllChecks(this, ElectionTimeout, ClockDifferenceMax);
        Network.RenewalArrived = OnRenewal;
        var clientRandom = random.Fork();
        var plan = FaultPlan.Draw(random.Fork(), bug.Faults, _parameters.FaultsUntil);
        _faultsUntil = options.Until < _parameters.FaultsUntil ? options.Until : _parameters.FaultsUntil;
        _faults = [.. plan.Where(fault => (options.Only?.Contains(fault.Number) ?? true) && fault.At < _faultsUntil)];
        _injector = new FaultInjector(this);
        Bootstrap();
        AddClients(clientRandom);
    }

    public Timeline Timeline { get; } = new();

    public RunTrace Trace { get; } = new();

    public PlantedBug Bug { get; }

    public HostNetwork Network { get; }

    public AllChecks Checks { get; }

    /// <summary>Null unless the run is at version 3.6 or 3.7.</summary>
    public VersionScript? Versions { get; }

    /// <summary>Null unless the run damages files.</summary>
    public DamageScript? Damage { get; }

    /// <summary>Null unless the clients can fill the store.</summary>
    public SmallQuota? Quota { get; }

    public TimeSpan StopTimeMax => TimeSpan.FromSeconds(15);

    public bool TellsBackup => false;

    /// <summary>Whether the run has ended with a cluster that stands still, as it must without an intact copy.</summary>
    public bool HasStopped { get; private set; }

    public List<Host> Hosts { get; } = [];

    public List<SimulatedV2Watcher> Watchers { get; } = [];

    public List<SimulatedV3Watcher> V3Watchers { get; } = [];

    /// <summary>The percentage of responses to clients that are lost.</summary>
    public int LostResponsesPercent { get; set; }

    /// <summary>The number of responses lost so far.</summary>
    public long LostResponses { get; set; }

    /// <summary>Whether the fault phase has ended. Clients then stop sending requests.</summary>
    public bool IsQuiet { get; private set; }

    /// <summary>When the fault phase ends.</summary>
    public TimeSpan FaultsUntil => _faultsUntil;

    public ImmutableArray<PlannedFault> Faults => _faults;

    /// <summary>Runs the whole simulation. Throws <see cref="SimulationFailedException"/> if an invariant is violated.</summary>
    public RunStatistics Run()
    {
        foreach (var host in Hosts)
        {
            host.Start();
        }

        _clients.ForEach(client => client.Start());
        Watchers.ForEach(watcher => watcher.Start());
        V3Watchers.ForEach(watcher => watcher.Start());
        _injector.Schedule(_faults);
        Versions?.Start(_faultsUntil);
        Damage?.Start(_faultsUntil);
        RunUntil(() => Timeline.Now >= _faultsUntil, _faultsUntil, Rule.Recovery, () => "the faults to end");
        IsQuiet = true;
        _injector.HealAll();
        Versions?.Finish();
        try
        {
            new RecoveryCheck(this).Run();
        }
        catch (SimulationFailedException stuck) when (stuck.Rule == Rule.Recovery && Damage?.LeavesNoSoundCopy() == true)
        {
            HasStopped = true;
        }

        return CollectStatistics();
    }

    /// <summary>Advances time until a condition is true.</summary>
    public void RunUntil(Func<bool> condition, TimeSpan deadline, Rule rule, Func<string> what)
    {
        var isDue = false;
        Timeline.At(deadline, () => isDue = true);
        while (!condition())
        {
            if (isDue)
            {
                Fail(rule, $"waited until {deadline.TotalSeconds:F1} s in vain for {what()}");
            }

            Timeline.Step();
        }
    }

    [DoesNotReturn]
    public void Fail(Rule rule, string what, Exception? cause = null) => throw new SimulationFailedException(rule, what, cause);

    public Member? MemberOn(int host) => Hosts[host].Member;

    /// <summary>Tells the checks of a renewal that a member receives now, if it is the leader.</summary>
    public void OnRenewal(Member member, long id)
    {
        if (FindLeader()?.Member == member && member.V3.Store.Leases.TryFind(id, out var lease))
        {
            Checks.V3.Leases.OnRenewalAtLeader(id, Timeline.Now, TimeSpan.FromSeconds(lease.TtlSeconds));
        }
    }

    public Host AddHost(string name, Func<MemberOptions, MemberOptions> adapt)
    {
        var number = Hosts.Count;
        var options = adapt(new MemberOptions
        {
            Name = name,
            DataDirectory = "/data",
            AdvertiseClientUrls = [$"http://{name}:2379"],
            AdvertisePeerUrls = [Host.UrlOf(name)],
            Dialect = _parameters.Dialect,
            RequestedVersion = Versions?.Requested,
            ElectionTimeout = ElectionTimeout,
            PreVote = _parameters.PreVote,
            AvoidsLeadership = _options.MayAvoidLeadership && number == _parameters.AvoidingHost,
            ServesV3 = _parameters.ServesV3,
            Repairs = Damage is not null,
            CompactionRule = _parameters.CompactionRule,
            SnapshotCount = _parameters.SnapshotCount,
            SnapshotCatchUpEntries = _parameters.EntriesKept,
            LogBytesMax = _parameters.LogBytesMax,
            CatchUpBytesMax = _parameters.CatchUpBytesMax,
            Memory = new MemoryBudget(1024 * MemoryBudget.MiB)
            {
                ValueCacheBytes = 0, // So that values are read from db.
                UnindexedBytesMax = _indexDamage is null ? long.MaxValue : 0,
            },
            SegmentBytes = _parameters.SegmentBytes,
            Seed = _hostRandom.Next(),
        });
        options = Quota?.Adapt(options) ?? options;
        var skew = _hostRandom.Between(-SkewMax, SkewMax);
        var drift = _hostRandom.Below((2 * DriftPpmMax) + 1) - DriftPpmMax;
        var host = new Host(this, options, new HostClock(Timeline, skew, drift), _hostRandom.Fork(), new MemoryFileSystem());
        Hosts.Add(host);
        return host;
    }

    /// <summary>Returns the leader with the highest term, or null if there is no leader.</summary>
    public Host? FindLeader() => Hosts.Where(host => host.Member?.Progress.Role == RaftRole.Leader)
        .MaxBy(host => host.Member!.Progress.Term);

    /// <summary>Returns the membership known to the member with the highest applied index, in the form of --initial-cluster.</summary>
    public ImmutableArray<InitialMember> CurrentMembers()
    {
        var view = Hosts.Where(host => host.Member is not null).MaxBy(host => host.Member!.Progress.AppliedIndex)?.Member!.Cluster;
        return [.. (view?.Members.Values ?? []).Select(row => new InitialMember(new Uri(row.PeerUrls[0]).Host, row.PeerUrls))];
    }

    /// <summary>Adds hosts for members whose addition was committed but never acknowledged.</summary>
    public void AddMissingHosts()
    {
        var current = CurrentMembers();
        foreach (var member in current.Where(member => Hosts.All(host => host.Name != member.Name)))
        {
            AddHost(member.Name, options => options with { InitialCluster = current, JoinsExisting = true });
        }
    }

    public (MemberOptions, ILoggerFactory, Action) PrepareStart(Host host, MemberOptions options, TimeProvider time)
    {
        return (options, NullLoggerFactory.Instance, OnOpened);

        static void OnOpened()
        {
        }
    }

    /// <summary>Only a member with an empty disk asks its peers for the membership: at its first start, or after a power failure.</summary>
    public bool MayRefuse(Host host, MemberStartException refusal) =>
        host.Options.JoinsExisting && JoinErrors.Any(prefix => refusal.Message.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>How far a single member has set the clock of the cluster.</summary>
    public TimeSpan ClusterClockStep { get; set; }

    public void OnBoot(Host host)
    {
        Bug.OnBoot(host.Files);
        _indexDamage?.OnBoot(host);

        // A member that gets no time from a leader would mistake a step while it was down for elapsed time.
        host.Clock.ResetSteps();
        host.Clock.Step(ClusterClockStep);
        var folder = Path.Combine(host.Options.DataDirectory, "member");
        var names = host.Files.DirectoryExists(folder) ? host.Files.List(folder) : [];
        if (names.FirstOrDefault(static name => name.StartsWith("clock-offset", StringComparison.Ordinal)) is { } offset)
        {
            host.Files.DeleteFile(Path.Combine(folder, offset));
        }
    }

    public void OnStart(Host host)
    {
        _indexedStarts += host.Member is { Scrubber.HasUncheckedData: true } ? 1 : 0;
        _longEntries?.OnStart(host.Process!, host.Member!); // It has just started.
        Quota?.OnStart(host.Member!);
        Checks.OnStart(host);
    }

    public void AfterIteration(Host host, Member member)
    {
        Damage?.Observe(host, member);
        Quota?.Observe(member);
        Checks.AfterIteration(host, member);
    }

    public void OnExit(Member? member, MemoryFileSystem files) => Versions?.CheckFiles(member, files);

    /// <summary>Forces a new cluster from the copy. A member that has joined but applied nothing would try to join again.</summary>
    public bool BackUp(Host host, SimulationRandom random)
    {
        if (host.ServingMember is null or { V2Store.CurrentIndex: 0 } || Damage?.IsHarmed(host) == true)
        {
            return false;
        }

        Checks.Members.CheckCommitIndexOnDisk(host);
        new ForceNewClusterCopy(this, host, random.Fork()).Start(host.CopyFiles(), Checks.CreateCopyCheck(host));
        return true;
    }

    private void Bootstrap()
    {
        var names = Enumerable.Range(0, _parameters.MemberCount).Select(number => $"n{number}").ToArray();
        ImmutableArray<InitialMember> initialMembers = [.. names.Select(name => new InitialMember(name, [Host.UrlOf(name)]))];
        foreach (var name in names)
        {
            AddHost(name, options => options with { InitialCluster = initialMembers });
        }
    }

    private void AddClients(SimulationRandom random)
    {
        var keys = Keys("k", _parameters.KeyCount);
        var ttlKeys = Keys("lease", _parameters.TtlKeyCount);
        for (var number = 0; number < Math.Min(_parameters.ClientCount, _options.ClientsMax); number++)
        {
            _clients.Add(_parameters.ServesV3 && (number % 2 == 1 || Versions is { UsesV2: false })
                ? new SimulatedV3Client(this, random.Fork(), number)
                : new SimulatedV2Client(this, random.Fork(), number, keys, ttlKeys));
        }

        for (var number = 0; number < (Versions is { RenumbersV2: true } ? 0 : _parameters.WatcherCount); number++)
        {
            Watchers.Add(new SimulatedV2Watcher(
                this, random.Fork(), number, number == 0 ? KeySpaces.Client : KeyPath.Parse($"/1/d{number % 2}")));
        }

        if (_parameters.ServesV3)
        {
            V3Watchers.Add(new SimulatedV3Watcher(this, random.Fork(), number: 0, SimulatedV3Keys.All));
            V3Watchers.Add(new SimulatedV3Watcher(this, random.Fork(), number: 1, SimulatedV3Keys.DrawPrefix(random)));
        }

        if (Damage is not null)
        {
            _clients.Add(new SimulatedColdClient(this, random.Fork()));
        }

        // A planted bug may fork the log, and must break its own rule rather than one that replays the log.
        if (_parameters is { ServesV3: true, HasV3Users: true } && _options.Bug is null)
        {
            Checks.V3.ChecksAuth = true;
            _clients.Add(new SimulatedV3Admin(this, random.Fork()));
            _clients.AddRange(SimulatedV3Admin.Users.Select(user => new SimulatedV3User(this, random.Fork(), user)));
        }
    }

    private static KeyPath[] Keys(string name, int count) =>
        [.. Enumerable.Range(0, count).Select(number => KeyPath.Parse($"/1/d{number % 2}/{name}{number}"))];

    private RunStatistics CollectStatistics() => new()
    {
        Runs = 1,
        SimulatedTime = Timeline.Now,
        Steps = Timeline.Steps,
        Writes = Checks.Clients.WritesAcknowledged,
        Reads = Checks.Clients.Reads,
        TimedOut = _clients.Sum(client => client.TimedOut),
        WatchedEvents = Watchers.Sum(watcher => watcher.Count),
        Expirations = Checks.Clients.Expirations,
        V3Writes = Checks.V3.Responses.Writes,
        V3Reads = Checks.V3.Responses.Reads,
        V3WatchedChanges = V3Watchers.Sum(watcher => watcher.Count),
        LeasesExpired = Checks.V3.Leases.Expired,
        AuthChanges = Checks.V3.Auth.Changes,
        UserRequestsAllowed = Checks.V3.Auth.Allowed,
        UserRequestsDenied = Checks.V3.Auth.Denied,
        Leaders = Checks.Members.LeaderCount,
        Slices = _longEntries?.Slices ?? 0,
        FullStores = Quota?.Alarms ?? 0,
        IndexedStarts = _indexedStarts,
        Damages = Damage?.Notes.Count ?? 0,
        Repairs = Hosts.Sum(static host => host.Repairs),
        Stops = HasStopped ? 1 : 0,
        Snapshots = Network.Counters.Snapshots,
        AppendsFromWal = Network.Counters.AppendsFromWal,
        LostMessages = Network.Counters.Lost,
        DuplicatedMessages = Network.Counters.Duplicated,
        ReorderedMessages = Network.Counters.Reordered,
        BrokenSnapshots = Network.Counters.BrokenSnapshots,
        Faults = _injector.Counts.ToImmutableSortedDictionary(),
        TraceHash = Trace.Hash,
    };
}
