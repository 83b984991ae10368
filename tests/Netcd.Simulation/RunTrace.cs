namespace Netcd.Simulation;

/// <summary>An order-sensitive hash of the events of a run. Two runs of a seed must have the same hash.</summary>
internal sealed class RunTrace
{
    private const ulong FnvPrime = 1099511628211;

    public ulong Hash { get; private set; } = 14695981039346656037;

    public void Add(ulong what, TimeSpan when) => Hash = (((Hash ^ what) * FnvPrime) ^ (ulong)when.Ticks) * FnvPrime;
}
