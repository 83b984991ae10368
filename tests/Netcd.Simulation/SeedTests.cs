using Netcd.Simulation.Runs;
using Netcd.TestKit;
using Xunit.Abstractions;

namespace Netcd.Simulation;

/// <summary>Runs the listed seeds and a set that changes every day. A failure prints the command that reproduces it.</summary>
public sealed class SeedTests(ITestOutputHelper output)
{
    private const int SeedsInFull = 2000;
    private const int SeedsInLongRun = 20_000;

    [Fact]
    public void The_listed_seeds_pass() =>
        output.WriteLine(SeedList.Read().Aggregate(
            RunStatistics.None, (sum, seed) => sum + SeedRun.Run(new SimulationOptions { Seed = seed })).ToString());

    [Fact]
    [Trait("Takes", "Long")]
    public void The_daily_seeds_pass()
    {
        var first = LongRun.IsOn ? (ulong)DateTimeOffset.UtcNow.ToUnixTimeSeconds() * 1_000_000 : SeedList.FirstOfToday;
        output.WriteLine($"seeds from {first} on");
        var total = SeedSweep.Run(
            new SimulationOptions { Seed = first },
            LongRun.Inputs(SeedsInFull, SeedsInLongRun),
            TimeSpan.MaxValue,
            parallel: 1,
            sum => output.WriteLine(sum.ToString()));

        output.WriteLine(total.ToString());
    }

    [Fact]
    [Trait("Takes", "Long")]
    public void Members_repair_their_damaged_files()
    {
        var sum = SeedSweep.Run(
            new SimulationOptions { Seed = SeedList.FirstOfToday, Damages = true }, LongRun.Inputs(SeedsInFull / 20, SeedsInLongRun / 10),
            TimeSpan.MaxValue, parallel: 1, static _ => { });

        output.WriteLine(sum.ToString());
        Assert.NotEqual(0, sum.Repairs);
        Assert.NotEqual(0, sum.IndexedStarts);
    }

    /// <summary>It once waited for a snapshot, although its log was whole. The other two are damaged as well, and send none.</summary>
    [Fact]
    public void A_member_whose_log_has_a_damaged_head_keeps_its_state_and_its_vote()
    {
        var simulation = new Simulation(new SimulationOptions { Seed = 229, Damages = true });

        simulation.Run();

        Assert.Contains(
            "in n1:/data/member/wal/0000000000000000-0000000000000000.wal at byte 0,",
            string.Concat(simulation.Damage!.Notes),
            StringComparison.Ordinal);
        Assert.NotNull(simulation.Hosts[1].ServingMember);
        Assert.True(simulation.Hosts[1].Process!.Driver!.Node is { IsRestoring: false, Abstains: false });
    }

    [Fact]
    [Trait("Takes", "Long")]
    public void A_seed_always_produces_the_same_run()
    {
        for (ulong seed = 1; seed <= 20; seed++)
        {
            var options = new SimulationOptions { Seed = seed };

            Assert.Equal(SeedRun.Run(options).TraceHash, SeedRun.Run(options).TraceHash);
        }
    }
}
