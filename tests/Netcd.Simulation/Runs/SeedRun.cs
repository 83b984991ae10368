using Netcd.Simulation.Checks;

namespace Netcd.Simulation.Runs;

/// <summary>Runs one simulation from start to finish.</summary>
internal static class SeedRun
{
    /// <summary>Runs the simulation and returns its statistics. A failure includes the command that reproduces it.</summary>
    /// <exception cref="SimulationFailedException">An invariant was violated.</exception>
    public static RunStatistics Run(SimulationOptions options)
    {
        Simulation? simulation = null;
        try
        {
            simulation = new Simulation(options);
            return simulation.Run();
        }
#pragma warning disable CA1031 // Whatever it is, the seed that found it must be named.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            var faults = simulation is null ? "" : string.Join(
                '\n',
                simulation.Faults.Select(fault => $"{fault}").Concat(simulation.Damage?.Notes ?? []).Select(line => $"  {line}"));
            throw new SimulationFailedException(
                failure is SimulationFailedException { Rule: var rule } ? rule : Rule.MembersRun,
                $"{failure.Message}\nat {simulation?.Timeline.Now.TotalSeconds:F3} s of\n  {options}\n{faults}", failure);
        }
    }

    /// <summary>Runs the simulation and returns its failure, or null if it passes.</summary>
    public static SimulationFailedException? FindFailure(SimulationOptions options)
    {
        try
        {
            Run(options);
            return null;
        }
        catch (SimulationFailedException failure)
        {
            return failure;
        }
    }
}
