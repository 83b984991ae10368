using Netcd.LoadTest.Workloads.V3.Scale;

namespace Netcd.LoadTest.Workloads.V3.Store;

/// <summary>Lists the workloads that measure the v3 store itself: pages, old revisions, large leases, memory and size.</summary>
internal static class StoreWorkloads
{
    public static IEnumerable<BenchWorkload> Create(LoadTestOptions options) =>
    [
        new PageWorkload(options.KeyCount, options.Duration),
        new OldRevisionWorkload(options.Duration),
        new RevokeWorkload(),
        new TrickleWorkload(options.ValueBytes),
        new ScaleWorkload(options),
        new TrialWorkload(options),
    ];
}
