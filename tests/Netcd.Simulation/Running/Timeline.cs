namespace Netcd.Simulation.Running;

/// <summary>The true time of a simulation and its queue of scheduled events. Single-threaded.</summary>
internal sealed class Timeline
{
    private readonly PriorityQueue<Action, (TimeSpan At, long Number)> _events = new();
    private long _count;

    /// <summary>The time since the start of the run.</summary>
    public TimeSpan Now { get; private set; }

    /// <summary>The number of events run so far.</summary>
    public long Steps { get; private set; }

    public void At(TimeSpan time, Action action) =>
        _events.Enqueue(action, (time < Now ? Now : time, _count++)); // Events with the same time run in FIFO order.

    public void After(TimeSpan delay, Action action) => At(Now + delay, action);

    /// <summary>Runs the next event. Returns false if the queue is empty.</summary>
    public bool Step()
    {
        if (!_events.TryDequeue(out var action, out var due))
        {
            return false;
        }

        Now = due.At;
        Steps++;
        action();
        return true;
    }
}
