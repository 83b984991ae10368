using Netcd.Disk;
using Netcd.Mvcc.Persistence;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Server.Membership;
using Netcd.Server.State;
using Netcd.Store.Persistence;

namespace Netcd.Server.Startup;

/// <summary>Takes up again what the data directory holds: the store from the snapshot, consensus from the log.</summary>
internal static class Restart
{
    public static (WalMetadata Identity, RaftState State, AppliedState Applied) Recover(DataDirectory directory)
    {
        var recovery = directory.Recover(ClusterVersionEntry.IsOfEtcd3);
        var snapshot = recovery.Snapshot;
        var applied = Load(directory, recovery);
        ClusterMembership.CountRecovery(applied.Keys);
        var state = new RaftState
        {
            Snapshot = snapshot?.Id ?? EntryId.Zero,
            Configuration = new Configuration
            {
                Voters = [.. snapshot?.Voters ?? []],
                Learners = [.. snapshot?.Learners ?? []],
            },
            HardState = CheckedState(recovery),
            Entries = recovery.Entries,
        };
        return (recovery.Metadata, state, applied);
    }

    private static AppliedState Load(DataDirectory directory, Recovery recovery)
    {
        try
        {
            return AppliedState.Load(recovery.OpenSnapshotData?.Invoke(), directory.ReadRevisions);
        }
        catch (StoreFormatException malformed)
        {
            throw new MemberStartException(
                $"the snapshot at index {recovery.Snapshot?.Id.Index} in the data directory is undamaged, but it is not "
                + $"one of a store: {malformed.Message}. Restore the data directory from a backup.");
        }
        catch (StoredFormatException malformed)
        {
            throw new MemberStartException(
                $"the v3 keys in {directory.BackendPath} cannot be read: {malformed.Message} Restore the data directory from a backup.");
        }
    }

    /// <summary>The hard state, whose commit index must lie between the snapshot and the end of the log.</summary>
    private static HardState CheckedState(Recovery recovery)
    {
        var snapshot = recovery.Snapshot?.Id ?? EntryId.Zero;
        var last = recovery.Entries.Count > 0 ? recovery.Entries[^1].Id : snapshot;
        if (recovery.State.Commit > last.Index)
        {
            throw new MemberStartException(
                $"state.commit {recovery.State.Commit} is out of range [{snapshot.Index}, {last.Index}]: the log in "
                + "the data directory ends before entries that were committed. Files of the log are missing or were "
                + "replaced; restore the whole data directory from a backup.");
        }

        // A snapshot proves that its entries were committed, should the state that says so have been lost in a crash.
        return recovery.State with { Commit = Math.Max(recovery.State.Commit, snapshot.Index) };
    }
}
