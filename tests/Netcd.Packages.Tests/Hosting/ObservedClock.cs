using System.Collections.Concurrent;
using Netcd.Testing;
using Netcd.Testing.Time;
using Netcd.TestKit.Processes;

namespace Netcd.Packages.Tests.Hosting;

/// <summary>A cluster's clock for one client. It records the client's timers, so that a test moves it only after one is set.</summary>
internal sealed class ObservedClock(NetcdTestCluster cluster) : TimeProvider
{
    private readonly OffsetTimeProvider _time = (OffsetTimeProvider)cluster.Time;
    private readonly ConcurrentQueue<TimeSpan> _durations = new();

    public override long TimestampFrequency => _time.TimestampFrequency;

    public override DateTimeOffset GetUtcNow() => _time.GetUtcNow();

    public override long GetTimestamp() => _time.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = _time.CreateTimer(callback, state, dueTime, period);
        _durations.Enqueue(dueTime);
        return timer;
    }

    public void ForgetTimers() => _durations.Clear();

    /// <summary>Waits for a timer with a duration in this range, and moves the clock past it.</summary>
    public async Task SkipTimerAsync(TimeSpan shortest, TimeSpan longest)
    {
        await Poll.UntilAsync(
            $"a timer is set to between {shortest} and {longest}",
            () => _durations.Any(duration => duration >= shortest && duration <= longest));
        _time.Advance(longest);
    }
}
