using System.Collections.Immutable;
using Netcd.Raft.Messages;
using Netcd.Server.Cluster;
using Netcd.Server.Options;
using Netcd.Simulation.Network;
using Netcd.Simulation.Running;
using Netcd.TestKit.Files;

namespace Netcd.Simulation.Faults;

/// <summary>Injects the planned faults and heals them.</summary>
internal sealed class FaultInjector(Simulation simulation)
{
    private const int HostsMax = 6;

    /// <summary>The expiry check makes no allowance for clock steps, because the cluster's clock does not step.</summary>
    private static readonly TimeSpan ClockStepMax = TimeSpan.FromHours(1);
    private static readonly TimeSpan SlowSyncMax = TimeSpan.FromMilliseconds(400);
    private static readonly TimeSpan LeftBehindMax = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LeftBehindPollInterval = TimeSpan.FromMilliseconds(50);

    private readonly List<Action> _healActions = [];

    /// <summary>How many faults of each kind took effect.</summary>
    public Dictionary<FaultKind, long> Counts { get; } = [];

    public void Schedule(ImmutableArray<PlannedFault> faults)
    {
        foreach (var fault in faults)
        {
            simulation.Timeline.At(fault.At, () => Inject(fault));
        }
    }

    /// <summary>Heals all faults and starts all hosts.</summary>
    public void HealAll()
    {
        foreach (var heal in _healActions.ToArray())
        {
            heal();
        }

        foreach (var host in simulation.Hosts)
        {
            host.Start();
        }
    }

