using Netcd.Simulation.Runs;
using Netcd.TestKit;

namespace Netcd.Simulation;

/// <summary>Runs the listed seeds and a set that changes with the code. A failure prints the command that reproduces it.</summary>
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
    [Trait("Tier", "Integration")]
    public void The_first_seeds_of_this_commit_pass() => RunSeedsOfCommit(count: 50);

    [Fact]
    [Trait("Tier", "Release")]
    public void The_seeds_of_this_commit_pass() => RunSeedsOfCommit(LongRun.Inputs(SeedsInFull, SeedsInLongRun));

    [Fact]
    [Trait("Tier", "Integration")]
    public void Members_repair_their_damaged_files() =>
        RunWithDamage(SeedList.FirstOfCommit, LongRun.Inputs(SeedsInFull / 20, SeedsInLongRun / 10));

    [Fact]
    public void A_cluster_stands_still_if_two_logs_have_lost_entries_that_the_third_never_had() =>
        Assert.Equal(1, RunWithDamage(first: 49678776000001, count: 1).Stops);

    [Fact]
    [Trait("Tier", "Integration")]
    public void Runs_with_damage_reach_repairs_and_saved_indexes()
    {
        var sum = RunWithDamage(first: 1, count: 4);

        Assert.NotEqual(0, sum.Repairs);
        Assert.NotEqual(0, sum.IndexedStarts);
    }

    [Fact]
    [Trait("Tier", "Integration")]
    public void A_seed_always_produces_the_same_run()
    {
        for (ulong seed = 1; seed <= (ulong)Math.Max(5, LongRun.Inputs(inFull: 20, inLongRun: 20)); seed++)
        {
            var options = new SimulationOptions { Seed = seed };

            Assert.Equal(SeedRun.Run(options).TraceHash, SeedRun.Run(options).TraceHash);
        }
    }

    private void RunSeedsOfCommit(int count)
    {
        var first = SeedList.FirstOfCommit;
        output.WriteLine($"seeds from {first} on");
        var total = SeedSweep.Run(
            new SimulationOptions { Seed = first },
            count,
            TimeSpan.MaxValue,
            parallel: 1,
            sum => output.WriteLine(sum.ToString()));

        output.WriteLine(total.ToString());
    }

    private static RunStatistics RunWithDamage(ulong first, int count) =>
        SeedSweep.Run(new SimulationOptions { Seed = first, Damages = true }, count, TimeSpan.MaxValue, parallel: 1, static _ => { });
}
