namespace Netcd.Server.Scheduling;

/// <summary>Gives callers a turn, one at a time and in order. Thread-safe.</summary>
/// <remarks>Unlike a <see cref="SemaphoreSlim"/>, it needs no thread pool, so the simulator can run it.</remarks>
/// <param name="completionOptions">The options for the callers' tasks.</param>
public sealed class TurnQueue(TaskCreationOptions completionOptions)
{
    private readonly Lock _gate = new();
    private readonly LinkedList<TaskCompletionSource> _turns = [];

    /// <summary>Waits for the turn, which lasts until the result is disposed of. A canceled caller leaves the queue.</summary>
    public async Task<IDisposable> EnterAsync(CancellationToken cancellationToken)
    {
        var place = new LinkedListNode<TaskCompletionSource>(new(completionOptions));
        bool isFirst;
        lock (_gate)
        {
            _turns.AddLast(place);
            isFirst = _turns.Count == 1;
        }

        try
        {
            await (isFirst ? Task.CompletedTask : place.Value.Task.WaitAsync(cancellationToken));
            return new Turn(this, place);
        }
        catch (OperationCanceledException)
        {
            Leave(place);
            throw;
        }
    }

    private void Leave(LinkedListNode<TaskCompletionSource> place)
    {
        TaskCompletionSource? next;
        lock (_gate)
        {
            next = place == _turns.First ? place.Next?.Value : null;
            _turns.Remove(place);
        }

        next?.SetResult();
    }

    private sealed class Turn(TurnQueue queue, LinkedListNode<TaskCompletionSource> place) : IDisposable
    {
        public void Dispose() => queue.Leave(place);
    }
}