    private void Inject(PlannedFault fault)
    {
        if (simulation.IsQuiet)
        {
            return;
        }

        var random = new SimulationRandom(fault.Seed);
        var host = random.Pick(simulation.Hosts);
        switch (fault.Kind)
        {
            case FaultKind.Delay:
                var delay = random.Between(TimeSpan.FromMilliseconds(5), TimeSpan.FromMilliseconds(600));
                InjectOnLinks(fault, DrawLinks(random), link => link.ExtraDelayMax = delay, link => link.ExtraDelayMax = TimeSpan.Zero);
                break;
            case FaultKind.Loss:
                var loss = 5 + random.Below(60);
                InjectOnLinks(fault, DrawLinks(random), link => link.LossPercent = loss, link => link.LossPercent = 0);
                break;
            case FaultKind.Duplication:
                InjectOnLinks(fault, DrawLinks(random), link => link.DuplicationPercent = 40, link => link.DuplicationPercent = 0);
                break;
            case FaultKind.Reordering:
                InjectOnLinks(
                    fault,
                    DrawLinks(random),
                    link => (link.Reorders, link.ExtraDelayMax) = (true, TimeSpan.FromMilliseconds(60)),
                    link => (link.Reorders, link.ExtraDelayMax) = (false, TimeSpan.Zero));
                break;
            case FaultKind.OneWayCut:
                InjectOnLinks(fault, [.. DrawLinks(random).Take(2)], link => link.Cut(), link => link.Heal(simulation.Timeline.Now));
                break;
            case FaultKind.Partition:
                Partition(fault, random);
                break;
            case FaultKind.LeftBehind:
                LeaveBehind(fault, host);
                break;
            case FaultKind.PowerCut or FaultKind.Kill:
                if (host.CutPower(fault.Kind == FaultKind.Kill ? CrashKind.KillProcess : DrawCrashKind(random)))
                {
                    StartAfter(fault, host);
                }

                break;
            case FaultKind.BackUp:
                if (host.BackUp())
                {
                    Count(fault.Kind);
                }

                break;
            case FaultKind.PowerCutAmidWrite:
                host.CutPowerAfter(1 + random.Below(12), DrawCrashKind(random), () => StartAfter(fault, host));
                break;
            case FaultKind.Restart:
                host.Stop(() => StartAfter(fault, host));
                break;
            case FaultKind.LeaderCrashes:
                CrashLeaders(random, simulation.Timeline.Now + (3 * fault.Duration), crashed: 0);
                break;
            case FaultKind.Freeze:
                if (host.Process is { IsDead: false } process)
                {
                    process.FreezeUntil(simulation.Timeline.Now + fault.Duration);
                    Count(fault.Kind);
                }

                break;
            case FaultKind.SlowDisk:
                host.DiskSettings.SlowDown(random.Between(TimeSpan.FromMilliseconds(5), SlowSyncMax));
                HealAfter(fault, host.DiskSettings.Recover, () => host.DiskSettings.SlowSyncs);
                break;
            case FaultKind.DiskHangs:
                Action<TimeSpan?> hang = random.Percent(50) ? host.DiskSettings.Stall : host.DiskSettings.StallWrite;
                hang(2 * fault.Duration); // Sometimes beyond the request timeout.
                HealAfter(fault, () => hang(null), () => host.DiskSettings.SlowSyncs);
                break;
            case FaultKind.PowerCutAmidSync:
                CutPowerAmidSync(fault, random.Percent(30) ? [.. simulation.Hosts] : [host], random);
                break;
            case FaultKind.SlowDisksAmidElections:
                SlowDownAmidElections(fault, random);
                break;
            case FaultKind.UnsyncedOverwritten when simulation.FindLeader() is { } leader:
                OverwriteUnsynced(fault, leader, random);
                break;
            case FaultKind.DeposedUnawares when simulation.FindLeader() is { } leader:
                DeposeUnawares(fault, leader, random);
                break;
            case FaultKind.UnsyncedOverwritten or FaultKind.DeposedUnawares:
                break;
            case FaultKind.AllDisksStall:
                var disks = simulation.Hosts.ConvertAll(static host => host.DiskSettings);
                disks.ForEach(disk => disk.Stall(fault.Duration));
                HealAfter(fault, () => disks.ForEach(static disk => disk.Stall(null)), () => disks.Sum(static disk => disk.SlowSyncs));
                break;
            case FaultKind.FullDisk:
                host.SetFull(true);
                HealAfter(fault, () => host.SetFull(false), () => host.DiskSettings.FailedWrites);
                break;
            case FaultKind.ClockStep:
                host.Clock.Step(random.Between(-ClockStepMax, ClockStepMax));
                Count(fault.Kind);
                break;
            case FaultKind.LostResponses:
                simulation.LostResponsesPercent = 30;
                HealAfter(fault, () => simulation.LostResponsesPercent = 0, () => simulation.LostResponses);
                break;
            case FaultKind.BrokenSnapshots:
                simulation.Network.BrokenSnapshotsPercent = 60;
                HealAfter(fault, () => simulation.Network.BrokenSnapshotsPercent = 0, () => simulation.Network.Counters.BrokenSnapshots);
                break;
            case FaultKind.MemberAdded:
                AddMember(host);
                break;
            case FaultKind.MemberRemoved:
                RemoveMember(host, random.Pick(simulation.Hosts));
                break;
            default:
                throw new InvalidOperationException($"nothing is known of {fault.Kind}");
        }
    }

    /// <summary>Lets writes pile up behind a sync that never ends, while the other members go on, and then cuts the power.</summary>
    private void CutPowerAmidSync(PlannedFault fault, List<Host> hosts, SimulationRandom random)
    {
        var stalled = random.Pick(hosts);
        stalled.DiskSettings.Stall(2 * fault.Duration);
        HealAfter(fault with { Duration = fault.Duration / 2 }, () =>
        {
            stalled.DiskSettings.Stall(null);
            foreach (var host in hosts.Where(host => !simulation.IsQuiet && host.CutPower(DrawCrashKind(random))))
            {
                StartAfter(fault with { Duration = random.Between(TimeSpan.Zero, fault.Duration) }, host);
            }
        }, static () => 0);
    }

