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
    /// <summary>Commits the whole log but this member's removal. The lost leader may have acknowledged any entry.</summary>
    public static PersistedRaftState CommitAll(PersistedRaftState state, MemberId self)
    {
        return state with
        {
            HardState = state.HardState with { Commit = state.Snapshot.Index + (ulong)state.Entries.Count },
            Entries = [.. state.Entries.Select(entry => IsRemoval(entry) ? entry with { Type = EntryType.Normal, Data = default } : entry)],
        };

        bool IsRemoval(Entry entry) => entry.Index > state.HardState.Commit && entry.Type == EntryType.ConfChange
            && ConfChangeCodec.Decode(entry.Data.Span) is { Type: ConfChangeType.RemoveMember } change && change.Member == self;
    }

    /// <summary>Turns the stored log into the one of <see cref="CommitAll"/>, and returns the state to start Raft with.</summary>
    public static PersistedRaftState Rewrite(
        MemberOptions options,
        DataDirectory directory,
        WalMetadata identity,
        PersistedRaftState stored,
        PersistedRaftState state,
        RecoveredMembership recovered,
        ILogger logger)
    {
        var commit = state.HardState.Commit;
        var changes = ForceNewClusterChanges.Build(options, directory.Dialect, identity.Member, recovered);
        MemberLog.ForcingRestart(logger, identity.Member, identity.Cluster, commit);
        Entry[] unsaved = [.. state.Entries.SkipWhile((entry, at) => ReferenceEquals(entry, stored.Entries.ElementAtOrDefault(at)))];
        if (unsaved.Length > 0)
        {
            directory.Wal.Save(state.HardState, unsaved); // While the directory still names its timeline.
        }

        if (directory.BackupTimelines.ListOwn() is [var history])
        {
            directory.BackupTimelines.SetParent(new ParentTimeline(history, state.Entries is [.., var last] ? last.Id : state.Snapshot));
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

        return state with { HardState = forced, Entries = [.. state.Entries, .. entries] };
    }

    private static Entry CreateEntry(ConfChange change, EntryId id)
    {
        var data = new ArrayBufferWriter<byte>();
        ConfChangeCodec.Encode(data, change);
        return new Entry { Type = EntryType.ConfChange, Id = id, Data = data.WrittenMemory };
    }
}
