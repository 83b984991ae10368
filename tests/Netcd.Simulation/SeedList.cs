using System.Globalization;
using Netcd.TestKit;

namespace Netcd.Simulation;

/// <summary>The seeds that CI always runs (Seeds.txt).</summary>
internal static class SeedList
{
    /// <summary>The first of the seeds that this commit adds to the list.</summary>
    public static ulong FirstOfCommit => (ulong)CommitSeed.Value * 1_000_000;

    public static IEnumerable<ulong> Read() => File.ReadLines(Path.Combine(AppContext.BaseDirectory, "Seeds.txt"))
        .Where(line => line.Length > 0 && line[0] != '#')
        .Select(line => ulong.Parse(line.Split(' ')[0], CultureInfo.InvariantCulture));
}
