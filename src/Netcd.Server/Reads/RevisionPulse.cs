namespace Netcd.Server.Reads;

/// <summary>Wakes up a stream of watches when there are new revisions for it. Thread-safe.</summary>
/// <param name="waiting">How waiting watches go on; the driver must not run their code.</param>
public sealed class RevisionPulse(TaskCreationOptions waiting = TaskCreationOptions.RunContinuationsAsynchronously)
{
    private TaskCompletionSource? _next;

    /// <summary>Ends with the next change. Take it before you look at the present revision, or you may miss one.</summary>
    public Task Next
    {
        get
        {
            var present = Volatile.Read(ref _next);
            if (present is not null)
            {
                return present.Task;
            }

            var made = new TaskCompletionSource(waiting);
            return (Interlocked.CompareExchange(ref _next, made, comparand: null) ?? made).Task;
        }
    }

    public void Beat() => Interlocked.Exchange(ref _next, value: null)?.SetResult();
}
