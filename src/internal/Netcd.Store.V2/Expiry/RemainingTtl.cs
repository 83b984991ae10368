namespace Netcd.Store.V2.Expiry;

/// <summary>The <c>ttl</c> that clients see.</summary>
internal static class RemainingTtl
{
    private const long NsPerSecond = 1_000_000_000;

    /// <summary>
    /// Returns the remaining seconds, rounded up while positive and toward zero once overdue; 0 for a permanent node. A duration beyond
    /// 64 bits saturates, like Go's <c>Time.Sub</c>.
    /// </summary>
    public static long Seconds(long expirationNs, long nowNs)
    {
        if (expirationNs == 0)
        {
            return 0;
        }

        var leftNs = (long)Int128.Clamp((Int128)expirationNs - nowNs, long.MinValue, long.MaxValue);
        var (seconds, rest) = Math.DivRem(leftNs, NsPerSecond);
        return rest > 0 ? seconds + 1 : seconds;
    }
}
