using Netcd.Server.Scheduling;

namespace Netcd.Server.V3;

/// <summary>Wakes a watch stream, a lock or an election when it has new revisions. It may be notified under a lock. Thread-safe.</summary>
/// <remarks>The waiter follows the driver on its thread, so it must leave that thread before long work.</remarks>
/// <param name="threads">The member's scheduler.</param>
public sealed class RevisionSignal(IMemberThreads threads)
{
    private InlineCompletion<bool>? _next;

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

            var created = new InlineCompletion<bool>(threads);
            return (Interlocked.CompareExchange(ref _next, created, comparand: null) ?? created).Task;
        }
    }

    public void Notify() => Interlocked.Exchange(ref _next, value: null)?.Complete(result: true);
}
