using Netcd.Disk.Objects.Reading;
using Netcd.Server.Memory;
using Netcd.Server.Options;

namespace Netcd.Server.Backup;

/// <summary>Sets up a backup for those who restore from it.</summary>
public static class ArchiveReading
{
    /// <summary>Returns options with which objects are read ahead, and requests to a bucket are retried.</summary>
    /// <param name="options">Where the backup is.</param>
    /// <param name="retryTimeout">How long a request waits for a store that is unavailable.</param>
    /// <param name="pause">Blocks for a time after a failure. Several threads call it.</param>
    public static ArchiveOptions ForReading(this ArchiveOptions options, TimeSpan retryTimeout, Action<IOException, TimeSpan> pause) =>
        options with
        {
            OpenBucket = url => new RetryingObjectStore(options.OpenBucket(url), retryTimeout, pause),
            ReadAheadBytes = Math.Min(64 * MemoryBudget.MiB, MemoryBudget.OfThisProcess.LimitBytes / 32),
        };
}
