using Netcd.TestKit;

namespace Netcd.EndToEnd.Tests.Chaos;

/// <summary>
/// Verifies what clients observe while members are killed, paused, partitioned and replaced, and disks and clocks fail.
/// <c>eng/chaos.sh</c> runs this test with other parameters.
/// </summary>
[Trait("Tier", "System")]
public sealed class ChaosTests(ITestOutputHelper output)
{
    // Seed, member count, etcd count. CI always injects the same faults. The long run uses random seeds.
    private static readonly (int Seed, int Members, int Etcds)[] InCi = [(399, 3, 0)]; // 399: power cut, restore, damage.

    private static readonly (int Members, int Etcds)[] InLongRun = [(3, 0), (5, 0), (3, 1), (3, 2), (5, 2)];

    public static TheoryData<int, int, int> Runs()
    {
        var runs = new TheoryData<int, int, int>();
        if (ChaosOptions.FromEnvironment() is { } one)
        {
            runs.Add(one.Seed, one.Members, one.Etcds);
            return runs;
        }

        foreach (var (seed, members, etcds) in LongRun.IsOn
            ? InLongRun.Select(run => (Random.Shared.Next(), run.Members, run.Etcds))
            : InCi)
        {
            runs.Add(seed, members, etcds);
        }

        return runs;
    }

    [Theory]
    [MemberData(nameof(Runs), DisableDiscoveryEnumeration = true)]
    public Task The_client_history_is_consistent_under_faults(int seed, int members, int etcds) =>
        ChaosRun.RunAsync(
            ChaosOptions.FromEnvironment() ?? new ChaosOptions { Seed = seed, Members = members, Etcds = etcds }, output.WriteLine);

    [Fact]
    [Trait("Tier", "Release")]
    public Task It_is_in_a_mixed_cluster_too() => The_client_history_is_consistent_under_faults(seed: 2, members: 3, etcds: 1);
}
