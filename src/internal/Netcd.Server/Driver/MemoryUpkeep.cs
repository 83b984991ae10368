using Netcd.Mvcc;
using Netcd.Server.Memory;
using Netcd.Server.Options;
using Netcd.Server.Snapshots;

namespace Netcd.Server.Driver;

/// <summary>Frees the log entries and the heap that the stores do not need. Driver thread only.</summary>
internal sealed class MemoryUpkeep(MvccStore store, RaftLogRetention log, Snapshotter snapshots, MemberOptions options)
{
    private readonly HeapTrimmer? _heap = options.TrimsHeap ? new(new ProcessHeap(), pauseMax: options.ElectionTimeout / 2) : null;

    public void Tick()
    {
        log.DiscardReplicated(Math.Max(snapshots.LastBytes, store.BlockBytes));
        _heap?.Tick(store.BlockBytes, store.ReleasedBytes, isBusy: snapshots.IsSaving || store.IsCompacting);
    }
}
