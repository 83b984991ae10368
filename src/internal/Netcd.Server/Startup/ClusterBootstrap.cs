using System.Buffers;
using System.Collections.Immutable;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Wire;
using Netcd.Server.Cluster;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;

namespace Netcd.Server.Startup;

/// <summary>Bootstraps a new cluster: the IDs and initial entries, which are identical on all initial members.</summary>
/// <param name="Identity">The member ID and cluster ID.</param>
/// <param name="InitialMembers">All initial members, sorted by ID.</param>
internal sealed record ClusterBootstrap(WalMetadata Identity, ImmutableArray<MemberRecord> InitialMembers)
{
    public const ulong BootstrapTerm = 1;

    /// <exception cref="MemberStartException">The options do not describe a cluster that contains this member.</exception>
    public static ClusterBootstrap Plan(MemberOptions options)
    {
        var own = InitialClusterCheck.GetLocalMember(options);
        InitialClusterCheck.RequireAdvertised(options, own);
        ImmutableArray<MemberRecord> members =
        [
            .. options.InitialCluster.Select(initialMember => new MemberRecord
            {
                Id = IdentityHash.OfInitialMember(initialMember.PeerUrls, options.InitialClusterToken),
                Name = initialMember.Name,
                PeerUrls = [.. initialMember.PeerUrls.Order(StringComparer.Ordinal)],
            }).OrderBy(initialMember => initialMember.Id),
        ];
        var self = members.Single(initialMember => initialMember.Name == own.Name);
        var cluster = IdentityHash.OfCluster(members.Select(initialMember => initialMember.Id));
        return new ClusterBootstrap(new WalMetadata(self.Id, cluster), members);
    }

    /// <summary>
    /// Whether the first start crashed before the bootstrap entries were written. Nothing has been acknowledged in that case.
    /// </summary>
    public static bool IsUnfinished(PersistedRaftState state, MemberOptions options) =>
        state.Snapshot == EntryId.Zero && state.HardState.Commit == 0
        && (options.JoinsExisting || state.Entries.Count <= options.InitialCluster.Length);

    /// <summary>Writes the bootstrap entries to the new directory and returns the state to start Raft with.</summary>
    public PersistedRaftState Write(DataDirectory directory)
    {
        Entry[] entries = [.. InitialMembers.Select((initialMember, position) => BootstrapEntry(initialMember, (ulong)position + 1))];
        var state = new HardState(BootstrapTerm, MemberId.None, Commit: (ulong)entries.Length);
        directory.Wal.Save(state, entries);
        return new PersistedRaftState { HardState = state, Entries = entries };
    }

    private static Entry BootstrapEntry(MemberRecord member, ulong index)
    {
        var data = new ArrayBufferWriter<byte>();
        ConfChangeCodec.Encode(data, new ConfChange
        {
            Type = ConfChangeType.AddMember,
            Member = member.Id,
            Context = MemberJson.WriteContext(member),
        });
        return new Entry
        {
            Type = EntryType.ConfChange,
            Id = new EntryId(BootstrapTerm, index),
            Data = data.WrittenMemory,
        };
    }
}
