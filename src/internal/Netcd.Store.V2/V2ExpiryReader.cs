using Netcd.Store.V2.Expiry;
using Netcd.Store.V2.Watching;

namespace Netcd.Store.V2;

/// <summary>Read access to the v2 store for the driver thread, including expiration times.</summary>
/// <remarks>
/// Not part of <see cref="V2StoreReader"/>, because writes modify the expiry index in place, so no other thread may read it.
/// </remarks>
public abstract class V2ExpiryReader : V2StoreReader
{
    private protected V2ExpiryReader(StoreState state, WatcherHub hub, StoreCounters counters, ExpiryIndex expiries)
        : base(state, hub, counters) => Expiries = expiries;

    /// <summary>When the next node expires; null when all are permanent.</summary>
    public long? NextExpirationNs => Expiries.First?.ExpirationNs;

    private protected ExpiryIndex Expiries { get; set; }

    /// <summary>
    /// Returns the latest time up to <paramref name="nowNs"/> by which at most <paramref name="keysMax"/> keys expire, so that a burst
    /// of expirations can be spread over several calls of <see cref="V2Store.DeleteExpired"/>. The limit is exceeded only by keys that
    /// expire in the same nanosecond.
    /// </summary>
    public long GetExpiryCutoff(long nowNs, int keysMax) => Expiries.GetExpiryCutoff(nowNs, keysMax);
}
