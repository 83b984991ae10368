using Netcd.Server.Scheduling;

namespace Netcd.Server.Admission;

/// <summary>Decides when a client's read runs, so that a flood of reads does not delay others. Thread-safe.</summary>
/// <remarks>
/// The thread pool and the socket threads are first come, first served. So under contention a flood waits here instead. A worker runs one
/// round of reads, and then goes to the end of the pool's queue. That keeps the queue about one round long. A client's reads are held only
/// if they outrun that worker, which shows that the member is behind.
/// </remarks>
internal sealed class ReadScheduler(Contention contention)
{
    /// <summary>The cost of the smallest round: less than a millisecond of work.</summary>
    internal const long RoundCost = 32 * Requester.RequestCost;

    /// <summary>A client's reads are held from this cost on, if no round has begun meanwhile.</summary>
    internal const long UnheldCostMax = 4 * RoundCost;

    /// <summary>A round has at least this fraction of the held reads, so that a client that never waits cannot pile them up.</summary>
    private const int RoundsMax = 64;

    private static readonly int WorkersMax = Math.Max(1, Environment.ProcessorCount - 1);

    private readonly Lock _gate = new();
    private readonly ClientQueue<(TaskCompletionSource Turn, ClientReads Client, long Cost)> _held = new();
    private long _heldCost;
    private int _workers;
    private int _round;

    /// <summary>Completes when a read, or a further chunk of its response, may run. Mostly that is at once, and without a lock.</summary>
    public Task WaitForTurnAsync(TrackedClient client, int connection, long cost)
    {
        if (!contention.IsActive)
        {
            return Task.CompletedTask;
        }

        var reads = client.Reads;
        var used = reads.Use(Volatile.Read(ref _round), cost);
        var turn = reads.Held > 0 || used >= UnheldCostMax ? new TaskCompletionSource() : null;
        if (turn is null && (used + cost <= RoundCost || Volatile.Read(ref _workers) > 0))
        {
            return Task.CompletedTask;
        }

        bool needsWorker;
        lock (_gate)
        {
            if (turn is not null)
            {
                _held.Enqueue(client, connection, (turn, reads, cost), cost);
                _heldCost += cost;
                reads.Held++;
                client.CountHeld();
            }

            needsWorker = _workers < WorkersMax && _heldCost >= _workers * RoundCost;
            _workers += needsWorker ? 1 : 0;
        }

        if (needsWorker)
        {
            _ = WorkAsync();
        }

        return turn?.Task ?? Task.CompletedTask;
    }

    /// <summary>Begins a round, so that a slow client never needs a worker. Returns the client with the most held reads, if any.</summary>
    public (object Client, int Count)? Tick()
    {
        Interlocked.Increment(ref _round);
        lock (_gate)
        {
            return _held.Count > 0 ? _held.FindLongest() : null;
        }
    }

    private async Task WorkAsync()
    {
        var turns = new List<TaskCompletionSource>();
        do
        {
            await Task.Yield();
            TakeRound(turns);
            turns.ForEach(static turn => turn.SetResult()); // The read runs here, on this thread.
            turns.Clear();
        }
        while (!TryRetire());
    }

    private void TakeRound(List<TaskCompletionSource> turns)
    {
        Interlocked.Increment(ref _round);
        lock (_gate)
        {
            var costLeft = Math.Max(RoundCost, _heldCost / RoundsMax);
            while (costLeft > 0 && _held.TryDequeue(out var read))
            {
                costLeft -= read.Cost;
                _heldCost -= read.Cost;
                read.Client.Held--;
                turns.Add(read.Turn);
            }
        }
    }

    private bool TryRetire()
    {
        lock (_gate)
        {
            _workers -= _held.Count == 0 ? 1 : 0;
            return _held.Count == 0;
        }
    }
}
