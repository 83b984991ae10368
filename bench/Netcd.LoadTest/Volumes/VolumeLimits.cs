using System.Globalization;

namespace Netcd.LoadTest.Volumes;

/// <summary>What a cloud volume offers: a rate of bytes, a rate of operations, and the time that each operation takes.</summary>
internal sealed record VolumeLimits(int MegabytesPerSecond, int OperationsPerSecond, int Microseconds)
{
    /// <exception cref="ArgumentException">It is not three positive numbers.</exception>
    public static VolumeLimits Parse(string text) =>
        Array.ConvertAll(text.Split(','), static part => int.TryParse(part, CultureInfo.InvariantCulture, out var number) ? number : 0)
            is [> 0 and var megabytes, > 0 and var operations, > 0 and var microseconds]
            ? new(megabytes, operations, microseconds)
            : throw new ArgumentException($"--volume must be MB/s,operations/s,microseconds, such as 125,3000,800; not {text}.");

    public override string ToString() => FormattableString.Invariant($"{MegabytesPerSecond},{OperationsPerSecond},{Microseconds}");
}
