using Netcd.Hosting;

namespace Netcd.Tests.Hosting;

/// <summary>Tests that the thread behind <see cref="TimerQueue"/> wakes up for the next due timer.</summary>
public sealed class LowWakeupTimeProviderTests : IDisposable
{
    private static readonly TimeSpan Long = TimeSpan.FromHours(1);
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(1);

    private readonly LowWakeupTimeProvider _time = new();

    [Fact]
    public async Task A_timer_fires_with_its_state()
    {
        var fired = new TaskCompletionSource<object?>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var timer = _time.CreateTimer(fired.SetResult, "state", Short, Timeout.InfiniteTimeSpan);

        Assert.Equal("state", await fired.Task);
    }

    [Fact]
    public async Task The_sleeping_thread_wakes_up_for_a_timer_that_is_moved_earlier()
    {
        var fired = new TaskCompletionSource<object?>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var timer = _time.CreateTimer(fired.SetResult, state: null, Long, Timeout.InfiniteTimeSpan);
        await using var other = _time.CreateTimer(_ => { }, state: null, Long, Timeout.InfiniteTimeSpan);

        timer.Change(Short, Timeout.InfiniteTimeSpan);

        await fired.Task;
    }

    [Fact]
    public async Task A_periodic_timer_ticks_until_it_is_disposed()
    {
        using var timer = new PeriodicTimer(Short, _time);
        for (var i = 0; i < 10; i++)
        {
            Assert.True(await timer.WaitForNextTickAsync());
        }

        timer.Dispose();
        Assert.False(await timer.WaitForNextTickAsync());
    }

    [Fact]
    public async Task A_token_source_is_canceled_at_its_deadline()
    {
        using var deadline = new CancellationTokenSource(Long, _time);
        var cancelled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var registration = deadline.Token.Register(cancelled.SetResult);

        deadline.CancelAfter(Short);

        await cancelled.Task;
    }

    [Fact]
    public void A_disposed_timer_leaves_the_queue_for_good()
    {
        var timer = _time.CreateTimer(_ => { }, state: null, 2 * Long, Timeout.InfiniteTimeSpan);
        timer.Change(Long, Timeout.InfiniteTimeSpan);
        Assert.Equal(1, _time.TimerCount);

        timer.Dispose();

        Assert.False(timer.Change(Long, Timeout.InfiniteTimeSpan));
        Assert.Equal(0, _time.TimerCount);
    }

    public void Dispose() => _time.Dispose();
}
