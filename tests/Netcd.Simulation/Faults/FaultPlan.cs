using System.Collections.Immutable;

namespace Netcd.Simulation.Faults;

/// <summary>Draws the faults of a run and their times.</summary>
internal static class FaultPlan
{
    private const int CountMin = 4;
    private const int CountMax = 14;
    private static readonly TimeSpan FirstAt = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan DurationMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan DurationMax = TimeSpan.FromSeconds(5);

    /// <param name="random">The random generator.</param>
    /// <param name="kinds">The allowed fault kinds.</param>
    /// <param name="until">The latest start time of a fault.</param>
    public static ImmutableArray<PlannedFault> Draw(SimulationRandom random, IReadOnlyList<FaultKind> kinds, TimeSpan until)
    {
        var count = CountMin + random.Below(CountMax - CountMin + 1);
        var drawn = Enumerable.Range(0, count)
            .Select(_ => (At: random.Between(FirstAt, until), Kind: random.Pick(kinds), Duration: random.Between(DurationMin, DurationMax),
                Draw: random.Next()))
            .OrderBy(fault => fault.At).ToArray();
        return [.. drawn.Select((fault, number) => new PlannedFault(number, fault.Kind, fault.At, fault.Duration, fault.Draw))];
    }
}
