using Netcd.Platform;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Admission;

/// <summary>Decides when a client's read runs, so that a heavy client does not delay others. Thread-safe.</summary>
/// <remarks>
/// Under contention a heavy client waits here for <see cref="PoolWorkers"/>, and not in the thread pool's queue. Its reads are queued only
/// if they outrun a worker, which shows that the member is behind.
/// </remarks>
internal sealed class ReadScheduler
{
    /// <summary>The cost of the smallest round: less than a millisecond of work.</summary>
    internal const long RoundCost = 32 * Requester.RequestCost;

    /// <summary>A client's reads are queued from this cost on, if no round has begun meanwhile.</summary>
    internal const long UnqueuedCostMax = 4 * RoundCost;

    /// <summary>A round has at least this fraction of the queued reads, so that a client that never waits cannot pile them up.</summary>
    private const int RoundsMax = 64;

    private static readonly int WorkersMax = Math.Max(1, Environment.ProcessorCount - 1);

    private readonly Lock _gate = new();
    private readonly ClientQueue<(TaskCompletionSource Turn, ClientReads Client, long Cost)> _queued = new();
    private readonly Contention _contention;
    private readonly PoolWorkers _workers;
    private long _queuedCost;
    private int _round;

    public ReadScheduler(Contention contention, IMemberThreads threads)
    {
        _contention = contention;

        // A round waits behind the calls that have begun, so that it shows how far behind the member is.
        _workers = new PoolWorkers(RunRound, HasReads, threads.PostLast);
    }

    /// <summary>Completes when a read, or a further chunk of its response, may run. Mostly that is at once, and without a lock.</summary>
    public Task WaitForTurnAsync(TrackedClient client, int connection, long cost)
    {
        if (!_contention.IsActive)
        {
            return Task.CompletedTask;
        }

        var reads = client.Reads;
        var used = reads.Use(Volatile.Read(ref _round), cost);
        var turn = reads.Queued > 0 || used >= UnqueuedCostMax ? new TaskCompletionSource() : null;
        if (turn is null && (used + cost <= RoundCost || _workers.Count > 0))
        {
            return Task.CompletedTask;
        }

        long rounds;
        lock (_gate)
        {
            if (turn is not null)
            {
                _queued.Enqueue(client, connection, (turn, reads, cost), cost);
                _queuedCost += cost;
                reads.Queued++;
                client.CountQueued();
            }

            rounds = (_queuedCost / RoundCost) + 1;
        }

        _workers.Wake(Math.Min(rounds, WorkersMax));
        return turn?.Task ?? Task.CompletedTask;
    }

    /// <summary>
    /// Begins a round, so that a slow client never needs a worker. Returns the client with the most queued reads, if any.
    /// </summary>
    public (object Client, int Count)? Tick()
    {
        Interlocked.Increment(ref _round);
        lock (_gate)
        {
            return _queued.Count > 0 ? _queued.FindLongest() : null;
        }
    }

    private void RunRound()
    {
        List<TaskCompletionSource> turns = [];
        Interlocked.Increment(ref _round);
        lock (_gate)
        {
            var costLeft = Math.Max(RoundCost, _queuedCost / RoundsMax);
            while (costLeft > 0 && _queued.TryDequeue(out var read))
            {
                costLeft -= read.Cost;
                _queuedCost -= read.Cost;
                read.Client.Queued--;
                turns.Add(read.Turn);
            }
        }

        turns.ForEach(static turn => turn.SetResult()); // The read runs here, on this thread.
    }

    private bool HasReads()
    {
        lock (_gate)
        {
            return _queued.Count > 0;
        }
    }
}
