using Netcd.Platform;
using Netcd.Server.Leadership;
using Netcd.Server.Scheduling;

namespace Netcd.Server.V3.Leases;

/// <summary>Queues lease requests for the leader, and sends them with a few workers (decision 31). Thread-safe.</summary>
/// <remarks>
/// Equal requests that wait together are sent once. Only the workers retry, so the work during an outage does not grow with the clients.
/// The callers resume on the thread that read the response.
/// </remarks>
/// <param name="leaders">Reports a new leader, which ends the wait for the old one.</param>
/// <param name="readLimits">Returns how the present leader takes requests.</param>
/// <param name="send">Returns a result for each request, or null if no leader responded.</param>
/// <param name="timeout">How long a request is retried.</param>
/// <param name="time">The clock.</param>
/// <param name="threads">The member's scheduler.</param>
internal sealed class LeaseRequestQueue<TRequest>(
    LeaderObserver leaders,
    Func<(int WorkersMax, int BatchMax)> readLimits,
    Func<TRequest[], CancellationToken, Task<LeaseTtl[]?>> send,
    TimeSpan timeout,
    TimeProvider time,
    IMemberThreads threads)
    where TRequest : notnull
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(50);

    private readonly Lock _gate = new();
    private readonly Dictionary<TRequest, List<Caller>> _callers = [];
    private readonly Queue<TRequest> _order = [];
    private int _workerCount;

    /// <summary>Returns the leader's response to a request that was sent after this call, or null after the timeout.</summary>
    /// <param name="request">The request.</param>
    /// <param name="startedAt">The timestamp from which the timeout counts.</param>
    /// <param name="cancellationToken">Ends the wait, and the retries.</param>
    public Task<LeaseTtl?> SendAsync(TRequest request, long startedAt, CancellationToken cancellationToken)
    {
        var caller = new Caller(new InlineCompletion<LeaseTtl?>(threads), startedAt, cancellationToken);
        lock (_gate)
        {
            Enqueue(request, [caller]);
        }

        TryStartWorker();
        return caller.Result.Task.WaitAsync(cancellationToken);
    }

    private void Enqueue(TRequest request, List<Caller> callers)
    {
        if (_callers.TryAdd(request, callers))
        {
            _order.Enqueue(request);
        }
        else
        {
            _callers[request].AddRange(callers);
        }
    }

    private bool TryStartWorker()
    {
        lock (_gate)
        {
            if (_order.Count == 0 || _workerCount >= readLimits().WorkersMax)
            {
                return false;
            }

            _workerCount++;
        }

        _ = WorkAsync(); // It gives its failures to the callers, and ends within the timeout of the last one.
        return true;
    }

    private async Task WorkAsync()
    {
        while (Take() is { } batch)
        {
            if (!await TrySendAsync(batch))
            {
                await Task.Delay(RetryInterval, time);
                lock (_gate)
                {
                    batch.ForEach(item => Enqueue(item.Request, item.Callers));
                }

                while (TryStartWorker())
                {
                    // The next leader may take no batches, and so need more workers.
                }
            }
        }
    }

    /// <summary>Returns the next requests that still have callers. After null, the worker must end.</summary>
    private List<Item>? Take()
    {
        List<Item> batch = [];
        List<Caller> ended = [];
        lock (_gate)
        {
            var (workersMax, batchMax) = readLimits();
            while (_workerCount <= workersMax && batch.Count < batchMax && _order.TryDequeue(out var request))
            {
                _callers.Remove(request, out var callers);
                var waiting = new List<Caller>(callers!.Count); // Each queued request has an entry.
                callers.ForEach(caller => (HasEnded(caller) ? ended : waiting).Add(caller));
                if (waiting.Count > 0)
                {
                    batch.Add(new Item(request, waiting));
                }
            }

            if (batch.Count == 0)
            {
                _workerCount--;
            }
        }

        ended.ForEach(static caller => caller.Result.Complete(null));
        return batch.Count > 0 ? batch : null;
    }

    private bool HasEnded(Caller caller) => caller.Cancellation.IsCancellationRequested || time.GetElapsedTime(caller.StartedAt) >= timeout;

    /// <summary>Returns false if the batch must be sent again.</summary>
    private async Task<bool> TrySendAsync(List<Item> batch)
    {
        using var outdated = new CancellationTokenSource();
        var change = leaders.NextChange;
        var sending = send([.. batch.Select(static item => item.Request)], outdated.Token);
        if (await Task.WhenAny(sending, change) == change)
        {
            outdated.Cancel();
        }

        try
        {
            if (await sending is not { } results)
            {
                return false;
            }

            using var scope = RunQueue.Enter();
            foreach (var (item, result) in batch.Zip(results))
            {
                item.Callers.ForEach(caller => caller.Result.Complete(result));
            }
        }
        catch (OperationCanceledException) when (outdated.IsCancellationRequested)
        {
            return false;
        }
#pragma warning disable CA1031 // Top-level handler of the worker: the callers rethrow it.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            batch.ForEach(item => item.Callers.ForEach(caller => caller.Result.TrySetException(failure)));
        }

        return true;
    }

    private sealed record Caller(InlineCompletion<LeaseTtl?> Result, long StartedAt, CancellationToken Cancellation);

    private readonly record struct Item(TRequest Request, List<Caller> Callers);
}
