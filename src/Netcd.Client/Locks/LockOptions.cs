namespace Netcd.Client.Locks;

/// <summary>Options for a distributed lock.</summary>
public sealed record LockOptions
{
    /// <summary>
    /// How long the holder may go without a refresh before it loses the lock; at least 1 s. Default 15 s. A shorter TTL frees a crashed
    /// process's lock sooner, but also takes the lock sooner from a paused or partitioned process.
    /// </summary>
    public TimeSpan TimeToLive { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>A name for the holder, for people who inspect the keys. Default: the machine name and process ID.</summary>
    public string Holder { get; init; } = $"{Environment.MachineName}/{Environment.ProcessId}";
}
