using System.Diagnostics.Metrics;
using Netcd.Store.V2;

namespace Netcd.Server.Metrics;

/// <summary>Metrics for the v2 store, under etcd's names.</summary>
internal static class V2StoreInstruments
{
    /// <summary>The counters of successful and failed writes, by etcd's action names.</summary>
    private static readonly (string Action, StoreCounter Success, StoreCounter Fail)[] Writes =
    [
        ("compareAndDelete", StoreCounter.CompareAndDeleteSuccess, StoreCounter.CompareAndDeleteFail),
        ("compareAndSwap", StoreCounter.CompareAndSwapSuccess, StoreCounter.CompareAndSwapFail),
        ("create", StoreCounter.CreateSuccess, StoreCounter.CreateFail),
        ("delete", StoreCounter.DeleteSuccess, StoreCounter.DeleteFail),
        ("set", StoreCounter.SetsSuccess, StoreCounter.SetsFail),
        ("update", StoreCounter.UpdateSuccess, StoreCounter.UpdateFail),
    ];

    public static void Add(Meter meter, V2StoreReader store)
    {
        meter.CreateObservableCounter(
            "etcd_debugging_store_expires_total", () => (long)store.Statistics[StoreCounter.ExpireCount],
            unit: null, "Total number of expired keys.");
        meter.CreateObservableGauge(
            "etcd_debugging_store_watchers", () => (long)store.Statistics.Watchers,
            unit: null, "Count of currently active watchers.");
        meter.CreateObservableCounter(
            "etcd_debugging_store_writes_total", () => WritesOf(store.Statistics),
            unit: null, "Total number of writes (e.g. set/compareAndDelete) seen by this member.");
    }

    private static IEnumerable<Measurement<long>> WritesOf(StoreStatistics statistics) =>
        from write in Writes
        let seen = (long)(statistics[write.Success] + statistics[write.Fail])
        where seen > 0
        select new Measurement<long>(seen, new KeyValuePair<string, object?>("action", write.Action));
}