    /// <summary>Keeps terms, votes and overwritten entries unsynced for long, while leaders are cut off and members lose power.</summary>
    private void SlowDownAmidElections(PlannedFault fault, SimulationRandom random)
    {
        var hosts = simulation.Hosts.ToList();
        var until = simulation.Timeline.Now + (2 * fault.Duration);
        hosts.ForEach(host => host.DiskSettings.SlowDown(random.Between(TimeSpan.FromMilliseconds(5), 4 * SlowSyncMax)));
        HealAfter(
            fault with { Duration = 2 * fault.Duration }, () => hosts.ForEach(static host => host.DiskSettings.Recover()),
            () => hosts.Sum(static host => host.DiskSettings.SlowSyncs));
        Disturb();

        void Disturb()
        {
            if (simulation.IsQuiet || simulation.Timeline.Now > until)
            {
                return;
            }

            var host = random.Pick(hosts);
            if (random.Percent(50) && simulation.FindLeader() is { } leader)
            {
                var links = Pairs(simulation.Hosts.Count).Where(pair => pair.From == leader.Number && random.Percent(70))
                    .Select(pair => simulation.Network[pair.From, pair.To]).ToList();
                InjectOnLinks(
                    fault with { Duration = random.Between(Simulation.ElectionTimeout, 3 * Simulation.ElectionTimeout) }, links,
                    link => link.Cut(), link => link.Heal(simulation.Timeline.Now));
            }
            else if (host.CutPower(DrawCrashKind(random)))
            {
                simulation.Timeline.After(random.Between(TimeSpan.Zero, SlowSyncMax), host.Start);
            }

            simulation.Timeline.After(random.Between(TimeSpan.FromMilliseconds(50), Simulation.ElectionTimeout), Disturb);
        }
    }

    /// <summary>
    /// Silences a leader while its sync hangs, so that its successor overwrites what is being synced. Its power fails once it has
    /// acknowledged the new entries.
    /// </summary>
    private void OverwriteUnsynced(PlannedFault fault, Host leader, SimulationRandom random)
    {
        var silence = fault with { Duration = random.Between(2 * Simulation.ElectionTimeout, 3 * Simulation.ElectionTimeout) };
        var links = LinksBetween([leader], OthersThan([leader]), isOneWay: true);
        InjectOnLinks(silence, links, link => link.Cut(), link => link.Heal(simulation.Timeline.Now));
        leader.DiskSettings.Stall(silence.Duration);
        leader.DiskSettings.SlowDown(SlowSyncMax);
        simulation.Network.Sent += CutPower;
        HealAfter(silence with { Duration = 2 * silence.Duration }, () =>
        {
            simulation.Network.Sent -= CutPower;
            leader.DiskSettings.Stall(null);
            leader.DiskSettings.Recover();
        }, static () => 0);

        void CutPower(SimulatedTransport from, Message message)
        {
            if (from.Host == leader.Number && message is { Type: MessageType.AppendResponse, Reject: false })
            {
                simulation.Network.Sent -= CutPower;
                simulation.Timeline.After(TimeSpan.Zero, () =>
                {
                    if (!simulation.IsQuiet && leader.CutPower(DrawCrashKind(random)))
                    {
                        StartAfter(fault with { Duration = SlowSyncMax }, leader);
                    }
                });
            }
        }
    }

    /// <summary>
    /// Pauses a leader, perhaps with a follower, while the others elect and write. It resumes with its clients' reads, and does not hear
    /// from its successor.
    /// </summary>
    private void DeposeUnawares(PlannedFault fault, Host leader, SimulationRandom random)
    {
        var pause = random.Between(2 * Simulation.ElectionTimeout, 4 * Simulation.ElectionTimeout);
        List<Host> paused = [leader, .. OthersThan([leader]).Take(simulation.Hosts.Count >= 5 ? random.Below(2) : 0)];
        paused.ForEach(host => host.Process?.FreezeUntil(simulation.Timeline.Now + pause));
        Cut(OthersThan(paused), pause);
        simulation.Timeline.After(pause, () =>
        {
            if (!simulation.IsQuiet && simulation.FindLeader() is { } successor && successor != leader)
            {
                Cut(paused.Count > 1 ? OthersThan(paused) : [successor], Simulation.ElectionTimeout);
            }
        });

        void Cut(List<Host> others, TimeSpan duration) => InjectOnLinks(
            fault with { Duration = duration }, LinksBetween(paused, others, isOneWay: false), link => link.Cut(),
            link => link.Heal(simulation.Timeline.Now));
    }

