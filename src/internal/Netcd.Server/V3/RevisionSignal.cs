namespace Netcd.Server.V3;

/// <summary>Wakes a watch stream when it has new revisions. Thread-safe.</summary>
/// <param name="completionOptions">The options for the waiters' task. The driver must not run their continuations.</param>
public sealed class RevisionSignal(TaskCreationOptions completionOptions = TaskCreationOptions.RunContinuationsAsynchronously)
{
    private TaskCompletionSource? _next;

    /// <summary>Completes on the next change. Get it before reading the current revision, or a change may be missed.</summary>
    public Task Next
    {
        get
        {
            var existing = Volatile.Read(ref _next);
            if (existing is not null)
            {
                return existing.Task;
            }

            var created = new TaskCompletionSource(completionOptions);
            return (Interlocked.CompareExchange(ref _next, created, comparand: null) ?? created).Task;
        }
    }

    public void Notify() => Interlocked.Exchange(ref _next, value: null)?.SetResult();
}
