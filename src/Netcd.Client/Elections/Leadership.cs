using Netcd.Client.Keeping;

namespace Netcd.Client.Elections;

/// <summary>This process's leadership of an election. Lasts until it is disposed or lost. Thread-safe.</summary>
public sealed class Leadership : IAsyncDisposable
{
    private readonly KeepAliveKey _key;

    internal Leadership(KeepAliveKey key) => _key = key;

    /// <summary>A number that increases with each new leader. Use it as a fencing token to reject writes from a former leader.</summary>
    public ulong Term => _key.CreatedIndex;

    /// <summary>
    /// Whether this process is certain to be the leader right now. Remains correct after a process pause or machine sleep.
    /// </summary>
    public bool IsLeader => _key.IsAlive;

    /// <summary>Canceled when another process may be the leader: the key was not refreshed in time, or this process resigned.</summary>
    public CancellationToken Lost => _key.Lost;

    /// <summary>Resigns, so that the next candidate takes over immediately. Call it after the leader's work has stopped.</summary>
    public ValueTask DisposeAsync() => _key.DisposeAsync();
}
