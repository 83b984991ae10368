using Netcd.Server.Scheduling;
using Netcd.Server.V3;

namespace Netcd.Api.V3.Concurrency;

/// <summary>A call that follows a <see cref="ContenderQueue"/>. Thread-safe.</summary>
internal abstract class QueueSubscriber(IMemberThreads threads)
{
    private readonly RevisionSignal _signal = new(threads);

    /// <summary>Completes on news for this call, or a change of users or roles. Get it before reading the state.</summary>
    public Task Changed => _signal.Next;

    public void Wake() => _signal.Notify();
}
