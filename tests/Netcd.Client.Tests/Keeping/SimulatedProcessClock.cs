namespace Netcd.Client.Tests.Keeping;

/// <summary>
/// The clocks of one simulated process. The monotonic clock advances while the process is paused, but not while its machine is
/// suspended. The wall clock can jump.
/// </summary>
internal sealed class SimulatedProcessClock(ClientSimulation simulation, string name) : TimeProvider
{
    private long _suspendedTicks;
    private long? _suspendedSince;

    public string Name => name;

    public bool IsPaused { get; private set; }

    /// <summary>The offset of the wall clock from the true time.</summary>
    public TimeSpan WallClockOffset { get; set; }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => (_suspendedSince ?? simulation.NowTicks) - _suspendedTicks;

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch.AddYears(50).AddTicks(simulation.NowTicks) + WallClockOffset;

    public void Pause() => IsPaused = true;

    public void Suspend()
    {
        IsPaused = true;
        _suspendedSince ??= simulation.NowTicks;
    }

    public void Resume()
    {
        _suspendedTicks += simulation.NowTicks - (_suspendedSince ?? simulation.NowTicks);
        (IsPaused, _suspendedSince) = (false, null);
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new Timer(this, simulation, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    private sealed class Timer(SimulatedProcessClock clock, ClientSimulation simulation, Action callback) : ITimer
    {
        private int _version;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            var version = ++_version;
            if (dueTime != Timeout.InfiniteTimeSpan)
            {
                simulation.Schedule(dueTime, clock, () =>
                {
                    if (version == _version)
                    {
                        callback();
                    }
                });
            }

            return period == Timeout.InfiniteTimeSpan ? true : throw new NotSupportedException("No timer of the client repeats.");
        }

        public void Dispose() => _version++;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
