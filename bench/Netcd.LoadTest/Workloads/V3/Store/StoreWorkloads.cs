using Netcd.LoadTest.Workloads.V3.Scale;

namespace Netcd.LoadTest.Workloads.V3.Store;

/// <summary>Lists the workloads that measure the v3 store itself: pages, old revisions, large leases, memory and size.</summary>
internal static class StoreWorkloads
{
    /// <summary>Scales the memory workloads with <c>--keys</c>, whose default gives 2 GB.</summary>
    private const int KeysPerMegabyte = 50;

    public static IEnumerable<BenchWorkload> Create(LoadTestOptions options) =>
    [
        new PageWorkload(options.KeyCount, options.Duration),
        new OldRevisionWorkload(options.Duration),
        new RevokeWorkload(),
        new MemoryWorkload("v3memory1k", options.KeyCount / KeysPerMegabyte, valueBytes: 1_000),
        new MemoryWorkload("v3memory100k", options.KeyCount / KeysPerMegabyte, valueBytes: 100_000),
        new TrickleWorkload(options.ValueBytes),
        new ScaleWorkload(options),
    ];
}
