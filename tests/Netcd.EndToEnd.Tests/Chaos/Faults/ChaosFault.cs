namespace Netcd.EndToEnd.Tests.Chaos.Faults;

/// <summary>A fault that can be injected and healed.</summary>
/// <param name="Kind">The category, for the statistics.</param>
/// <param name="Description">What happens, and to which members.</param>
/// <param name="InjectAsync">Injects the fault.</param>
/// <param name="HealAsync">Heals the fault, so that the cluster can recover on its own.</param>
/// <param name="NeedsAllHealthy">Whether the cluster survives it only if no other member is down.</param>
internal sealed record ChaosFault(
    string Kind, string Description, Func<Task> InjectAsync, Func<Task> HealAsync, bool NeedsAllHealthy = false);
