using Netcd.Disk;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Storage;

/// <summary>Syncs the WAL. A sync covers only what was written before it began.</summary>
internal sealed class WalSyncJob(WalQueue queue, Wal wal) : IJob
{
    private long _lastWrite;
    private Exception? _failure;

    public bool IsDue => queue.IsSyncDue;

    public void Run()
    {
        _lastWrite = queue.BeginSync();
        queue.Pacer?.OnSyncStarted();
        try
        {
            wal.Sync();
        }
#pragma warning disable CA1031 // Top-level handler of the job: the driver rethrows it.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            _failure = failure;
        }
    }

    public void Complete()
    {
        queue.Pacer?.OnSyncEnded();
        if (_failure is null)
        {
            wal.ConfirmSynced(_lastWrite);
        }

        queue.EndSync(_failure);
    }
}
