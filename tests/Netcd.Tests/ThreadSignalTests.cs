using Netcd.Platform;

namespace Netcd.Tests;

public sealed class ThreadSignalTests
{
    [Fact]
    public async Task No_wakeup_is_lost_between_two_threads()
    {
        const int Turns = 2000;
        ThreadSignal[] signals = [ThreadSignal.Create(), ThreadSignal.Create()];
        var turn = 0;

        await Task.WhenAll(Enumerable.Range(0, 2).Select(side => Task.Factory.StartNew(
            () =>
            {
                for (var own = side; own < Turns; own += 2)
                {
                    while (Volatile.Read(ref turn) != own)
                    {
                        signals[side].Wait(Timeout.Infinite);
                    }

                    Interlocked.Increment(ref turn);
                    signals[1 - side].Wake();
                }
            },
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default))).WaitAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(Turns, turn);
    }
}
