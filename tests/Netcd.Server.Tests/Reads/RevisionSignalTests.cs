using Netcd.Server.Scheduling;
using Netcd.Server.V3;

namespace Netcd.Server.Tests.Reads;

public sealed class RevisionSignalTests
{
    private readonly RevisionSignal _signal = new(DedicatedThreads.Instance);

    [Fact]
    public async Task The_next_change_wakes_all_waiters()
    {
        var (one, other) = (_signal.Next, _signal.Next);
        Assert.False(one.IsCompleted);

        _signal.Notify();

        await Task.WhenAll(one, other);
    }

    [Fact]
    public void A_new_waiter_is_not_woken_by_an_earlier_change()
    {
        _signal.Notify();

        Assert.False(_signal.Next.IsCompleted);
    }
}
