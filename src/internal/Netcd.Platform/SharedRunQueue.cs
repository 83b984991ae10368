using System.Collections.Concurrent;

namespace Netcd.Platform;

/// <summary>One piece of work for a <see cref="RunQueue"/>.</summary>
internal readonly record struct RunItem(Action<object?> Work, object? State);

/// <summary>Takes what busy threads cannot run themselves, and feeds it to the thread pool in rounds. Thread-safe.</summary>
/// <remarks>
/// After a pause, thousands of connections have input. It waits here, so the pool's other work, such as a peer's request, waits for one
/// round only. Calls that have begun come first.
/// </remarks>
internal sealed class SharedRunQueue
{
    /// <summary>A round runs each stage for all its items in a row, which keeps that code in the cache.</summary>
    public const int RoundItems = 24;

    /// <summary>One input has up to 4 KiB of requests, which fill about so many rounds.</summary>
    private const int RoundsPerInput = 4;

    private static readonly int WorkersMax = Math.Max(2, Environment.ProcessorCount);

    private readonly ConcurrentQueue<RunItem> _begun = [];
    private readonly ConcurrentQueue<RunItem> _inputs = [];
    private readonly PoolWorkers _workers;
    private uint _fullRounds; // Lost updates do no harm.

    public SharedRunQueue(Action<IThreadPoolWorkItem> schedule) =>
        _workers = new PoolWorkers(() => RunQueue.RunRound(this), () => !_begun.IsEmpty || !_inputs.IsEmpty, schedule);

    /// <summary>Whether new input would wait for many rounds.</summary>
    public bool IsBacklogged => !_inputs.IsEmpty && _inputs.Count > 16 * RoundItems * WorkersMax;

    public bool HasBegunWork => !_begun.IsEmpty;

    public void Add(RunItem item, bool isInput)
    {
        (isInput ? _inputs : _begun).Enqueue(item);
        _workers.Wake(WorkersMax);
    }

    /// <summary>Begun work grows with each input, so while much of it waits, only some rounds take one.</summary>
    public void TakeRound(Queue<RunItem> round)
    {
        Move(_begun, RoundItems);
        Move(_inputs, _begun.IsEmpty ? RoundItems + 1 - round.Count : ++_fullRounds % RoundsPerInput == 0 ? 1 : 0);

        void Move(ConcurrentQueue<RunItem> from, int countMax)
        {
            for (var count = 0; count < countMax && from.TryDequeue(out var item); count++)
            {
                round.Enqueue(item);
            }
        }
    }
}
