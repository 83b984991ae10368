using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Disk.Backend.Schema;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Compatibility.Snapshotting;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Server.State;
using Netcd.Server.Storage;

namespace Netcd.Server.Snapshots;

/// <summary>
/// Takes a snapshot after a number of entries or bytes. The driver thread freezes the state, and one background task writes it.
/// </summary>
internal sealed class Snapshotter(
    DataDirectory directory,
    AppliedState state,
    RaftNode node,
    RaftLogRetention log,
    BackendCommitter? backend,
    WalQueue wal,
    DriverInbox inbox,
    MemberOptions options,
    TimeProvider time,
    ILogger logger)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);

    private readonly BackgroundJob _job = new("saving a snapshot", JobFailure.IsLogged, time, logger);
    private EntryId _lastSnapshot;
    private long _appliedBytes;
    private long? _unsavedSince; // When a barrier was first found without its snapshot, and nothing being written.
    private bool _isRetryDue;

    /// <summary>An entry that no etcd may replay, or one past damage. A snapshot is taken as soon as it is applied. 0 for none.</summary>
    public ulong RequiredIndex { get; set; }

    /// <summary>The index of the snapshot from which the member would start now.</summary>
    public ulong SavedIndex { get; private set; }

    /// <summary>Forces snapshots too, and ends the log in memory there.</summary>
    public ReplayBarrier Barrier { get; } = new(state);

    /// <summary>The file size of the last snapshot; 0 if unknown.</summary>
    public long LastBytes { get; private set; }

    /// <summary>Completes when no snapshot is being written.</summary>
    public Task Saving => _job.Completion;

    /// <summary>Restarts the counters at the snapshot that this member started from or installed.</summary>
    public void StartFrom(EntryId snapshot)
    {
        RestartCounters(snapshot);
        SavedIndex = snapshot.Index;
        Barrier.OnSaved(snapshot.Index, state.Cluster.View.ParsedVersion);
    }

    /// <summary>Counts the bytes of an applied entry.</summary>
    public void RecordApplied(Entry applied) => _appliedBytes += applied.Data.Length;

    /// <summary>Starts a snapshot if one is due and none is being written.</summary>
    public void TakeIfDue(bool isTick)
    {
        if (isTick)
        {
            ScheduleRetry();
        }

        if (IsDue && _job.CanStart())
        {
            Take();
        }
    }

    /// <summary>
    /// The byte threshold grows with the size of the last snapshot, so a large store is written less often, but only as far as a start
    /// can hold the log.
    /// </summary>
    private bool IsDue => node.AppliedIndex - _lastSnapshot.Index > options.SnapshotCount || IsRequired
        || _appliedBytes > Math.Max(options.LogBytesMax, Math.Min(LastBytes, options.Memory.ReplayBytesMax));

    private bool IsRequired => (_lastSnapshot.Index < RequiredIndex && RequiredIndex <= node.AppliedIndex)
        || _lastSnapshot.Index < Barrier.Index || _isRetryDue;

    /// <summary>etcd 3.7 starts from the last marker in the WAL, and panics if <c>db</c> is behind it.</summary>
    private static bool MarksLast(BackendMembership cluster) => cluster.Features.HasStorageVersion;

    /// <summary>Makes a barrier's snapshot due again some time after it has failed.</summary>
    private void ScheduleRetry()
    {
        _unsavedSince = Barrier.IsSaved || !Saving.IsCompleted ? null : _unsavedSince ?? time.GetTimestamp();
        _isRetryDue = _unsavedSince is { } since && time.GetElapsedTime(since) >= RetryInterval;
    }

    private void RestartCounters(EntryId snapshot) => (_lastSnapshot, _appliedBytes) = (snapshot, 0);

    private void Take()
    {
        var id = node.LastApplied;
        MemberLog.SnapshotStarts(logger, id.Index, _lastSnapshot.Index);
        var metadata = new SnapshotMetadata
        {
            Id = id,
            Voters = [.. node.Configuration.Voters],
            Learners = [.. node.Configuration.Learners],
        };
        RestartCounters(id);
        _isRetryDue = false;
        _unsavedSince = null;
        var frozen = state.Freeze();
        _job.Start(() => SaveAsync(metadata, state.Cluster.ToBackend(id.Term), frozen));
    }

    /// <summary>Begins on the driver. The order of these steps is what keeps the directory usable after a power cut.</summary>
    private async Task SaveAsync(SnapshotMetadata metadata, BackendMembership cluster, FrozenState frozen)
    {
        var id = metadata.Id;
        var runs = node.ListRuns(after: Barrier.Index);
        var commit = backend?.CommitAsync(id, frozen);
        if (!await (MarksLast(cluster) ? wal.WhenSyncedAsync() : MarkAsync(metadata, cluster))) // No snapshot may be ahead of the WAL.
        {
            return;
        }

        if (commit is not null && !await commit) // Nor of db.
        {
            MemberLog.SnapshotFailed(logger, id.Index, $"{directory.BackendPath} could not be updated.");
            return;
        }

        var bytes = 0L;
        if (!await TryWriteAsync(id, WriteFiles) || (MarksLast(cluster) && !await MarkAsync(metadata, cluster)))
        {
            return;
        }

        MemberLog.SnapshotSaved(logger, id.Index);
        inbox.Post(() => OnSaved(id.Index, Version.TryParse(cluster.Version, out var version) ? version : null, bytes));
        await TryWriteAsync(id, () =>
        {
            directory.ReleaseWal(id.Index);
            directory.Purge();
        });

        void WriteFiles()
        {
            bytes = directory.SaveSnapshot(metadata, cluster, frozen.WriteTo);
            directory.Runs.TrySave(runs);
        }
    }

    private Task<bool> MarkAsync(SnapshotMetadata metadata, BackendMembership cluster) =>
        wal.RunAsync(() => directory.MarkSnapshot(metadata.Id, cluster.Features.StoresRaftState ? metadata : null));

    private async Task<bool> TryWriteAsync(EntryId snapshot, Action write)
    {
        try
        {
            await options.Threads.Run(write);
            return true;
        }
        catch (IOException failure)
        {
            // Nothing is lost: the WAL still has all entries, and the next snapshot will cover them.
            MemberLog.SnapshotFailed(logger, snapshot.Index, failure.Message);
            return false;
        }
    }

    private void OnSaved(ulong index, Version? version, long bytes)
    {
        LastBytes = bytes;
        SavedIndex = Math.Max(SavedIndex, index);
        log.LimitCount(index);
        log.DiscardThrough(Math.Min(index, Barrier.Index));
        Barrier.OnSaved(index, version);
    }
}
