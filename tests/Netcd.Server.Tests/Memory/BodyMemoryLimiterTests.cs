using Netcd.Server.Admission;
using Netcd.Server.Memory;
using Netcd.TestKit.Processes;
using Netcd.TestKit.Time;

namespace Netcd.Server.Tests.Memory;

public sealed class BodyMemoryLimiterTests
{
    private const long BodyBytes = 1 << 20;

    private readonly TestClock _clock = new(DateTimeOffset.UnixEpoch);
    private readonly BodyMemoryLimiter _memory;
    private readonly FakeHeap _heap = new() { LimitBytes = 16 * BodyBytes, UsedBytes = 2 * BodyBytes }; // One body fits.

    public BodyMemoryLimiterTests() => _memory = new BodyMemoryLimiter(new HeapMonitor(_heap, ownsProcess: true, _clock), _clock);

    [Fact]
    public async Task A_body_that_just_fits_is_admitted_at_once_also_after_a_refusal()
    {
        _heap.UsedBytes++;
        var refused = ReserveAsync();
        _clock.Jump(TimeSpan.FromSeconds(5));
        Assert.Null(await refused);

        _heap.UsedBytes--;
        var admitted = ReserveAsync();

        Assert.True(admitted.IsCompleted);
        Assert.NotNull(await admitted);
    }

    [Fact]
    public async Task No_body_is_refused_while_those_ahead_are_admitted()
    {
        var held = await ReserveAsync();
        foreach (var next in (Task<IDisposable?>[])[ReserveAsync(), ReserveAsync(), ReserveAsync()])
        {
            await Poll.UntilAsync("the next one polls", () => _clock.ListDueTimes().Length > 0);
            Assert.False(next.IsCompleted);

            held?.Dispose();
            _clock.Jump(TimeSpan.FromSeconds(4));

            held = await next;
            Assert.NotNull(held);
        }
    }

    [Fact]
    public async Task Bodies_that_never_fit_block_the_queue_only_for_their_own_five_seconds()
    {
        var first = _memory.ReserveAsync(2 * BodyBytes).AsTask();
        var fitting = _memory.ReserveAsync(bodyBytes: 0).AsTask();
        var second = _memory.ReserveAsync(2 * BodyBytes).AsTask();

        _clock.Jump(TimeSpan.FromSeconds(5));

        var rooms = await Task.WhenAll(first, fitting, second).WaitAsync(Poll.Deadline);
        Assert.Equal([false, true, false], rooms.Select(static room => room is not null));
    }

    private Task<IDisposable?> ReserveAsync() => _memory.ReserveAsync(BodyBytes).AsTask();
}
