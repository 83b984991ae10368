using System.Collections.Concurrent;

namespace Netcd.Platform;

/// <summary>One piece of work for a <see cref="RunQueue"/>.</summary>
internal readonly record struct RunItem(Action<object?> Work, object? State);

/// <summary>The kinds of work in a <see cref="SharedRunQueue"/>. Each is first come, first served.</summary>
internal enum RunLane
{
    /// <summary>The next stage of a call that has begun.</summary>
    Begun,

    /// <summary>A connection's unread requests.</summary>
    Input,

    /// <summary>Watch events, with their slices.</summary>
    Events,

    /// <summary>The slices of other large responses.</summary>
    Responses,

    /// <summary>The input of a connection within a large request or event. Each of its many reads would wait for all other input.</summary>
    Transfers,
}

/// <summary>Takes what busy threads cannot run themselves, and feeds it to the thread pool in rounds. Thread-safe.</summary>
/// <remarks>
/// After a pause, thousands of connections have input, and after a put, thousands of streams have an event. They wait here, so the pool's
/// other work, such as a peer's request, waits for two slices only. A round serves one lane, and the lanes take turns. So the first item
/// of a lane waits for at most <see cref="CycleRounds"/> rounds, however long the other lanes are.
/// </remarks>
internal sealed class SharedRunQueue
{
    /// <summary>A round runs each stage for all its items in a row, which keeps that code in the cache.</summary>
    public const int RoundItems = 24;

    /// <summary>One input has up to 4 KiB of requests, which fill about four rounds. More turns for input would pile calls up.</summary>
    private static readonly RunLane[] Cycle =
    [
        RunLane.Begun, RunLane.Events, RunLane.Begun, RunLane.Responses, RunLane.Transfers,
        RunLane.Begun, RunLane.Events, RunLane.Begun, RunLane.Input,
    ];

    private readonly ConcurrentQueue<RunItem>[] _lanes = [[], [], [], [], []];
    private readonly PoolWorkers _workers;
    private readonly Action<IThreadPoolWorkItem> _schedule;
    private readonly int _workersMax;
    private readonly Lock _lock = new();
    private int _turn;

    public SharedRunQueue(Action<IThreadPoolWorkItem> schedule, int workersMax)
    {
        (_schedule, _workersMax) = (schedule, workersMax);
        _workers = new PoolWorkers(() => RunQueue.RunRounds(this), () => !IsEmpty, schedule);
    }

    public static int CycleRounds => Cycle.Length;

    /// <summary>Whether new input would wait for many rounds.</summary>
    public bool IsBacklogged => Has(RunLane.Input) && _lanes[(int)RunLane.Input].Count > 16 * RoundItems * _workersMax;

    public bool IsEmpty => Array.TrueForAll(_lanes, static lane => lane.IsEmpty);

    public bool Has(RunLane lane) => !_lanes[(int)lane].IsEmpty;

    public void Add(RunItem item, RunLane lane)
    {
        _lanes[(int)lane].Enqueue(item);
        _workers.Wake(_workersMax);
    }

    /// <summary>Returns the lane of the next round. An empty lane loses its turn.</summary>
    public RunLane TakeTurn()
    {
        lock (_lock)
        {
            for (var left = Cycle.Length; ; left--)
            {
                var lane = Cycle[_turn];
                _turn = (_turn + 1) % Cycle.Length;
                if (left == 1 || Has(lane))
                {
                    return lane;
                }
            }
        }
    }

    public bool TryTake(RunLane lane, out RunItem item) => _lanes[(int)lane].TryDequeue(out item);

    /// <summary>Runs work on the pool outside any round, so it may take long.</summary>
    public void RunOutside(Action work) => _schedule(new PoolItem(work));

    private sealed class PoolItem(Action work) : IThreadPoolWorkItem
    {
        public void Execute() => work();
    }
}
