using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.State;

namespace Netcd.Server.Snapshots;

/// <summary>
/// Takes a snapshot after a number of entries or bytes. The driver thread freezes the state, and one background task writes it.
/// </summary>
internal sealed class Snapshotter(
    DataDirectory directory,
    AppliedState state,
    RaftNode node,
    RaftLogRetention log,
    DriverInbox inbox,
    MemberOptions options,
    ILogger logger)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);

    private readonly Checkpointer _checkpointer = new(directory, state, logger);
    private EntryId _lastSnapshot;
    private long _lastBytes; // File size of the last snapshot; 0 if unknown.
    private long _lastV3Bytes; // Size of its v3 keys; 0 if unknown.
    private ulong _lastDueIndex;
    private long _appliedBytes;
    private int _skipped; // Snapshots that were due but skipped since the last one.
    private Task _saving = Task.CompletedTask;
    private volatile SavedFiles? _unmarked; // Set by the writing thread.
    private long? _unsavedSince; // When a barrier was first found without its snapshot, and nothing being written.
    private bool _isRetryDue;

    /// <summary>An entry that no etcd may replay. A snapshot is taken as soon as it is applied. 0 for none.</summary>
    public ulong RequiredIndex { get; init; }

    /// <summary>Forces snapshots too, and ends the log in memory there.</summary>
    public ReplayBarrier Barrier { get; } = new(state);

    /// <summary>Whether a snapshot is saved, and waits for <see cref="Mark"/>.</summary>
    public bool HasUnmarked => _unmarked is not null;

    /// <summary>Restarts the counters at the snapshot that this member started from or installed.</summary>
    public void StartFrom(EntryId snapshot)
    {
        RestartCounters(snapshot);
        Barrier.OnSaved(snapshot.Index, state.Cluster.View.ParsedVersion);
    }

    /// <summary>Counts the bytes of an applied entry.</summary>
    public void RecordApplied(Entry applied) => _appliedBytes += applied.Data.Length;

    /// <summary>
    /// Whether enough was applied since the last snapshot and none is being written. The byte threshold is at least the size of the
    /// last snapshot, so a large store is written less often.
    /// </summary>
    public bool IsDue => _saving.IsCompleted && !HasUnmarked
        && (node.AppliedIndex - _lastDueIndex > options.SnapshotCount || _appliedBytes > Math.Max(options.LogBytesMax, _lastBytes)
            || IsRequired);

    /// <summary>The file size of the last snapshot; 0 if unknown.</summary>
    public long LastBytes => _lastBytes;

    /// <summary>Whether a snapshot is being written. Any thread.</summary>
    public bool IsSaving => !_saving.IsCompleted;

    /// <summary>
    /// Skips one due snapshot per 128 MB of v3 keys and only compacts the in-memory log. A snapshot writes all keys, so the cost of a
    /// put would otherwise grow with the store. Returns false if this snapshot must be taken.
    /// </summary>
    public bool TrySkip()
    {
        var storeBytes = Math.Min(_lastV3Bytes, state.V3Store.ReadSize().Bytes) - Mvcc.MvccSize.EmptyBytes;
        if (IsRequired || _skipped >= Math.Min(storeBytes, options.Memory.ReplayBytesMax) / options.LogBytesMax)
        {
            return false;
        }

        (_lastDueIndex, _appliedBytes, _skipped) = (node.AppliedIndex, 0, _skipped + 1);
        log.LimitCount(node.AppliedIndex);
        return true;
    }

    /// <summary>
    /// Writes the snapshot marker to the WAL, freezes the store and saves it in the background. If the WAL write throws, nothing else
    /// has changed.
    /// </summary>
    public void Take()
    {
        var id = Applied;
        MemberLog.SnapshotStarts(logger, id.Index, _lastSnapshot.Index);
        var metadata = new SnapshotMetadata
        {
            Id = id,
            Voters = [.. node.Configuration.Voters],
            Learners = [.. node.Configuration.Learners],
        };
        var cluster = state.Cluster.View.ToBackend(id.Term);
        if (MarksLast(cluster))
        {
            directory.Wal.SyncCommitIndex(); // After a power failure, db must not be ahead of the commit index.
        }
        else
        {
            directory.MarkSnapshot(id, cluster.Features.StoresRaftState ? metadata : null);
        }

        var frozen = state.Freeze();
        _checkpointer.Reset();
        RestartCounters(id);
        (_isRetryDue, _unsavedSince) = (false, null);
        _lastV3Bytes = state.V3Store.ReadSize().Bytes;
        _saving = options.Threads.Run(() => Save(metadata, cluster, frozen));
    }

    /// <summary>Writes the marker of a saved snapshot, unless a leader's has replaced it. If that throws, nothing has changed.</summary>
    public void Mark()
    {
        if (_unmarked is { } saved && saved.Metadata.Id == _lastSnapshot)
        {
            directory.MarkSnapshot(saved.Metadata.Id, saved.Metadata);
            MemberLog.SnapshotSaved(logger, saved.Metadata.Id.Index);
            Release(saved);
        }

        _unmarked = null;
    }

    /// <summary>Deletes old files in the background. Call it after <see cref="Mark"/>.</summary>
    public void Purge() => _saving = RunAfterAsync(_saving, () => TryWrite(_lastSnapshot, directory.Purge));

    /// <inheritdoc cref="Checkpointer.OnV3Entry"/>
    public void OnV3Entry(ulong index) => _checkpointer.OnV3Entry(index);

    /// <summary>Makes a barrier's snapshot due again some time after it has failed. Call it at each tick.</summary>
    public void RetryBarrier(TimeProvider time)
    {
        _unsavedSince = Barrier.IsSaved || IsSaving ? null : _unsavedSince ?? time.GetTimestamp();
        _isRetryDue = _unsavedSince is { } since && time.GetElapsedTime(since) >= RetryInterval;
    }

    /// <summary>Starts a checkpoint if one is due and nothing else is being written. Call it at each tick.</summary>
    public void CheckpointIfDue(TimeProvider time)
    {
        if (directory.KeepsV3Data && _checkpointer.IsDue(time) && _saving.IsCompleted)
        {
            _saving = RunAfterAsync(_saving, _checkpointer.Prepare(Applied, isFinal: false));
        }
    }

    /// <summary>Starts the checkpoint of a clean stop. <see cref="Saving"/> completes when it is written.</summary>
    public void CheckpointAtStop()
    {
        if (directory.KeepsV3Data)
        {
            _saving = RunAfterAsync(_saving, _checkpointer.Prepare(Applied, isFinal: true));
        }
    }

    /// <summary>Compacts the in-memory log to its byte limit.</summary>
    public void LimitLog() => log.LimitBytes();

    /// <summary>Completes when no snapshot is being written.</summary>
    public Task Saving => _saving;

    private bool IsRequired => (_lastSnapshot.Index < RequiredIndex && RequiredIndex <= node.AppliedIndex)
        || _lastSnapshot.Index < Barrier.Index || _isRetryDue;

    private EntryId Applied => new(node.TermAt(node.AppliedIndex), node.AppliedIndex);

    private async Task RunAfterAsync(Task previous, Action job)
    {
        await previous;
        await options.Threads.Run(job);
    }

    /// <summary>etcd 3.7 starts from the last marker in the WAL, and panics if <c>db</c> is behind it.</summary>
    private static bool MarksLast(BackendMembership cluster) => cluster.Features.HasStorageVersion;

    private void RestartCounters(EntryId snapshot) =>
        (_lastSnapshot, _lastDueIndex, _appliedBytes, _skipped) = (snapshot, snapshot.Index, 0, 0);

    private void Save(SnapshotMetadata metadata, BackendMembership cluster, FrozenState frozen) => TryWrite(metadata.Id, () =>
    {
        var bytes = directory.SaveSnapshot(metadata, cluster, frozen.Buckets, frozen.WriteTo);
        var saved = new SavedFiles(metadata, Version.TryParse(cluster.Version, out var version) ? version : null, bytes);
        if (MarksLast(cluster))
        {
            _unmarked = saved;
            inbox.Post(static () => { }); // Wakes the driver.
            return;
        }

        MemberLog.SnapshotSaved(logger, metadata.Id.Index);
        inbox.Post(() => Release(saved));
        directory.Purge();
    });

    private void TryWrite(EntryId snapshot, Action write)
    {
        try
        {
            write();
        }
        catch (IOException failure)
        {
            // Nothing is lost: the WAL still has all entries, and the next snapshot will cover them.
            MemberLog.SnapshotFailed(logger, snapshot.Index, failure.Message);
        }
    }

    private void Release(SavedFiles saved)
    {
        var index = saved.Metadata.Id.Index;
        _lastBytes = saved.Bytes;
        directory.ReleaseWal(index);
        log.LimitCount(index);
        log.DiscardThrough(Math.Min(index, Barrier.Index));
        Barrier.OnSaved(index, saved.Version);
    }

    private sealed record SavedFiles(SnapshotMetadata Metadata, Version? Version, long Bytes);
}
