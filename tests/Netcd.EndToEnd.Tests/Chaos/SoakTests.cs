using Netcd.TestKit;

namespace Netcd.EndToEnd.Tests.Chaos;

/// <summary>A chaos run whose faults are followed by a long, steady load: NETCD_SOAK_SECONDS, or 20 minutes in the long run.</summary>
[Trait("Tier", "Release")]
public sealed class SoakTests(ITestOutputHelper output)
{
    [Fact]
    public Task Memory_and_handles_stay_flat_and_go_back() => ChaosRun.RunAsync(
        new ChaosOptions
        {
            Seed = ChaosOptions.ReadInt("NETCD_SEED") ?? 1,
            Members = 3,
            Etcds = 0,
            Duration = TimeSpan.FromSeconds(60),
            Soak = TimeSpan.FromSeconds(ChaosOptions.ReadInt("NETCD_SOAK_SECONDS") ?? LongRun.Choose(inCi: 180, inLongRun: 1200)),
        },
        output.WriteLine);
}
