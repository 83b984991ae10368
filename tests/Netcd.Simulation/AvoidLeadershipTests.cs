using Netcd.Simulation.Running;
using Netcd.TestKit;
using Netcd.TestKit.Files;

namespace Netcd.Simulation;

/// <summary>Three members under load, of which only the last is to lead.</summary>
[Trait("Tier", "Integration")]
public sealed class AvoidLeadershipTests(ITestOutputHelper output)
{
    private static readonly int Clusters = LongRun.Inputs(inFull: 12, inLongRun: 250);

    private static readonly TimeSpan Until = TimeSpan.FromSeconds(22);

    [Fact]
    public void Another_member_leads_only_while_the_preferred_one_is_down() => Run((simulation, preferred) =>
    {
        var standInTerm = 0UL;
        At(simulation, seconds: 3, () =>
        {
            Assert.Same(preferred, simulation.FindLeader());
            preferred.CutPower(CrashKind.KillProcess);
        });
        At(simulation, seconds: 10, () => standInTerm = simulation.FindLeader()!.Member!.Progress.Term);
        At(simulation, seconds: 14, () =>
        {
            Assert.Equal(standInTerm, simulation.FindLeader()!.Member!.Progress.Term); // The two do not pass it back and forth.
            preferred.Start();
        });
        At(simulation, seconds: 15, () => Assert.NotSame(preferred, simulation.FindLeader())); // It has not kept up for long yet.
        At(simulation, seconds: 21, () =>
        {
            Assert.Same(preferred, simulation.FindLeader());
            Assert.Equal(standInTerm + 1, preferred.Member!.Progress.Term);
        });
    });

    [Fact]
    public void A_member_that_keeps_crashing_does_not_get_the_leadership_back() => Run((simulation, preferred) =>
    {
        var standInTerm = 0UL;
        At(simulation, seconds: 3, () => preferred.CutPower(CrashKind.KillProcess));
        At(simulation, seconds: 10, () => standInTerm = simulation.FindLeader()!.Member!.Progress.Term);
        for (var second = 11; second < 21; second += 2)
        {
            At(simulation, second, preferred.Start);
            At(simulation, second + 0.7, () => preferred.CutPower(CrashKind.KillProcess));
        }

        At(simulation, seconds: 21, () => Assert.Equal(standInTerm, simulation.FindLeader()!.Member!.Progress.Term));
    });

    [Fact]
    public void A_member_whose_disk_was_slow_does_not_get_the_leadership_back_at_once() => Run((simulation, preferred) =>
    {
        var standInTerm = 0UL;
        At(simulation, seconds: 3, () => preferred.DiskSettings.SlowDown(TimeSpan.FromSeconds(3)));
        At(simulation, seconds: 7, () =>
        {
            preferred.DiskSettings.Recover();
            Assert.NotSame(preferred, simulation.FindLeader());
            standInTerm = simulation.FindLeader()!.Member!.Progress.Term;
        });
        At(simulation, seconds: 21, () => Assert.Equal(standInTerm, simulation.FindLeader()!.Member!.Progress.Term));
    });

    private static void At(Simulation simulation, double seconds, Action action) =>
        simulation.Timeline.At(TimeSpan.FromSeconds(seconds), action);

    private void Run(Action<Simulation, Host> script)
    {
        var simulations = Enumerable.Range(1, int.MaxValue)
            .Select(seed => new SimulationOptions { Seed = (ulong)seed, Only = [], Until = Until })
            .Select(options => (options.Seed, Simulation: new Simulation(options with { MayHoldUpWrites = false })))
            .Where(run => run.Simulation.Hosts is [{ Options.PreVote: true }, _, _] && run.Simulation.FaultsUntil == Until);
        foreach (var (seed, simulation) in simulations.Take(Clusters))
        {
            output.WriteLine($"seed {seed}");
            simulation.Hosts.ForEach(host => host.Options = host.Options with { AvoidsLeadership = host != simulation.Hosts[^1] });
            script(simulation, simulation.Hosts[^1]);
            simulation.Run();
        }
    }
}
