using Netcd.Simulation.Bugs;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Runs;

namespace Netcd.Simulation;

/// <summary>
/// Verifies that the simulator detects each planted bug through the intended check, and that the same run passes without the bug.
/// </summary>
[Trait("Tier", "Release")]
public sealed class PlantedBugTests(ITestOutputHelper output)
{
    private const ulong SeedsMax = 400;

    public static TheoryData<string> Bugs => [.. PlantedBugs.Names];

    [Theory, MemberData(nameof(Bugs))]
    public void A_planted_bug_is_detected(string bug)
    {
        var rules = PlantedBugs.Create(bug, new SimulationRandom(seed: 0)).DetectedBy;
        var others = new SortedDictionary<Rule, int>();
        for (ulong seed = 1; seed <= SeedsMax; seed++)
        {
            var options = new SimulationOptions { Seed = seed, Bug = bug };
            if (SeedRun.FindFailure(options) is not { Rule: var rule } failure)
            {
                continue;
            }

            if (rules.Contains(rule))
            {
                output.WriteLine($"found by seed {seed} as {rule}: {failure.Message}");
                output.WriteLine($"before that it showed as {string.Join(", ", others)}");
                SeedRun.Run(options with { LeavesBugOut = true });
                return;
            }

            others[rule] = others.GetValueOrDefault(rule) + 1; // A bug can also violate other invariants.
        }

        Assert.Fail($"{SeedsMax} seeds did not find {bug} by {string.Join(" or ", rules)}, but {string.Join(", ", others)}");
    }

    [Fact]
    public void A_failing_run_is_shrunk()
    {
        var failing = new SimulationOptions { Seed = 1, Bug = "lose-command" };
        while (!Fails(failing) || !Fails(failing with { Only = [] })) // This bug needs no fault.
        {
            failing = failing with { Seed = failing.Seed + 1 };
        }

        var shortest = Shrinker.Shrink(failing, Fails);

        var failure = SeedRun.FindFailure(shortest);
        Assert.NotNull(failure);
        output.WriteLine(failure.Message);
        Assert.Empty(shortest.Only!);
        Assert.NotEqual(int.MaxValue, shortest.ClientsMax);
        Assert.NotEqual(TimeSpan.MaxValue, shortest.Until);
        Assert.Contains(shortest.ToString(), failure.Message, StringComparison.Ordinal);

        static bool Fails(SimulationOptions options) => SeedRun.FindFailure(options)?.Rule == Rule.EqualStores;
    }
}
