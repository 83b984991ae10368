using Netcd.Server.Memory;

namespace Netcd.Server.Tests.Memory;

public sealed class YoungCollectionTests
{
    private readonly FakeHeap _heap = new();
    private readonly HeapMonitor _monitor;

    public YoungCollectionTests() => _monitor = new HeapMonitor(_heap, ownsProcess: true, TimeProvider.System);

    [Theory]
    [InlineData(1, 4)]
    [InlineData(64, 4)]
    [InlineData(256, 16)]
    public void The_budget_grows_with_the_requests_in_flight(int inFlight, int budgetMiB)
    {
        Allocate(budgetMiB - 1, inFlight);
        Assert.Empty(_heap.Started);

        Allocate(mebibytes: 1, inFlight);
        Assert.Equal([CollectionKind.Youngest], _heap.Started);
    }

    [Fact]
    public void A_small_batch_between_large_ones_does_not_shrink_the_budget()
    {
        Allocate(mebibytes: 8, inFlight: 2000);
        Allocate(mebibytes: 8, inFlight: 1);

        Assert.Empty(_heap.Started);
    }

    [Fact]
    public void A_collection_of_the_runtime_starts_the_count_again()
    {
        Allocate(mebibytes: 3, inFlight: 1);
        _heap.Collections++;
        Allocate(mebibytes: 3, inFlight: 1);

        Assert.Empty(_heap.Started);
    }

    private void Allocate(int mebibytes, int inFlight)
    {
        for (var i = 0; i < mebibytes; i++)
        {
            _heap.AllocatedBytes += MemoryBudget.MiB;
            _monitor.OnV2Batch(inFlight);
        }
    }
}