    private List<Host> OthersThan(List<Host> hosts) => [.. simulation.Hosts.Except(hosts)];

    private List<Link> LinksBetween(List<Host> from, List<Host> to, bool isOneWay) =>
    [
        .. from.SelectMany(one => to.Select(other => simulation.Network[one.Number, other.Number])),
        .. isOneWay ? [] : LinksBetween(to, from, isOneWay: true),
    ];

    /// <summary>
    /// Repeatedly cuts the power of each new leader soon after its election, then restarts it. This is the hardest case for Raft.
    /// </summary>
    private void CrashLeaders(SimulationRandom random, TimeSpan until, int crashed)
    {
        if (simulation.IsQuiet || simulation.Timeline.Now > until)
        {
            return;
        }

        if (simulation.FindLeader() is { } leader)
        {
            leader.CutPower(random.Percent(30) ? CrashKind.KillProcess : DrawCrashKind(random));
            if (crashed++ == 0)
            {
                Count(FaultKind.LeaderCrashes);
            }

            simulation.Timeline.After(random.Between(TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(2)), leader.Start);
        }

        simulation.Timeline.After(
            random.Between(TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(60)), () => CrashLeaders(random, until, crashed));
    }

    /// <summary>
    /// Splits the hosts randomly into two groups. Half of the time a firewall rejects the connections instead of dropping their packets,
    /// so a running leader looks as if it had exited.
    /// </summary>
    private void Partition(PlannedFault fault, SimulationRandom random)
    {
        var sides = simulation.Hosts.ConvertAll(_ => random.Percent(50));
        var pairs = Pairs(sides.Count).Where(pair => sides[pair.From] != sides[pair.To]).ToList();
        var links = pairs.ConvertAll(pair => simulation.Network[pair.From, pair.To]);
        InjectOnLinks(fault, links, link => link.Cut(), link => link.Heal(simulation.Timeline.Now));
        if (random.Percent(50))
        {
            pairs.ForEach(pair => simulation.Network.RefuseRedial(pair.From, pair.To));
        }
    }

    private static CrashKind DrawCrashKind(SimulationRandom random) => random.Percent(50) ? CrashKind.TearSectors : CrashKind.LoseUnsynced;

    private void InjectOnLinks(PlannedFault fault, IReadOnlyList<Link> links, Action<Link> inject, Action<Link> heal)
    {
        foreach (var link in links)
        {
            inject(link);
        }

        HealAfter(fault, () =>
        {
            foreach (var link in links)
            {
                heal(link);
            }
        }, () => links.Sum(link => link.AffectedCount));
    }

    /// <summary>
    /// Isolates a host until the others have compacted the entries that it lacks. Clients keep sending it requests, also while it
    /// installs the snapshot that it then needs. In half of the cases the host can still send, so that this snapshot has its own
    /// proposals, and the leadership then moves while their clients wait.
    /// </summary>
    private void LeaveBehind(PlannedFault fault, Host host)
    {
        var canSend = fault.Seed % 2 == 0;
        var pairs = Pairs(simulation.Hosts.Count).Where(pair => (pair.From == host.Number && !canSend) || pair.To == host.Number);
        var links = pairs.Select(pair => simulation.Network[pair.From, pair.To]).ToList();
        links.ForEach(link => link.Cut());
        var (isHealed, left) = (false, 0);
        var heal = HealAfter(fault with { Duration = LeftBehindMax }, () =>
        {
            isHealed = true;
            links.ForEach(link => link.Heal(simulation.Timeline.Now));
        }, () => left);
        Check();

        void Check()
        {
            if (NeedsSnapshot(host))
            {
                left++;
                heal();
                simulation.Timeline.After(Simulation.ElectionTimeout, MoveLeader);
            }
            else if (!isHealed)
            {
                simulation.Timeline.After(LeftBehindPollInterval, Check);
            }
        }

        void MoveLeader()
        {
            if (canSend && !simulation.IsQuiet && simulation.FindLeader() is { Process: { } process, Member: { } leader })
            {
                process.Spawn(() => leader.TransferLeadershipAsync(host.Id));
            }
        }
    }

