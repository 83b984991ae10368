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
    public void The_listed_seeds_pass()
    {
        var total = SeedList.Read().Aggregate(RunStatistics.None, (sum, seed) => sum + SeedRun.Run(new SimulationOptions { Seed = seed }));

        output.WriteLine(total.ToString());
        Assert.NotEqual(0, total.Slices);
        Assert.NotEqual(0, total.FullStores);
    }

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
