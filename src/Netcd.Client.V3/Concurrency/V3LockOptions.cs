namespace Netcd.Client.V3.Concurrency;

/// <summary>The options of a lock or a campaign.</summary>
public sealed record V3LockOptions
{
    /// <summary>
    /// The TTL of the lease, rounded up to seconds. Others wait this long for a crashed holder, and a holder survives an outage of a
    /// little over half of it. Default 15 s.
    /// </summary>
    public TimeSpan Ttl { get; init; } = TimeSpan.FromSeconds(15);
}