    private bool NeedsSnapshot(Host host) => simulation.FindLeader()?.Process?.Driver?.Node is { } leader
        && host.Process?.Driver?.Node is { } node && leader.Compacted.Index > node.Last.Index;

    private void StartAfter(PlannedFault fault, Host host)
    {
        Count(fault.Kind);
        simulation.Timeline.After(fault.Duration, host.Start);
    }

    private void Count(FaultKind kind) => Counts[kind] = Counts.GetValueOrDefault(kind) + 1;

    /// <summary>Schedules the healing of a fault, and counts the fault if it had any effect. The returned action heals it early.</summary>
    private Action HealAfter(PlannedFault fault, Action heal, Func<long> effectCount)
    {
        var before = effectCount();
        _healActions.Add(Once);
        simulation.Timeline.After(fault.Duration, Once);
        return Once;

        void Once()
        {
            if (!_healActions.Remove(Once))
            {
                return;
            }

            heal();
            if (effectCount() > before)
            {
                Count(fault.Kind);
            }
        }
    }

    /// <summary>Draws all links, the links of one host, or a random subset.</summary>
    private List<Link> DrawLinks(SimulationRandom random)
    {
        var count = simulation.Hosts.Count;
        var one = random.Below(count);
        var extent = random.Below(3);
        return
        [
            .. Pairs(count).Where(pair => extent switch
            {
                0 => true,
                1 => pair.From == one || pair.To == one,
                _ => random.Percent(30),
            }).Select(pair => simulation.Network[pair.From, pair.To]),
        ];
    }

    private static IEnumerable<(int From, int To)> Pairs(int count) =>
        from one in Enumerable.Range(0, count)
        from other in Enumerable.Range(0, count)
        where one != other
        select (one, other);

    /// <summary>Asks a member to add a new member, and starts the new one when the addition is acknowledged.</summary>
    private void AddMember(Host via)
    {
        if (via.Member is not { } member || simulation.Hosts.Count >= HostsMax)
        {
            return;
        }

        var name = $"n{simulation.Hosts.Count}";
        via.Process!.Spawn(() => AddAsync());

        async Task AddAsync()
        {
            var result = await member.Changes.AddAsync([Host.UrlOf(name)], isForced: false, CancellationToken.None);
            var isStarted = simulation.Hosts.Any(host => host.Name == name); // The final recovery check starts it if this response is late.
            if (result is MembershipResult.Done && !isStarted)
            {
                Count(FaultKind.MemberAdded);
                var initialMembers = member.Cluster.Members.Values
                    .Select(row => new InitialMember(NameOf(row, name), row.PeerUrls)).ToImmutableArray();
                simulation.AddHost(name, options => options with { InitialCluster = initialMembers, JoinsExisting = true }).Start();
            }
        }
    }

    private static string NameOf(MemberRecord row, string added) => row.PeerUrls.Contains(Host.UrlOf(added))
        ? added
        : new Uri(row.PeerUrls[0]).Host;

    private void RemoveMember(Host via, Host target)
    {
        var removed = target.Id;
        if (via.Member is { } member && member.Cluster.Members.Count > 2)
        {
            target.IsRemovalRequested = true;
            via.Process!.Spawn(() => RemoveAsync(member));
        }

        async Task RemoveAsync(Netcd.Server.Member member)
        {
            if (await member.Changes.RemoveAsync(removed, isForced: false, CancellationToken.None) is MembershipResult.Done)
            {
                Count(FaultKind.MemberRemoved);
            }
        }
    }
}
