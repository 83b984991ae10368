using System.Globalization;

namespace Netcd.Simulation;

/// <summary>The seeds that CI always runs (Seeds.txt).</summary>
internal static class SeedList
{
    /// <summary>Within one day, a change is tested with the same seeds before and after.</summary>
    public static ulong FirstOfToday => ulong.Parse($"{DateTimeOffset.UtcNow:yyyyMMdd}000000", CultureInfo.InvariantCulture);

    public static IEnumerable<ulong> Read() => File.ReadLines(Path.Combine(AppContext.BaseDirectory, "Seeds.txt"))
        .Where(line => line.Length > 0 && line[0] != '#')
        .Select(line => ulong.Parse(line.Split(' ')[0], CultureInfo.InvariantCulture));
}
