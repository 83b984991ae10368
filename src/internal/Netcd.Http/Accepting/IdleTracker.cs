namespace Netcd.Http.Accepting;

/// <summary>
/// Tracks whether a connection is idle, meaning that it waits for a request or the rest of one, and closes it only in that state. The
/// listener adds it as a connection feature. Thread-safe.
/// </summary>
/// <param name="abort">Closes the connection, until a more graceful way is set.</param>
internal sealed class IdleTracker(Action abort)
{
    private const long Serving = 0;
    private const long Closed = -1;

    private Action _close = abort;
    private long _sinceMs = NowMs();

    /// <summary>When the connection became idle, on a monotonic clock. Null while it serves a request and once it is closed.</summary>
    public long? SinceMs => Volatile.Read(ref _sinceMs) is > 0 and var sinceMs ? sinceMs : null;

    public bool IsClosed => Volatile.Read(ref _sinceMs) == Closed;

    /// <summary>Closes the connection if it is idle.</summary>
    public bool TryClose()
    {
        if (SinceMs is not { } sinceMs || Interlocked.CompareExchange(ref _sinceMs, Closed, sinceMs) != sinceMs)
        {
            return false;
        }

        Volatile.Read(ref _close)();
        return true;
    }

    /// <summary>Replaces the abort with a more graceful way to close the connection.</summary>
    public void SetCloseAction(Action close) => Volatile.Write(ref _close, close);

    /// <summary>Marks the connection as busy because its input has arrived. Returns false if it was just closed.</summary>
    public bool TryMarkBusy() =>
        SinceMs is { } sinceMs && Interlocked.CompareExchange(ref _sinceMs, Serving, sinceMs) == sinceMs;

    public void MarkIdle() => Volatile.Write(ref _sinceMs, NowMs());

    private static long NowMs() => Math.Max(Environment.TickCount64, 1);
}
