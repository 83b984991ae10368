using Netcd.Platform;

namespace Netcd.Http.Tests;

/// <summary>The clock of a thread's <see cref="RunQueue"/>. It moves only when the test says so.</summary>
internal sealed class SliceClock : TimeProvider
{
    private long _now;

    /// <summary>Runs a test on a thread of its own, which stands for a socket thread.</summary>
    public static Task RunAsync(Action<SliceClock> test) => Task.Factory.StartNew(
        () =>
        {
            var clock = new SliceClock();
            RunQueue.Exchange(new RunQueue(clock));
            test(clock);
        },
        CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default).WaitAsync(TimeSpan.FromMinutes(1));

    public void Advance(double slices) => _now += (long)(slices * RunQueue.SliceTicks);

    public override long GetTimestamp() => _now;
}
