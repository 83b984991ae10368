using Netcd.Client.Keeping;

namespace Netcd.Client.Locks;

/// <summary>A lock shared by processes on many machines. Waiters acquire it in FIFO order. Thread-safe.</summary>
/// <remarks>
/// A lock alone cannot guarantee mutual exclusion: a process that pauses (for a garbage collection or a VM migration) may keep running
/// briefly after its lock has passed to another. Where that would do harm, pass <see cref="HeldLock.FencingToken"/> to the protected
/// resource, which should reject any token smaller than the greatest it has seen.
/// </remarks>
public sealed class DistributedLock
{
    private readonly WaiterQueue _queue;
    private readonly LockOptions _options;

    /// <summary>Creates a lock with default options.</summary>
    /// <param name="client">The client of the cluster.</param>
    /// <param name="directory">A directory used only by this lock, such as <c>/locks/billing</c>.</param>
    public DistributedLock(NetcdClient client, string directory)
        : this(client, directory, new LockOptions())
    {
    }

    /// <summary>Creates a lock.</summary>
    /// <param name="client">The client of the cluster.</param>
    /// <param name="directory">A directory used only by this lock, such as <c>/locks/billing</c>.</param>
    /// <param name="options">The TTL and the holder's name.</param>
    public DistributedLock(NetcdClient client, string directory, LockOptions options)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentException.ThrowIfNullOrEmpty(directory);
        ArgumentNullException.ThrowIfNull(options);
        _options = options;
        _queue = new WaiterQueue(client, directory, TtlValidator.Validate(options.TimeToLive));
    }

    /// <summary>Waits for the lock, even while the cluster is unreachable. Dispose of the result to release it.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="NetcdException">The cluster rejected the request, for example because the user lacks write permission.</exception>
    public async Task<HeldLock> AcquireAsync(CancellationToken cancellationToken = default) =>
        new(await _queue.AcquireAsync(_options.Holder, cancellationToken).ConfigureAwait(false));

    /// <summary>Acquires the lock if it is free. Returns null if another process holds it or is waiting for it.</summary>
    /// <param name="cancellationToken">Cancels the attempt.</param>
    /// <exception cref="NetcdException">The cluster rejected the request or did not respond.</exception>
    public async Task<HeldLock?> TryAcquireAsync(CancellationToken cancellationToken = default) =>
        await _queue.TryAcquireAsync(_options.Holder, cancellationToken).ConfigureAwait(false) is { } own ? new HeldLock(own) : null;
}
