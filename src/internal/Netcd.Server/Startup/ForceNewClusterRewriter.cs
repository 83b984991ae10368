using System.Buffers;
using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Wire;
using Netcd.Server.Logging;
using Netcd.Server.Options;

namespace Netcd.Server.Startup;

/// <summary>
/// Implements --force-new-cluster: turns a member of a lost cluster into a single-member cluster by writing committed configuration
/// changes directly to its WAL.
/// </summary>
internal static class ForceNewClusterRewriter
{
    /// <summary>Rewrites the WAL and returns the state to start Raft with.</summary>
    public static PersistedRaftState Rewrite(
        MemberOptions options,
        DataDirectory directory,
        WalMetadata identity,
        PersistedRaftState state,
        RecoveredMembership recovered,
        ILogger logger)
    {
        var commit = state.HardState.Commit;
        var changes = ForceNewClusterChanges.Build(options, directory.Dialect, identity.Member, recovered);
        MemberLog.ForcingRestart(logger, identity.Member, identity.Cluster, commit);
        var committed = state.Entries.Where(entry => entry.Index <= commit).ToArray();
        if (committed.Length < state.Entries.Count)
        {
            MemberLog.DiscardsEntries(logger, state.Entries.Count - committed.Length);
        }

        var entries = changes.Select((change, position) => CreateEntry(
            change, new EntryId(state.HardState.Term, commit + (ulong)position + 1))).ToArray();
        var forced = state.HardState with { Commit = commit + (ulong)entries.Length };
        directory.BackupTimelines.StartAfter(forced.Commit); // The old cluster may live on, with the same ID and log.
        directory.Wal.Save(forced, entries);
        if (!options.ForcesOnce)
        {
            MemberLog.TakeFlagAway(logger);
        }

        return state with { HardState = forced, Entries = [.. committed, .. entries] };
    }

    private static Entry CreateEntry(ConfChange change, EntryId id)
    {
        var data = new ArrayBufferWriter<byte>();
        ConfChangeCodec.Encode(data, change);
        return new Entry { Type = EntryType.ConfChange, Id = id, Data = data.WrittenMemory };
    }
}
