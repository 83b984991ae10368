using System.Runtime.CompilerServices;
using Netcd.Platform;

namespace Netcd.Server.Scheduling;

/// <summary>A member's scheduler. A caller names its work, and the scheduler chooses the thread (decision 7). Thread-safe.</summary>
/// <remarks>
/// An implementation supplies only threads: <see cref="DedicatedThreads"/> real ones, and a simulator events on its timeline. The queues
/// in front of the threads are the same code in both.
/// </remarks>
public interface IMemberThreads
{
    /// <summary>False while this thread has short work of others in its hands. Assert it before you block or compute for long.</summary>
    static bool MayBlock => !RunQueue.IsOpen;

    /// <summary>Whether this thread may block until a peer responds. A thread that would have to read the response may not.</summary>
    internal bool MayWaitForPeer => MayBlock && WorkerPool.IsOnWorker;

    /// <summary>The result of <see cref="LongWork.CreatePools"/>.</summary>
    internal WorkerPool[] Pools { get; }

    /// <summary>Keeps a task's continuations from running inside the driver.</summary>
    internal TaskCreationOptions WaiterOptions { get; }

    /// <summary>Continues on the thread pool. An await on an HTTP/1.1 connection resumes on a socket thread, which serves others.</summary>
    static ConfiguredTaskAwaitable LeaveSocketThreadAsync() => Task.CompletedTask.ConfigureAwait(
        Thread.CurrentThread.IsThreadPoolThread ? ConfigureAwaitOptions.None : ConfigureAwaitOptions.ForceYielding);

    /// <summary>Continues on a thread that suits the work, until the next await. It throws if canceled before it has a thread.</summary>
    sealed LongWork.Awaiter SwitchFor(LongWork work, CancellationToken cancellationToken) => new(work, Pools, cancellationToken);

    /// <summary>Creates a task that the driver may complete.</summary>
    internal sealed TaskCompletionSource CreateWaiter() => new(WaiterOptions);

    /// <inheritdoc cref="CreateWaiter"/>
    internal sealed TaskCompletionSource<T> CreateWaiter<T>() => new(WaiterOptions);

    /// <summary>Starts running the driver and its disk jobs.</summary>
    internal void Start(IDriverLoop driver);

    /// <summary>Starts the driver's ticks. Returns the timer to dispose of, if it needs one.</summary>
    internal ITimer? StartTicks(IDriverLoop driver, TimeSpan interval, TimeProvider time) => driver.TickByTimer(interval, time);

    /// <summary>Runs short work soon, but never within this call. It must not block.</summary>
    internal void Post(Action<object?> work, object? state);

    /// <summary>Runs short work behind all calls that have begun.</summary>
    internal void PostLast(IThreadPoolWorkItem work) => Post(static item => ((IThreadPoolWorkItem)item!).Execute(), work);

    /// <summary>Runs background work alongside the driver. It may block.</summary>
    internal Task Run(Action work);

    /// <summary>Like <see cref="Run"/>, for work with a result.</summary>
    internal sealed async Task<T> CallAsync<T>(Func<T> call)
    {
        T result = default!; // Set unless the call throws.
        await Run(() => result = call());
        return result;
    }

    /// <summary>Gives a <see cref="WorkerPool"/> a thread. The work must not throw.</summary>
    internal void StartWorker(Action work) => _ = Run(work);
}
