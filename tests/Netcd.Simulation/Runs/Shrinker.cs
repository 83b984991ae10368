namespace Netcd.Simulation.Runs;

/// <summary>Minimizes a failing run by removing faults, clients and time for as long as it still fails.</summary>
internal static class Shrinker
{
    private static readonly TimeSpan TimeResolution = TimeSpan.FromSeconds(1);

    /// <param name="failing">A failing run.</param>
    /// <param name="fails">Returns whether a run fails.</param>
    public static SimulationOptions Shrink(SimulationOptions failing, Func<SimulationOptions, bool> fails)
    {
        var shortest = RemoveFaults(failing, fails);
        shortest = RemoveClients(shortest, fails);
        shortest = ShortenDuration(shortest, fails);
        return RemoveFaults(shortest, fails);
    }

    private static SimulationOptions RemoveFaults(SimulationOptions failing, Func<SimulationOptions, bool> fails)
    {
        if (failing with { Only = [] } is var without && fails(without))
        {
            return without;
        }

        var kept = failing.Only ?? [.. new Simulation(failing).Faults.Select(fault => fault.Number)];
        for (var count = Math.Max(kept.Count / 2, 1); count > 0; count /= 2) // Removes halves first, down to single faults.
        {
            foreach (var removed in kept.Chunk(count))
            {
                var tried = failing with { Only = kept.Except(removed) };
                kept = fails(tried) ? tried.Only : kept;
            }
        }

        return failing with { Only = kept };
    }

    private static SimulationOptions RemoveClients(SimulationOptions failing, Func<SimulationOptions, bool> fails)
    {
        for (var count = 1; count < 5; count++)
        {
            var tried = failing with { ClientsMax = count };
            if (fails(tried))
            {
                return tried;
            }
        }

        return failing;
    }

    private static SimulationOptions ShortenDuration(SimulationOptions failing, Func<SimulationOptions, bool> fails)
    {
        var (passes, shortest) = (TimeSpan.Zero, failing);
        for (var until = TimeSpan.FromSeconds(16); until - passes > TimeResolution;)
        {
            var tried = failing with { Until = until };
            if (fails(tried))
            {
                shortest = tried;
                until = passes + ((until - passes) / 2);
            }
            else
            {
                if (shortest == failing)
                {
                    return failing;
                }

                (passes, until) = (until, until + ((shortest.Until - until) / 2));
            }

            until = TimeSpan.FromMilliseconds((long)until.TotalMilliseconds);
        }

        return shortest;
    }
}
