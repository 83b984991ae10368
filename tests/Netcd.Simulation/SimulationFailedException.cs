using Netcd.Simulation.Checks;

namespace Netcd.Simulation;

/// <summary>Reports an invariant violation.</summary>
/// <param name="rule">The violated invariant.</param>
/// <param name="message">A description of the violation.</param>
/// <param name="cause">The exception that caused it, if any.</param>
internal sealed class SimulationFailedException(Rule rule, string message, Exception? cause = null) : Exception(message, cause)
{
    public Rule Rule => rule;
}
