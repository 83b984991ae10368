using Netcd.Server.Scheduling;

namespace Netcd.Server.V3;

/// <summary>Wakes a watch stream when it has new revisions. Thread-safe.</summary>
/// <param name="threads">The member's scheduler.</param>
/// <param name="isShort">Whether the waiter leaves its thread before long work, so that it may follow the driver on that thread.</param>
public sealed class RevisionSignal(IMemberThreads threads, bool isShort)
{
    private InlineCompletion<bool>? _next;

    /// <summary>Creates a signal whose waiters always resume on the thread pool, so it may be notified under a lock.</summary>
    public RevisionSignal()
        : this(DedicatedThreads.Instance, isShort: false)
    {
    }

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

            var created = new InlineCompletion<bool>(threads, isShort);
            return (Interlocked.CompareExchange(ref _next, created, comparand: null) ?? created).Task;
        }
    }

    public void Notify() => Interlocked.Exchange(ref _next, value: null)?.Complete(result: true);
}
