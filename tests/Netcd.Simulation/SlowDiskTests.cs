using Netcd.Raft;
using Netcd.Server;
using Netcd.Server.Entries;
using Netcd.Server.Proposals;
using Netcd.Simulation.Running;
using Netcd.Store.V2;
using Netcd.TestKit;

namespace Netcd.Simulation;

/// <summary>Slow disks in a healthy cluster, under load and with all invariants checked.</summary>
[Trait("Tier", "Integration")]
public sealed class SlowDiskTests(ITestOutputHelper output)
{
    private static readonly int Clusters = LongRun.Inputs(inFull: 12, inLongRun: 250);

    private static readonly TimeSpan FaultAt = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Until = TimeSpan.FromSeconds(7.9);
    private static readonly TimeSpan SlowSync = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan VerySlowSync = TimeSpan.FromMilliseconds(2400);

    [Fact]
    public void A_slow_leader_hands_over_once_within_three_seconds() => Run(
        (_, leader) => leader.DiskSettings.SlowDown(VerySlowSync), after: TimeSpan.FromSeconds(3), expectedElections: 1);

    [Fact]
    public void A_leader_whose_disk_stalls_has_a_successor_before_the_election_timeout() => Run(
        (_, leader) => leader.DiskSettings.SlowDown(TimeSpan.FromSeconds(8)),
        after: 0.9 * Simulation.ElectionTimeout,
        expectedElections: 1);

    [Fact]
    public void A_leader_whose_write_hangs_has_a_successor_before_the_election_timeout() => Run(
        (_, leader) => leader.DiskSettings.StallWrite(TimeSpan.FromSeconds(3)),
        after: 0.9 * Simulation.ElectionTimeout,
        expectedElections: 1);

    [Fact]
    public void A_leader_whose_disk_slows_down_gradually_hands_over() => Run(
        (simulation, leader) =>
        {
            for (var step = 1; step <= 8; step++)
            {
                var syncMax = VerySlowSync * step * step / 64;
                simulation.Timeline.After(TimeSpan.FromMilliseconds(150 * step), () => leader.DiskSettings.SlowDown(syncMax));
            }
        },
        after: TimeSpan.FromSeconds(3.8),
        expectedElections: 1);

    [Fact]
    public void A_leader_whose_disk_costs_nothing_stays() => Run(
        (_, leader) => leader.DiskSettings.SlowDown(SlowSync / 2),
        after: TimeSpan.FromSeconds(3.8),
        expectedElections: 0,
        prepare: SyncOnlyEntries); // An entry then waits for two syncs at most. Three may last for the five ticks of a handover.

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_member_writes_and_reads_without_waiting_for_its_own_disk(bool isLeader)
    {
        foreach (var (seed, simulation) in Simulations(Until).Take(Clusters))
        {
            output.WriteLine($"seed {seed}");
            SyncOnlyEntries(simulation);
            var doneCount = 0;
            simulation.Timeline.At(FaultAt, () =>
            {
                var slow = simulation.Hosts.Find(host => (host == simulation.FindLeader()) == isLeader)!;
                slow.DiskSettings.Stall(TimeSpan.FromSeconds(3));
                slow.Process!.Spawn(async () =>
                {
                    for (; doneCount < 3; doneCount++)
                    {
                        var command = new V2Command { Method = V2Method.QuorumGet, Path = KeyPath.Root };
                        Assert.IsNotType<ProposalResult.Failed>(await slow.Member!.Proposals.ProposeAsync(command, CancellationToken.None));
                        Assert.Null(await slow.Member.Proposals.ConfirmLeadershipAsync(CancellationToken.None));
                    }
                });
            });
            simulation.Timeline.At(FaultAt + TimeSpan.FromMilliseconds(300), () => Assert.Equal((seed, 3), (seed, doneCount)));
            simulation.Run();
        }
    }

    [Fact]
    public void A_follower_whose_disk_hangs_says_so_refuses_writes_and_recovers()
    {
        var until = TimeSpan.FromSeconds(16);
        foreach (var (seed, simulation) in Simulations(until).Where(run => run.Simulation.FaultsUntil == until).Take(3))
        {
            output.WriteLine($"seed {seed}");
            simulation.Timeline.At(FaultAt, () =>
            {
                var host = simulation.Hosts.Find(host => host != simulation.FindLeader())!;
                var member = host.Member!;
                host.DiskSettings.Stall(TimeSpan.FromSeconds(9));
                simulation.Timeline.After(TimeSpan.FromSeconds(6), () => Assert.Equal((false, false), State(member)));
                simulation.Timeline.After(TimeSpan.FromSeconds(8), () => host.Process!.Spawn(async () =>
                {
                    Assert.Equal((true, true), State(member));
                    var command = new V2Command { Method = V2Method.QuorumGet, Path = KeyPath.Root };
                    Assert.Same(ProposalResult.DiskStalled, await member.Proposals.ProposeAsync(command, CancellationToken.None));
                }));
                simulation.Timeline.After(TimeSpan.FromSeconds(11), () => Assert.Equal((false, false), State(member)));
            });
            simulation.Run();
        }

        static (bool, bool) State(Member member) => (member.Disk.IsStalled, member.FallingBehind.IsCancellationRequested);
    }

