using Netcd.Simulation.Runs;
using Netcd.TestKit;

namespace Netcd.Simulation;

/// <summary>Runs clusters at version 3.6 and 3.7: upgrades, downgrades and the first v2 write, under all faults.</summary>
[Trait("Tier", "Integration")]
public sealed class VersionTests
{
    private const int SeedsMin = 3;
    private const int Seeds = 9;
    private const int SeedsInLongRun = 3000;

    [Theory]
    [InlineData(6)]
    [InlineData(7)]
    public void Clusters_change_their_version_under_faults(int minor)
    {
        for (var seed = 1; seed <= Math.Max(SeedsMin, LongRun.Inputs(Seeds, SeedsInLongRun)); seed++)
        {
            SeedRun.Run(new SimulationOptions { Seed = (ulong)((minor * 100_000) + seed), Minor = minor });
        }
    }
}
