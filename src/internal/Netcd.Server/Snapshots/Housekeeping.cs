using Netcd.Raft;
using Netcd.Server.State;
using Netcd.Server.Storage;

namespace Netcd.Server.Snapshots;

/// <summary>Starts the snapshots and the commits to <c>db</c> that are due, and bounds the log in memory. Driver only.</summary>
internal sealed class Housekeeping(
    RaftNode node, AppliedState state, Snapshotter snapshots, BackendCommitter? backend, IndexSaver index, CacheWarmer warmer,
    RaftLogRetention log)
{
    /// <summary>Whether so much is unsaved, or waits for a repaired <c>db</c>, that a follower should take no more entries.</summary>
    public bool IsBackendFarBehind => node.WaitsForRepair ? log.IsFull : backend is { IsFarBehind: true };

    /// <inheritdoc cref="BackendCommitter.Failure"/>
    public IOException? BackendFailure => backend?.Failure;

    /// <summary>Whether a snapshot or <c>db</c> is being written. Any thread.</summary>
    public bool IsSaving => !snapshots.Saving.IsCompleted || backend?.Running.IsCompleted == false;

    /// <summary>Whether the saved index or the page cache is being filled. A stop waits for neither. Any thread.</summary>
    public bool IsCaching => index.IsSaving || warmer.IsReading;

    /// <summary>Completes when nothing is being written.</summary>
    public Task Saving => backend is null ? snapshots.Saving : Task.WhenAll(snapshots.Saving, backend.Running);

    /// <summary>Call it after each iteration.</summary>
    public void Run(bool isTick)
    {
        if (node.IsRestoring)
        {
            return; // A leader's snapshot is replacing the files.
        }

        snapshots.TakeIfDue(isTick);
        if (backend?.IsDue(isTick) == true)
        {
            _ = backend.CommitAsync(node.LastApplied, state.Freeze());
        }

        if (isTick && backend is not null)
        {
            index.Tick(backend.File);
            warmer.Tick(backend.File);
        }

        log.LimitBytes();
        if (isTick)
        {
            log.DiscardReplicated(Math.Max(snapshots.LastBytes, state.V3Store.ReadSize().Bytes));
        }
    }

    /// <summary>Starts the commit of a clean stop. <see cref="Saving"/> completes when it is written.</summary>
    public void CommitAtStop() => backend?.CommitAtStop(node.LastApplied);
}
