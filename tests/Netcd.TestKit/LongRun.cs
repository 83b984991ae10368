namespace Netcd.TestKit;

/// <summary>
/// Scales the iterations of randomized tests: a tenth in the quick run (<c>NETCD_QUICK=1</c>, which <c>eng/test.sh --quick</c> sets),
/// and many more with <c>NETCD_LONG=1</c>.
/// </summary>
public static class LongRun
{
    private const int QuickRunDivisor = 10;

    public static bool IsOn { get; } = Environment.GetEnvironmentVariable("NETCD_LONG") == "1";

    private static bool IsQuick { get; } = Environment.GetEnvironmentVariable("NETCD_QUICK") == "1";

    public static int Choose(int inCi, int inLongRun) => IsOn ? inLongRun : IsQuick ? Math.Max(inCi / QuickRunDivisor, 1) : inCi;
}
