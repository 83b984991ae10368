using Netcd.Server.Memory;

namespace Netcd.Server.Tests.Memory;

public sealed class YoungCollectionTriggerTests
{
    private readonly YoungCollectionTrigger _trigger;
    private long _allocatedMiB;
    private int _collections;
    private int _triggered;

    public YoungCollectionTriggerTests() => _trigger = new YoungCollectionTrigger(
        () => (_allocatedMiB * MemoryBudget.MiB, _collections), () => (_collections, _triggered) = (_collections + 1, _triggered + 1));

    [Theory]
    [InlineData(1, 4)]
    [InlineData(64, 4)]
    [InlineData(256, 16)]
    public void The_budget_grows_with_the_requests_in_flight(int inFlight, int budgetMiB)
    {
        Allocate(budgetMiB - 1, inFlight);
        Assert.Equal(0, _triggered);

        Allocate(mebibytes: 1, inFlight);
        Assert.Equal(1, _triggered);
    }

    [Fact]
    public void A_small_batch_between_large_ones_does_not_shrink_the_budget()
    {
        Allocate(mebibytes: 8, inFlight: 2000);
        Allocate(mebibytes: 8, inFlight: 1);

        Assert.Equal(0, _triggered);
    }

    [Fact]
    public void A_collection_of_the_runtime_starts_the_count_again()
    {
        Allocate(mebibytes: 3, inFlight: 1);
        _collections++;
        Allocate(mebibytes: 3, inFlight: 1);

        Assert.Equal(0, _triggered);
    }

    private void Allocate(int mebibytes, int inFlight)
    {
        for (var i = 0; i < mebibytes; i++)
        {
            _allocatedMiB++;
            _trigger.OnBatch(inFlight);
        }
    }
}
