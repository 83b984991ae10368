using Netcd.Client.V3.Messages;
using Netcd.SharedSource;

namespace Netcd.Client.V3.Leases;

/// <summary>An acknowledged grant or renewal. The TTL counts from the request, because the member starts it no earlier.</summary>
internal sealed record LeaseRenewal(DualTimestamp SentAt, LeaseKeepAliveResponse Response)
{
    private const long TtlSecondsMax = 24 * 24 * 3600; // The limit of the system's timers.

    public TimeSpan Ttl => TimeSpan.FromSeconds(Math.Min(Response.TTL, TtlSecondsMax));

    public TimeSpan Interval => Ttl / 3;

    /// <summary>How much of the TTL is left. Once it is zero or less, the lease may have expired.</summary>
    public TimeSpan Remaining(TimeProvider time) => Ttl - SentAt.Elapsed(time);
}
