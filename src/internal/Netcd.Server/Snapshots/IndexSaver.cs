using Microsoft.Extensions.Logging;
using Netcd.Disk.Backend.Indexing;
using Netcd.Disk.Backend.InPlace;
using Netcd.Mvcc;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Server.Scheduling;
using Netcd.Server.Storage;

namespace Netcd.Server.Snapshots;

/// <summary>Keeps the saved index close behind <c>db</c>, in paced steps (decision 77). Driver thread only.</summary>
internal sealed class IndexSaver(
    SavedIndex index, MvccStore store, BackgroundPacer pacer, MemberOptions options, TimeProvider time, ILogger logger)
{
    /// <summary>What the commits between two steps usually add. More follows in the next steps.</summary>
    private const long UsualStepBytesMax = 256 << 10;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);

    private readonly BackgroundJob _job = new("saving the index", JobFailure.StopsMember, time, logger) { RetryDelay = RetryInterval };
    private BackendStore? _file;
    private long _savedBytes; // The file's WrittenBytes as of the last step.
    private long _stepStartedAt;
    private bool _hasMore; // The job sets this and the next, and the driver reads them only after it.
    private bool _hasFailed;

    /// <summary>Whether a step runs. Any thread.</summary>
    public bool IsSaving => _job.IsRunning;

    public void Tick(BackendStore file)
    {
        if (!_job.CanStart())
        {
            return;
        }

        if (file != _file)
        {
            _file = file;
            _savedBytes = file.WrittenBytes - file.UsedBytes; // Nothing is known to be saved.
        }

        if (file.Bytes <= options.Memory.ValueCacheBytes / 2) // A start reads a file whole if its values fit in memory.
        {
            _file = null;
            if (index.Exists)
            {
                Start(Delete);
            }
        }
        else if (file.HasSums && (_hasMore || file.WrittenBytes - _savedBytes > options.Memory.UnindexedBytesMax))
        {
            _savedBytes = file.WrittenBytes;
            var stepBytes = _hasMore ? pacer.BeginStep(_stepStartedAt) : pacer.BeginStep(behindSince: null, UsualStepBytesMax);
            _stepStartedAt = time.GetTimestamp();
            Start(index.PrepareStep(file, store.FreezeHeaders(), stepBytes));
        }
    }

    private bool Delete()
    {
        index.Delete();
        return false;
    }

    private void Start(Func<bool> step) => _job.Start(() => options.Threads.Run(() =>
    {
        try
        {
            _hasMore = step();
            _hasFailed = false;
        }
        catch (IOException failure)
        {
            if (!_hasFailed)
            {
                MemberLog.IndexNotSaved(logger, index.Path, failure.Message);
            }

            _hasMore = true;
            _hasFailed = true;
            _job.RetryLater();
        }
    }));
}
