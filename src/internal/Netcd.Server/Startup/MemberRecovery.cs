using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Mvcc.Persistence;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Server.Cluster;
using Netcd.Server.Lifecycle;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Server.State;
using Netcd.Store.V2.Persistence;

namespace Netcd.Server.Startup;

/// <summary>Reads a member from its data directory, without changing it: the stores, and the Raft state from the WAL.</summary>
internal static class MemberRecovery
{
    public static (WalMetadata Identity, PersistedRaftState State, AppliedState Applied) Recover(
        DataDirectory directory, MemberOptions options, ILogger logger)
    {
        var memory = options.Memory;
        var recovery = directory.Startup.Read(ClusterVersionEntry.SetsVersion3);
        var snapshot = recovery.Snapshot;
        var keepsValues = directory.MeasureBackend() <= memory.ValueCacheBytes;

        // Only a scrub checks what a start from the index has skipped.
        var applied = Load(directory, recovery, keepsValues, usesIndex: !keepsValues && options.ScrubInterval is not null);
        if (directory.SavedIndex.LoadedRecords > 0)
        {
            MemberLog.LoadedIndex(logger, directory.SavedIndex.LoadedRecords, directory.SavedIndex.Path);
        }

        if (applied.V3Store.CurrentRevision > 1)
        {
            applied.Attach(directory.Backend, memory, logger);
        }

        ClusterState.CountRecoveryReads(applied.V2Store);
        var state = new PersistedRaftState
        {
            Snapshot = snapshot?.Id ?? EntryId.Zero,
            Configuration = new Configuration
            {
                Voters = [.. snapshot?.Voters ?? []],
                Learners = [.. snapshot?.Learners ?? []],
            },
            HardState = RaiseCommit(recovery, applied.ConsistentIndex),
            Entries = recovery.Entries,
            Runs = directory.Runs.Read(),
        };
        return (recovery.Metadata, state, applied);
    }

    private static AppliedState Load(DataDirectory directory, RecoveredState recovery, bool keepsValues, bool usesIndex)
    {
        try
        {
            return (usesIndex ? TryLoadIndexed(directory, recovery) : null) ?? AppliedState.Load(
                SnapshotData.Open(recovery),
                (buckets, visit, _) => directory.Startup.ReadV3Data(buckets, visit, visitHeader: null),
                keepsValues);
        }
        catch (V2StoreFormatException malformed)
        {
            throw new MemberStartException(
                $"the snapshot at index {recovery.Snapshot?.Id.Index} in the data directory is intact, but it is not "
                + $"a v2 store: {malformed.Message}. Run \"netcdctl recover\".");
        }
        catch (MvccFormatException malformed)
        {
            throw new MemberStartException(
                $"the v3 keys in {directory.BackendPath} cannot be read: {malformed.Message} Run \"netcdctl recover\".");
        }
    }

    /// <summary>Returns null if the index may be to blame for a failure. Only <c>db</c> itself may refuse a start.</summary>
    private static AppliedState? TryLoadIndexed(DataDirectory directory, RecoveredState recovery)
    {
        try
        {
            return AppliedState.Load(SnapshotData.Open(recovery), directory.Startup.ReadV3Data, keepsValues: false);
        }
        catch (Exception failure) when (failure is DataDirectoryException or MvccFormatException)
        {
            // Not in the filter, which runs before the count is set.
            if (directory.SavedIndex.LoadedRecords == 0)
            {
                throw;
            }

            return null;
        }
    }

    /// <summary>A snapshot or a backend proves that its entries were committed, even if a crash lost the hard state.</summary>
    private static HardState RaiseCommit(RecoveredState recovery, ulong backendIndex) => recovery.State with
    {
        Commit = Math.Max(recovery.State.Commit, Math.Max(recovery.Snapshot?.Id.Index ?? 0, backendIndex)),
    };
}
