using Netcd.Client.Keeping;

namespace Netcd.Client.Locks;

/// <summary>A lock that this process holds, until it is disposed or lost. Thread-safe.</summary>
public sealed class HeldLock : IAsyncDisposable
{
    private readonly KeepAliveKey _key;

    internal HeldLock(KeepAliveKey key) => _key = key;

    /// <summary>A number that increases each time the lock is acquired; see <see cref="DistributedLock"/>.</summary>
    public ulong FencingToken => _key.CreatedIndex;

    /// <summary>
    /// Whether this process is certain to hold the lock right now. Remains correct after a process pause or machine sleep.
    /// </summary>
    public bool IsHeld => _key.IsAlive;

    /// <summary>Canceled when the lock is released, or when another process may acquire it because it was not refreshed in time.</summary>
    public CancellationToken Lost => _key.Lost;

    /// <summary>Releases the lock. The next waiter acquires it immediately, or after the TTL if no member responds.</summary>
    public ValueTask DisposeAsync() => _key.DisposeAsync();
}
