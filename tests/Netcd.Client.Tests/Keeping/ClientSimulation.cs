namespace Netcd.Client.Tests.Keeping;

/// <summary>A discrete-event simulation of processes in virtual time. All events are in one queue and run on the test thread.</summary>
internal sealed class ClientSimulation
{
    private readonly PriorityQueue<ScheduledEvent, (long At, long Order)> _queue = new();
    private readonly List<ScheduledEvent> _deferred = [];
    private readonly Queue<string> _trace = new();
    private long _order;

    public long NowTicks { get; private set; }

    /// <summary>The invariant check, called after each event.</summary>
    public Action Check { get; set; } = () => { };

    /// <summary>Schedules an action after a delay. If its process is paused by then, it runs when the process resumes.</summary>
    public void Schedule(TimeSpan delay, SimulatedProcessClock? process, Action action) =>
        _queue.Enqueue(new ScheduledEvent(process, action), (NowTicks + delay.Ticks, _order++));

    /// <summary>Adds a line to the recent trace that failure messages show.</summary>
    public void Trace(string line)
    {
        const int MaxLines = 60;
        _trace.Enqueue($"{TimeSpan.FromTicks(NowTicks).TotalSeconds:0.000} {line}");
        if (_trace.Count > MaxLines)
        {
            _trace.Dequeue();
        }
    }

    public override string ToString() => string.Join('\n', _trace);

    public void Advance(TimeSpan time)
    {
        var until = NowTicks + time.Ticks;
        while (_queue.TryPeek(out var next, out var when) && when.At <= until)
        {
            _queue.Dequeue();
            NowTicks = Math.Max(NowTicks, when.At);
            if (next.Process is { IsPaused: true })
            {
                _deferred.Add(next);
                continue;
            }

            next.Run();
            Check();
        }

        NowTicks = until;
        Check();
    }

    public void Resume(SimulatedProcessClock process)
    {
        process.Resume();
        foreach (var missed in _deferred.Where(missed => missed.Process == process).ToArray())
        {
            _deferred.Remove(missed);
            Schedule(TimeSpan.Zero, process, missed.Run);
        }
    }

    private sealed record ScheduledEvent(SimulatedProcessClock? Process, Action Run);
}
