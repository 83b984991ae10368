using Netcd.Http.Http2;

namespace Netcd.Http.Tests.Http2;

public sealed class InputThrottleTests
{
    private const int BatchSize = 10;

    private readonly Queue<IThreadPoolWorkItem> _scheduled = [];
    private readonly InputThrottle _throttle;
    private long _backlog = InputThrottle.BacklogBatchesMax * BatchSize;

    public InputThrottleTests() => _throttle = new InputThrottle(BatchSize, () => _backlog, _scheduled.Enqueue);

    [Fact]
    public void No_read_waits_for_a_pool_that_keeps_up()
    {
        Assert.All(Read(1000), static read => Assert.True(read.IsCompleted));
        Assert.Empty(_scheduled);
    }

    [Fact]
    public void A_backlogged_pool_gets_one_batch_in_each_round_in_order_and_the_throttling_then_ends()
    {
        _backlog++;
        Read(InputThrottle.SampleReads - 1);
        var reads = Read(25);
        _backlog = 0;

        foreach (var released in (int[])[0, 10, 20, 25])
        {
            Assert.Equal(Enumerable.Range(0, reads.Length).Select(i => i < released), reads.Select(static read => read.IsCompleted));
            Assert.Single(_scheduled);
            _scheduled.Dequeue().Execute();
        }

        Assert.All(Read(100), static read => Assert.True(read.IsCompleted));
        Assert.Empty(_scheduled);
    }

    [Fact]
    public void A_read_does_not_join_a_batch_that_was_released()
    {
        _backlog++;
        Read(InputThrottle.SampleReads);
        _scheduled.Dequeue().Execute();

        var late = _throttle.WaitAsync();
        Assert.False(late.IsCompleted);
        _scheduled.Dequeue().Execute();
        Assert.True(late.IsCompleted);
    }

    private Task[] Read(int count) => [.. Enumerable.Range(0, count).Select(_ => _throttle.WaitAsync())];
}
