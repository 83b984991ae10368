namespace Netcd.Client.Keeping;

/// <summary>Validates the TTL of keys that are kept alive by refreshes.</summary>
internal static class TtlValidator
{
    /// <summary>The cluster measures TTLs in seconds.</summary>
    private static readonly TimeSpan Minimum = TimeSpan.FromSeconds(1);

    /// <exception cref="ArgumentOutOfRangeException">The TTL is too short.</exception>
    public static TimeSpan Validate(TimeSpan timeToLive) => timeToLive >= Minimum
        ? timeToLive
        : throw new ArgumentOutOfRangeException(
            nameof(timeToLive), timeToLive, "A time to live is at least one second: the cluster counts in seconds.");
}
