using Netcd.Disk.Objects;
using Netcd.Disk.Objects.Reading;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Memory;
using Netcd.Server.Options;

namespace Netcd.Server.Backup;

/// <summary>Sets up a backup for those who restore from it.</summary>
public static class ArchiveReading
{
    /// <summary>Returns options with which objects are read ahead, and requests to a bucket are retried.</summary>
    /// <param name="options">Where the backup is.</param>
    /// <param name="retryTimeout">How long a request waits for an object store that is unavailable.</param>
    /// <param name="pause">Blocks for a time after a failure. Several threads call it.</param>
    public static ArchiveOptions ForReading(this ArchiveOptions options, TimeSpan retryTimeout, Action<IOException, TimeSpan> pause) =>
        options with
        {
            OpenBucket = url => new RetryingObjectStore(options.OpenBucket(url), retryTimeout, pause),
            ReadAheadBytes = Math.Min(64 * MemoryBudget.MiB, MemoryBudget.OfThisProcess.LimitBytes / 32),
        };

    /// <summary>Returns options that also read deleted objects. Object Lock refuses no deletion: it keeps a hidden version.</summary>
    public static ArchiveOptions WithDeleted(this ArchiveOptions options) =>
        options with { OpenBucket = url => options.OpenBucket(url with { IncludesDeleted = true }) };

    /// <summary>Whether <see cref="WithDeleted"/> would find more objects. Null if the bucket's versions cannot be listed.</summary>
    /// <remarks>It looks at the bases only: the segments may be millions.</remarks>
    public static bool? KeepsDeletedBases(this ArchiveOptions options)
    {
        if (!ObjectStores.IsBucket(options.Url))
        {
            return false;
        }

        try
        {
            using var current = ArchiveStore.Open(options);
            using var versions = ArchiveStore.Open(options.WithDeleted());
            return Array.Exists(
                [ArchiveStore.BaseFolder, ArchiveStore.PartFolder],
                folder => versions.Objects.List(folder, after: "").Except(current.Objects.List(folder, after: "")).Any());
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>Whether a failure may come from deleted objects that the bucket still keeps.</summary>
    public static bool MayBeCuredByDeleted(this ArchiveOptions options, Exception failure) =>
        failure is ArchiveException { HasOtherKey: false } && options.KeepsDeletedBases() == true;
}
