using System.Collections.Immutable;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.State;

namespace Netcd.Server.Startup;

/// <summary>The state that a member starts with: its identity, log and keys. Immutable except for the applied state.</summary>
internal sealed record StartupState
{
    public required WalMetadata Identity { get; init; }

    public PersistedRaftState State { get; init; } = new();

    /// <summary>The state loaded from the snapshot. Later entries are applied on top of it.</summary>
    public required AppliedState Applied { get; init; }

    public HistoryId History { get; init; }

    /// <inheritdoc cref="OwnPublication.FindIndex"/>
    public ulong? PublishedIndex { get; init; }

    /// <summary>The last entry whose changes an earlier run has already logged; 0 for a new member.</summary>
    public ulong LastLoggedIndex { get; init; }

    /// <summary>The last entry in the WAL that an etcd would apply differently; 0 for none. A snapshot must cover it.</summary>
    public ulong LastAmbiguousIndex { get; init; }

    /// <summary>What the peers said about their versions, if they were asked.</summary>
    public ProbedPeers Survey { get; init; } = ProbedPeers.None;

    /// <summary>Whether the member has lost its state or its log, and gets it from its peers.</summary>
    public bool IsRepair { get; init; }

    /// <summary>The members reported by the cluster being joined; empty unless this member is joining.</summary>
    public ImmutableArray<MemberRecord> JoinedMembers { get; init; } = [];
}
