using Netcd.Disk;
using Netcd.Disk.Files;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>Waits for a running member to release a lock.</summary>
internal static class FileLockWaiter
{
    private static readonly TimeSpan WarningDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <param name="tryLock">Returns the lock, or null while it is held.</param>
    /// <param name="onWaiting">Called once, after a second. It may throw to give up.</param>
    /// <param name="timeout">When to give up with an <see cref="IOException"/>. Zero is never.</param>
    public static async Task<T> AcquireAsync<T>(Func<T?> tryLock, Action onWaiting, TimeSpan timeout = default)
        where T : class, IDisposable
    {
        for (var waited = TimeSpan.Zero; ; waited += PollInterval)
        {
            if (TryLock(tryLock) is { } held)
            {
                return held;
            }

            if (timeout != TimeSpan.Zero && waited >= timeout)
            {
                throw new IOException("timeout: a running member still has the lock");
            }

            if (waited == WarningDelay)
            {
                onWaiting();
            }

            await Task.Delay(PollInterval);
        }
    }

    /// <remarks>.NET takes a shared lock when it opens a file, so even opening fails while etcd holds its lock.</remarks>
    private static T? TryLock<T>(Func<T?> tryLock)
        where T : class
    {
        try
        {
            return tryLock();
        }
        catch (DiskFailedException failure) when (failure.Error == DiskError.Locked)
        {
            return null;
        }
    }
}
