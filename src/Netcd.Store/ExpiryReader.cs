using Netcd.Store.Expiry;
using Netcd.Store.Watching;

namespace Netcd.Store;

/// <summary>The read side of the store for the driver thread, which also sees when nodes expire.</summary>
/// <remarks>Not part of <see cref="KeyReader"/>: writes change the order of expiry in place, so no other thread may read it.</remarks>
public abstract class ExpiryReader : KeyReader
{
    private protected ExpiryReader(StoreState state, WatcherHub hub, StoreCounters counters, ExpiryIndex expiries)
        : base(state, hub, counters) => Expiries = expiries;

    /// <summary>When the next node expires; null when all are permanent.</summary>
    public long? NextExpirationNs => Expiries.First?.ExpirationNs;

    private protected ExpiryIndex Expiries { get; set; }

    /// <summary>
    /// The greatest time up to <paramref name="nowNs"/> at which about <paramref name="keysMax"/> keys have expired,
    /// so that a flood of expirations can be spread over several calls of <see cref="KeyStore.DeleteExpired"/>. More only if
    /// they expire at the very same nanosecond.
    /// </summary>
    public long DueUntil(long nowNs, int keysMax) => Expiries.DueUntil(nowNs, keysMax);
}
