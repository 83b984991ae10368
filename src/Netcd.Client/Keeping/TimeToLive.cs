namespace Netcd.Client.Keeping;

/// <summary>Checks how long keys are to outlive their owner.</summary>
internal static class TimeToLive
{
    /// <summary>The cluster counts in seconds.</summary>
    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(1);

    /// <exception cref="ArgumentOutOfRangeException">The time to live is too short.</exception>
    public static TimeSpan Checked(TimeSpan timeToLive) => timeToLive >= Shortest
        ? timeToLive
        : throw new ArgumentOutOfRangeException(
            nameof(timeToLive), timeToLive, "A time to live is at least one second: the cluster counts in seconds.");
}
