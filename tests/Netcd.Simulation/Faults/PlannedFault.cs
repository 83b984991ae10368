using System.Globalization;

namespace Netcd.Simulation.Faults;

/// <summary>One temporary fault.</summary>
/// <param name="Number">Its position in the seed's fault plan, used to include or exclude it.</param>
/// <param name="Kind">The kind of fault.</param>
/// <param name="At">The start time.</param>
/// <param name="Duration">How long it lasts.</param>
/// <param name="Seed">The seed for its remaining choices, such as the affected hosts.</param>
internal sealed record PlannedFault(int Number, FaultKind Kind, TimeSpan At, TimeSpan Duration, ulong Seed)
{
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture, $"{Number}: {Kind} at {At.TotalSeconds:F3} s for {Duration.TotalSeconds:F3} s");
}
