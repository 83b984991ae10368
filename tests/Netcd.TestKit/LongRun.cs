using System.Globalization;

namespace Netcd.TestKit;

/// <summary>
/// Scales tests. <c>NETCD_LONG=1</c> makes them much larger. <c>NETCD_INPUTS_PERCENT</c>, which <c>tests/Directory.Build.props</c> sets,
/// draws only a part of the random inputs.
/// </summary>
public static class LongRun
{
    private static readonly int InputsPercent =
        int.TryParse(Environment.GetEnvironmentVariable("NETCD_INPUTS_PERCENT"), CultureInfo.InvariantCulture, out var percent)
            ? percent
            : 100;

    public static bool IsOn { get; } = Environment.GetEnvironmentVariable("NETCD_LONG") == "1";

    /// <summary>Whether the long tests of the Release tier try all their cases, as in <c>eng/check.sh --exhaustive</c>.</summary>
    public static bool IsExhaustive { get; } = IsOn || Environment.GetEnvironmentVariable("NETCD_EXHAUSTIVE") == "1";

    /// <summary>Returns the number of random inputs or rounds of a test.</summary>
    public static int Inputs(int inFull, int inLongRun) => IsOn ? inLongRun : (int)Math.Max((long)inFull * InputsPercent / 100, 1);

    /// <summary>Returns the variants to try at one position of an exhaustive test. Every position gets at least one.</summary>
    /// <remarks>If inputs are cut, the variants take turns from one position to the next, and from commit to commit.</remarks>
    public static IEnumerable<T> Variants<T>(int position, params IReadOnlyList<T> all) =>
        Enumerable.Range(0, Inputs(inFull: all.Count, inLongRun: all.Count))
            .Select(turn => all[(int)(((long)CommitSeed.Value + position + turn) % all.Count)]);

    /// <summary>Returns a size or duration that is never cut.</summary>
    public static int Choose(int inCi, int inLongRun) => IsOn ? inLongRun : inCi;
}
