using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Driver;
using Netcd.Server.Membership;
using Netcd.Server.State;

namespace Netcd.Server.Snapshots;

/// <summary>Takes a snapshot every so many entries or bytes: frozen on the driver thread, written by one task beside it.</summary>
internal sealed class SnapshotTaker(
    DataDirectory directory,
    AppliedState state,
    RaftNode node,
    LogInMemory log,
    DriverInbox inbox,
    MemberOptions options,
    ILogger logger)
{
    private readonly Checkpointer _checkpointer = new(directory, state, logger);
    private EntryId _last;
    private long _lastBytes; // Of its file; 0 while that is not known.
    private long _lastRevisionBytes; // Of the v3 keys in it; 0 as well.
    private ulong _lastDueIndex;
    private long _bytesSince;
    private int _leftOut; // Snapshots that were due since the last one.
    private Task _saving = Task.CompletedTask;

    /// <summary>Tells where the snapshot stands that this member started from, or went over to.</summary>
    public void StartFrom(EntryId snapshot) => (_last, _lastDueIndex, _bytesSince, _leftOut) = (snapshot, snapshot.Index, 0, 0);

    /// <summary>Takes in that an entry is applied.</summary>
    public void Count(Entry applied) => _bytesSince += applied.Data.Length;

    /// <summary>
    /// Whether enough was applied since the last snapshot and none is being written. A large store is not written more often
    /// than the log has grown by as much.
    /// </summary>
    public bool IsDue => _saving.IsCompleted
        && (node.AppliedIndex - _lastDueIndex > options.SnapshotCount || _bytesSince > Math.Max(options.LogBytesMax, _lastBytes));

    /// <summary>Whether one is being written. Any thread.</summary>
    public bool IsSaving => !_saving.IsCompleted;

    /// <summary>
    /// Leaves out one snapshot that is due for each 128 MB of v3 keys, and only shortens the log in memory. A snapshot writes all of
    /// them, so the cost of a put would else grow with the store. False if this one has to be taken.
    /// </summary>
    public bool TryLeaveOut()
    {
        var storeBytes = Math.Min(_lastRevisionBytes, state.Revisions.ReadSize().Bytes) - Mvcc.StoreSize.EmptyBytes;
        if (_leftOut >= Math.Min(storeBytes, options.Memory.ReplayBytesMax) / options.LogBytesMax)
        {
            return false;
        }

        (_lastDueIndex, _bytesSince, _leftOut) = (node.AppliedIndex, 0, _leftOut + 1);
        log.LimitCount(node.AppliedIndex);
        return true;
    }

    /// <summary>
    /// Marks the place in the log, freezes the store and has it written. Throws what the log throws, before anything
    /// else happened.
    /// </summary>
    public void Take()
    {
        var id = new EntryId(node.TermAt(node.AppliedIndex), node.AppliedIndex);
        Log.SnapshotStarts(logger, id.Index, _last.Index);
        var metadata = new SnapshotMetadata
        {
            Id = id,
            Voters = [.. node.Configuration.Voters],
            Learners = [.. node.Configuration.Learners],
        };
        directory.MarkSnapshot(id);
        var frozen = state.Freeze();
        _checkpointer.Reset();
        StartFrom(id);
        _lastRevisionBytes = state.Revisions.ReadSize().Bytes;
        var cluster = ClusterViewReader.Read(state.Keys).ToBackend();
        _saving = options.Threads.Run(() => Save(metadata, cluster, frozen));
    }

    /// <inheritdoc cref="Checkpointer.OnV3Entry"/>
    public void OnV3Entry(ulong index) => _checkpointer.OnV3Entry(index);

    /// <summary>Starts a checkpoint if one is due and nothing else is being written. Call it at each tick.</summary>
    public void CheckpointIfDue(TimeProvider time)
    {
        if (directory.KeepsV3Data && _checkpointer.IsDue(time) && _saving.IsCompleted)
        {
            _saving = RunAfterAsync(_saving, _checkpointer.Prepare(node.AppliedIndex, isFinal: false));
        }
    }

    /// <summary>Starts the checkpoint of a clean stop. <see cref="Saving"/> completes when it is written.</summary>
    public void CheckpointAtStop()
    {
        if (directory.KeepsV3Data)
        {
            _saving = RunAfterAsync(_saving, _checkpointer.Prepare(node.AppliedIndex, isFinal: true));
        }
    }

    /// <summary>Keeps the log in memory within its bytes.</summary>
    public void LimitLog() => log.LimitBytes();

    /// <summary>Ends when no snapshot is being written.</summary>
    public Task Saving => _saving;

    private async Task RunAfterAsync(Task previous, Action job)
    {
        await previous;
        await options.Threads.Run(job);
    }

    private void Save(SnapshotMetadata metadata, BackendCluster cluster, FrozenState frozen)
    {
        try
        {
            var bytes = directory.SaveSnapshot(metadata, cluster, frozen.Buckets, frozen.WriteTo);
            Log.SnapshotSaved(logger, metadata.Id.Index);
            inbox.Post(() => Release(metadata.Id.Index, bytes));
            directory.Purge();
        }
        catch (IOException failure)
        {
            // The log still holds everything, so nothing is lost; the next snapshot will cover this one's entries.
            Log.SnapshotFailed(logger, metadata.Id.Index, failure.Message);
        }
    }

    private void Release(ulong index, long bytes)
    {
        _lastBytes = bytes;
        directory.ReleaseWal(index);
        log.LimitCount(index);
    }
}
