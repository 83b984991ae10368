namespace Netcd.Mvcc.Leases;

/// <summary>A lease, whose attached keys expire together.</summary>
/// <param name="Id">Chosen by the client or by the member that received the grant. Never 0.</param>
/// <param name="TtlSeconds">How long it lasts without renewal. The store itself does not track time.</param>
/// <param name="RemainingTtlSeconds">The checkpointed TTL that a new leader starts from, or 0 for the full TTL.</param>
public sealed record Lease(long Id, long TtlSeconds, long RemainingTtlSeconds);
