namespace Netcd.Server.Scheduling;

/// <summary>Knows the threads that may wait for a peer. The driver, the pool and the sockets' threads carry the response.</summary>
internal static class BlockingThread
{
    [ThreadStatic]
    private static bool _isMarked;

    /// <summary>Whether this thread is within <see cref="Run"/>, or belongs to <see cref="LongWork"/>.</summary>
    public static bool IsCurrent => _isMarked || LongWork.ForDisk.IsCompleted || new LongWork(estimateNs: 10_000_000).IsCompleted;

    /// <summary>Runs work on this thread, which must be a dedicated one.</summary>
    public static void Run(Action work)
    {
        _isMarked = true;
        try
        {
            work();
        }
        finally
        {
            _isMarked = false;
        }
    }
}
