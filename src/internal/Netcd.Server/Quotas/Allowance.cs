namespace Netcd.Server.Quotas;

/// <summary>How far an <see cref="OverQuotaWrite"/> may take the store or a prefix beyond its limit.</summary>
/// <remarks>
/// Kubernetes' leases have 7 steps. So they are renewed until a store with a quota of 100 MB has 108.75 MB, or until a prefix with that
/// quota has 450 MB.
/// </remarks>
/// <param name="StartBytes">Where the allowance begins: at the limit, unless the data was already larger when the member found it.</param>
/// <param name="Bytes">Its size.</param>
internal readonly record struct Allowance(long StartBytes, long Bytes)
{
    public const int StepsMax = 8;

    /// <summary>All steps together are a tenth of the store's limit.</summary>
    private const int StepsPerStore = 10 * StepsMax;

    /// <summary>Even in a small store, Kubernetes' leaders must last for two of its compaction intervals.</summary>
    private const long StoreStepBytesMin = 128 * 1024;

    private const double PrefixStepShare = 0.5;

    public static Allowance InStore(int steps, long limitBytes, long foundBytes)
    {
        var stepBytes = Math.Max(limitBytes / StepsPerStore, StoreStepBytesMin);
        return new(FindStart(steps, limitBytes, foundBytes, stepBytes), steps * stepBytes);
    }

    public static Allowance InPrefix(int steps, long limitBytes, long foundBytes)
    {
        var startBytes = FindStart(steps, limitBytes, foundBytes, (long)(PrefixStepShare * limitBytes));
        return new(startBytes, (long)Math.Ceiling(steps * PrefixStepShare * startBytes));
    }

    /// <summary>Whether the data may have this size. A write without steps has no allowance.</summary>
    public bool Covers(long usedBytes) => Bytes > 0 && usedBytes - StartBytes <= Bytes;

    /// <summary>Each restart finds the size anew, so at most one whole allowance counts. Only a compaction must pass at any size.</summary>
    private static long FindStart(int steps, long limitBytes, long foundBytes, long stepBytes) => foundBytes <= limitBytes ? limitBytes
        : steps == StepsMax ? foundBytes
        : Math.Min(foundBytes, limitBytes + (StepsMax * stepBytes));
}