    [Fact]
    public void Nobody_changes_places_if_all_disks_are_slow() => Run(
        (simulation, _) => simulation.Hosts.ForEach(host => host.DiskSettings.SlowDown(SlowSync / 2)),
        after: TimeSpan.FromSeconds(3.8),
        expectedElections: 0);

    [Fact]
    public void A_slow_leader_stays_if_every_quorum_has_a_slow_disk() => Run(
        (simulation, leader) => simulation.Hosts.OrderBy(host => host != leader).Take(((simulation.Hosts.Count - 1) / 2) + 1).ToList()
            .ForEach(host => host.DiskSettings.SlowDown(SlowSync / 2)),
        after: TimeSpan.FromSeconds(3.8),
        expectedElections: 0);

    [Fact]
    public void A_slow_follower_changes_nothing() => Run(
        (simulation, leader) => simulation.Hosts.Find(host => host != leader)!.DiskSettings.SlowDown(SlowSync),
        after: TimeSpan.FromSeconds(3.8),
        expectedElections: 0);

    /// <summary>The worst case for flapping: whoever leads has the slow disk.</summary>
    [Fact]
    public void Each_member_hands_over_only_once_if_the_slowness_follows_the_leader()
    {
        var until = TimeSpan.FromSeconds(18);
        var slowSync = TimeSpan.FromMilliseconds(1500); // A write may wait for four. An overdue one is a reason to hand over again.
        foreach (var (seed, simulation) in Simulations(until).Where(run => run.Simulation.Hosts.Count == 3
            && run.Simulation.FaultsUntil == until).Take(Math.Max(Clusters / 4, 1)))
        {
            output.WriteLine($"seed {seed}");
            var firstTerm = 0UL;
            simulation.Timeline.At(FaultAt, () => firstTerm = TermOf(simulation));
            for (var at = FaultAt; at < until; at += TimeSpan.FromMilliseconds(250))
            {
                simulation.Timeline.At(at, () =>
                {
                    simulation.Hosts.ForEach(static host => host.DiskSettings.Recover());
                    simulation.FindLeader()?.DiskSettings.SlowDown(slowSync);
                });
            }

            simulation.Timeline.At(until - TimeSpan.FromMilliseconds(1), () =>
            {
                Assert.InRange(TermOf(simulation) - firstTerm, 2UL, 3UL);
                simulation.Hosts.ForEach(static host => host.DiskSettings.Recover());
            });
            simulation.Run();
        }
    }

    /// <summary>A snapshot's mark and a new segment do hold up a member's writes.</summary>
    private static void SyncOnlyEntries(Simulation simulation) => simulation.Hosts.ForEach(static host => host.Options = host.Options with
    {
        SnapshotCount = 1_000_000,
        LogBytesMax = 1_000_000_000,
        SegmentBytes = 1_000_000_000,
    });

    private static ulong TermOf(Simulation simulation) => simulation.Hosts.Max(static host => host.Member!.Progress.Term);

    private static IEnumerable<(ulong Seed, Simulation Simulation)> Simulations(TimeSpan until) => Enumerable.Range(1, int.MaxValue)
        .Select(seed => new SimulationOptions { Seed = (ulong)seed, Only = [], MayAvoidLeadership = false, Until = until })
        .Select(options => (options.Seed, Simulation: new Simulation(options with { MayHoldUpWrites = false })))
        .Where(run => run.Simulation.Hosts.Count >= 3 && run.Simulation.Hosts[0].Options.Dialect == Dialect.Etcd34);

    private void Run(Action<Simulation, Host> fault, TimeSpan after, ulong expectedElections, Action<Simulation>? prepare = null)
    {
        foreach (var (seed, simulation) in Simulations(Until).Take(Clusters))
        {
            output.WriteLine($"seed {seed}");
            prepare?.Invoke(simulation);
            simulation.Timeline.At(FaultAt, () =>
            {
                var (leader, term) = (simulation.FindLeader()!, TermOf(simulation));
                fault(simulation, leader);
                simulation.Timeline.After(after, () => Assert.Equal(
                    (seed, expectedElections, expectedElections > 0, expectedElections > 0),
                    (seed, TermOf(simulation) - term, simulation.FindLeader() != leader, leader.Member!.HasSlowDisk)));
                simulation.Timeline.At(Until - TimeSpan.FromMilliseconds(1), () =>
                {
                    Assert.Equal((seed, expectedElections), (seed, TermOf(simulation) - term));
                    simulation.Hosts.ForEach(static host => host.DiskSettings.Recover());
                });
            });
            simulation.Run();
        }
    }
}
