using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Disk.Backend.InPlace;
using Netcd.Server.Logging;
using Netcd.Server.Memory;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Storage;

/// <summary>Reads <c>db</c> in order into the page cache, once lists wait for many single values (decision 77). Driver only.</summary>
internal sealed class CacheWarmer(DataDirectory directory, BackgroundPacer pacer, IMemberThreads threads, TimeProvider time, ILogger logger)
{
    /// <summary>A list that misses once for each so many bytes of the file has spent a few percent of what reading it takes.</summary>
    private const long BytesPerMiss = 4 * MemoryBudget.MiB;
    private const long MissesMin = 64;

    /// <summary>The kernel may evict what was just read, although it reports free memory.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(1);

    private readonly BackgroundJob _job = new("reading db in order", JobFailure.StopsMember, time, logger) { RetryDelay = Pause };

    /// <summary>Whether the file is being read. Any thread.</summary>
    public bool IsReading => _job.IsRunning;

    public void Tick(BackendStore file)
    {
        if (!_job.CanStart() || file.ListMisses < Math.Max(file.UsedBytes / BytesPerMiss, MissesMin))
        {
            return;
        }

        _job.Start(() => threads.Run(() =>
        {
            Warm(file);
            file.ForgetListMisses();
            _job.RetryLater();
        }));
    }

    private void Warm(BackendStore file)
    {
        var room = directory.MeasurePageCache();
        var neededMiB = MemoryBudget.ToMiB(file.UsedBytes);
        if (room >= file.UsedBytes)
        {
            MemberLog.WarmsCache(logger, neededMiB);
            pacer.Run(file.ReadInOrder());
        }
        else if (room is not null)
        {
            MemberLog.CacheTooSmall(logger, neededMiB, room.Value / MemoryBudget.MiB);
        }
    }
}
