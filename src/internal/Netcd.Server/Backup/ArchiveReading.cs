using Netcd.Disk.Objects.Reading;
using Netcd.Server.Memory;
using Netcd.Server.Options;

namespace Netcd.Server.Backup;

/// <summary>Sets up a backup's bucket for those who restore from it.</summary>
public static class ArchiveReading
{
    /// <summary>Returns options whose bucket is read ahead, and waited for.</summary>
    /// <param name="options">Where the backup is.</param>
    /// <param name="patience">How long a request waits for a store that is unavailable.</param>
    /// <param name="pause">Blocks for a time after a failure. Several threads call it.</param>
    public static ArchiveOptions ForReading(this ArchiveOptions options, TimeSpan patience, Action<IOException, TimeSpan> pause) =>
        options with
        {
            OpenBucket = url => new PrefetchingObjectStore(
                new PatientObjectStore(options.OpenBucket(url), patience, pause),
                bytesMax: Math.Min(64 * MemoryBudget.MiB, MemoryBudget.OfThisProcess.LimitBytes / 32)),
        };
}
