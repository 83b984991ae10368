using Netcd.Raft;
using Netcd.Simulation.Running;
using Netcd.TestKit;
using Netcd.TestKit.Files;

namespace Netcd.Simulation;

/// <summary>One fault at the leader of a healthy cluster, under load and with all invariants checked.</summary>
[Trait("Tier", "Integration")]
public sealed class EarlyElectionTests(ITestOutputHelper output)
{
    private static readonly int Clusters = LongRun.Inputs(inFull: 25, inLongRun: 250);

    private static readonly TimeSpan FaultAt = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Until = TimeSpan.FromSeconds(7);

    [Fact]
    public void Three_members_commit_again_within_300_ms_after_the_leader_is_killed() => Run(
        voters => voters == 3,
        (_, leader) => leader.CutPower(CrashKind.KillProcess),
        after: TimeSpan.FromMilliseconds(300),
        expectsNewLeader: true);

    [Fact]
    public void Larger_clusters_commit_again_before_the_election_timeout() => Run(
        voters => voters > 3,
        (_, leader) => leader.CutPower(CrashKind.KillProcess),
        after: 0.9 * Simulation.ElectionTimeout,
        expectsNewLeader: true);

    [Fact]
    public void The_removal_of_the_leader_is_as_quick_as_its_crash_and_splits_no_more_votes()
    {
        var crashes = Run(
            voters => voters >= 3,
            (_, leader) => leader.CutPower(CrashKind.KillProcess),
            after: 0.9 * Simulation.ElectionTimeout,
            expectsNewLeader: true);
        var removals = Run(voters => voters >= 3, Remove, after: 0.9 * Simulation.ElectionTimeout, expectsNewLeader: true);

        output.WriteLine($"{Clusters} crashes took {crashes} terms, and as many removals {removals}");
        Assert.InRange(removals, (ulong)Clusters, crashes);

        static void Remove(Simulation simulation, Host leader)
        {
            leader.IsRemovalRequested = true;
            leader.Process!.Spawn(() => leader.Member!.Changes.RemoveAsync(leader.Id, isForced: true, CancellationToken.None).AsTask());
        }
    }

    [Fact]
    public void A_leader_whose_cable_is_cut_has_no_successor_within_the_election_timeout() => Run(
        voters => voters >= 3,
        (simulation, leader) => Followers(simulation, leader).ForEach(follower => Cut(simulation, leader, follower)),
        after: 0.75 * Simulation.ElectionTimeout,
        expectsNewLeader: false);

    [Fact]
    public void A_follower_whose_connections_are_rejected_does_not_depose_the_leader() => Run(
        voters => voters >= 3,
        (simulation, leader) =>
        {
            var follower = Followers(simulation, leader).MinBy(host => host.Id)!; // The first to campaign.
            Cut(simulation, leader, follower);
            simulation.Network.RefuseRedial(follower.Number, leader.Number);
        },
        after: 2.5 * Simulation.ElectionTimeout,
        expectsNewLeader: false);

    /// <summary>As when a proxy in front of its peer port restarts.</summary>
    [Fact]
    public void A_leader_that_refuses_all_dials_but_sends_heartbeats_stays() => Run(
        voters => voters >= 3,
        (simulation, leader) => Followers(simulation, leader).ForEach(host => simulation.Network.RefuseRedial(host.Number, leader.Number)),
        after: 2.5 * Simulation.ElectionTimeout,
        expectsNewLeader: false);

    private static List<Host> Followers(Simulation simulation, Host leader) => simulation.Hosts.FindAll(host => host != leader);

    private static void Cut(Simulation simulation, Host one, Host other)
    {
        foreach (var link in new[] { simulation.Network[one.Number, other.Number], simulation.Network[other.Number, one.Number] })
        {
            link.Cut();
            simulation.Timeline.At(Until, () => link.Heal(simulation.Timeline.Now));
        }
    }

    /// <returns>The terms that have begun after the faults, in all clusters.</returns>
    private ulong Run(Func<int, bool> hasSize, Action<Simulation, Host> fault, TimeSpan after, bool expectsNewLeader)
    {
        var terms = 0UL;
        var simulations = Enumerable.Range(1, int.MaxValue)
            .Select(seed => new SimulationOptions { Seed = (ulong)seed, Only = [], MayAvoidLeadership = false, Until = Until })
            .Select(options => (options.Seed, Simulation: new Simulation(options with { MayHoldUpWrites = false, MayMixReleases = false })))
            .Where(run => hasSize(run.Simulation.Hosts.Count) && run.Simulation.Hosts[0].Options.Dialect == Dialect.Etcd34);
        foreach (var (seed, simulation) in simulations.Take(Clusters))
        {
            output.WriteLine($"seed {seed}");
            simulation.Timeline.At(FaultAt, () =>
            {
                var leader = simulation.FindLeader()!;
                var term = leader.Member!.Progress.Term;
                fault(simulation, leader);
                simulation.Timeline.After(after, () =>
                {
                    var node = simulation.FindLeader()?.Process!.Driver!.Node;
                    var hasNewLeader = node is not null && node.TermAt(node.CommitIndex) > term;
                    Assert.Equal((seed, expectsNewLeader), (seed, hasNewLeader));
                    terms += (node?.Term ?? term) - term;
                });
            });
            simulation.Run();
        }

        return terms;
    }
}
