using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Compatibility.Snapshotting;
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
    BackendCommitter? backend,
    DriverInbox inbox,
    MemberOptions options,
    ILogger logger)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);

    private EntryId _lastSnapshot;
    private long _lastBytes; // File size of the last snapshot; 0 if unknown.
    private long _appliedBytes;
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
    /// Whether enough was applied since the last snapshot and none is being written. The byte threshold grows with the size of the
    /// last snapshot, so a large store is written less often, but only as far as a start can hold the log.
    /// </summary>
    public bool IsDue => _saving.IsCompleted && !HasUnmarked
        && (node.AppliedIndex - _lastSnapshot.Index > options.SnapshotCount || IsRequired
            || _appliedBytes > Math.Max(options.LogBytesMax, Math.Min(_lastBytes, options.Memory.ReplayBytesMax)));

    /// <inheritdoc cref="BackendCommitter.IsFarBehind"/>
    public bool IsBackendFarBehind => backend is { IsFarBehind: true };

    /// <summary>Whether a snapshot or <c>db</c> is being written. Any thread.</summary>
    public bool IsSaving => !_saving.IsCompleted || backend?.Running.IsCompleted == false;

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
        var cluster = state.Cluster.ToBackend(id.Term);
        if (!MarksLast(cluster))
        {
            directory.MarkSnapshot(id, cluster.Features.StoresRaftState ? metadata : null);
        }

        var frozen = state.Freeze();
        RestartCounters(id);
        (_isRetryDue, _unsavedSince) = (false, null);
        _saving = SaveAsync(backend?.CommitAsync(id, frozen), metadata, cluster, frozen);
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

    /// <summary>Makes a barrier's snapshot due again some time after it has failed. Call it at each tick.</summary>
    public void RetryBarrier(TimeProvider time)
    {
        _unsavedSince = Barrier.IsSaved || !_saving.IsCompleted ? null : _unsavedSince ?? time.GetTimestamp();
        _isRetryDue = _unsavedSince is { } since && time.GetElapsedTime(since) >= RetryInterval;
    }

    /// <summary>Goes on from a leader's snapshot.</summary>
    public void OnInstalled(EntryId snapshot)
    {
        StartFrom(snapshot);
        backend?.OnSnapshotInstalled();
    }

    /// <inheritdoc cref="BackendCommitter.OnV3Entry"/>
    public void OnV3Entry(ulong index) => backend?.OnV3Entry(index);

    /// <summary>Starts a commit to <c>db</c> if one is due. Call it after each iteration.</summary>
    public void CommitIfDue(bool isTick)
    {
        if (backend?.IsDue(isTick) == true)
        {
            _ = backend.CommitAsync(Applied, state.Freeze());
        }
    }

    /// <summary>Starts the commit of a clean stop. <see cref="Saving"/> completes when it is written.</summary>
    public void CommitAtStop() => backend?.CommitAtStop(Applied);

    /// <summary>Compacts the in-memory log to its byte limit and, at a tick, discards what no follower needs.</summary>
    public void LimitLog(bool isTick)
    {
        log.LimitBytes();
        if (isTick)
        {
            log.DiscardReplicated(Math.Max(_lastBytes, state.V3Store.ReadSize().Bytes));
        }
    }

    /// <summary>Completes when nothing is being written.</summary>
    public Task Saving => backend is null ? _saving : Task.WhenAll(_saving, backend.Running);

    private bool IsRequired => (_lastSnapshot.Index < RequiredIndex && RequiredIndex <= node.AppliedIndex)
        || _lastSnapshot.Index < Barrier.Index || _isRetryDue;

    private EntryId Applied => new(node.TermAt(node.AppliedIndex), node.AppliedIndex);

    private async Task RunAfterAsync(Task previous, Action job)
    {
        await previous;
        await options.Threads.Run(job);
    }

    private async Task SaveAsync(Task<bool>? commit, SnapshotMetadata metadata, BackendMembership cluster, FrozenState frozen)
    {
        if (commit is null || await commit) // No snapshot may be ahead of db.
        {
            await options.Threads.Run(() => Save(metadata, cluster, frozen));
        }
        else
        {
            MemberLog.SnapshotFailed(logger, metadata.Id.Index, $"{directory.BackendPath} could not be updated.");
        }
    }

    /// <summary>etcd 3.7 starts from the last marker in the WAL, and panics if <c>db</c> is behind it.</summary>
    private static bool MarksLast(BackendMembership cluster) => cluster.Features.HasStorageVersion;

    private void RestartCounters(EntryId snapshot) => (_lastSnapshot, _appliedBytes) = (snapshot, 0);

    private void Save(SnapshotMetadata metadata, BackendMembership cluster, FrozenState frozen) => TryWrite(metadata.Id, () =>
    {
        var bytes = directory.SaveSnapshot(metadata, cluster, frozen.WriteTo);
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
