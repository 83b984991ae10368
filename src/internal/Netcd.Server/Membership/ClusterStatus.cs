using System.Collections.Immutable;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Options;

namespace Netcd.Server.Membership;

/// <summary>The cluster's status as one member sees it: the voters, and how many failures it can still tolerate. Immutable.</summary>
public sealed record ClusterStatus
{
    /// <summary>The member that reports this status.</summary>
    public required MemberId ReportedBy { get; init; }

    /// <summary><see cref="MemberId.None"/> if no leader is known.</summary>
    public required MemberId Leader { get; init; }

    public required ulong Term { get; init; }

    public required ulong CommitIndex { get; init; }

    /// <summary>The reporting member's v3 revision, or null if it does not serve v3.</summary>
    public long? V3Revision { get; init; }

    /// <summary>
    /// Whether v3 leases were granted although no key was ever written, which the revision does not reveal. Revoked leases count, since
    /// the log may still have their grants.
    /// </summary>
    public bool V3LeasesGranted { get; init; }

    /// <summary>Whether v3 authentication is on. Null if the reporting member keeps no v3 data, and so no users.</summary>
    public bool? IsV3AuthEnabled { get; init; }

    /// <summary>The release of the etcds that are members, or were last; null if there never was one.</summary>
    public Version? EtcdRelease { get; init; }

    /// <summary>Whether v2 is in use in a cluster of version 3.6 or later, so that no etcd can be a member.</summary>
    public bool IsWayBackClosed { get; init; }

    /// <summary>The reporting member's tag and claim for the backup. Empty before it has a tag; null without a backup.</summary>
    public string? Backup { get; init; }

    /// <summary>The last entry that the reporting member has uploaded; 0 unless it writes the backup.</summary>
    public ulong BackupIndex { get; init; }

    /// <summary>The reporting member's settings that all members should agree on.</summary>
    public SharedSettings? Settings { get; init; }

    /// <summary>Whether damage keeps the reporting member from sending a snapshot to a peer.</summary>
    public bool IsStateDamaged { get; init; }

    /// <summary>The end of the reporting member's log; null while a repair may have set a part of it aside.</summary>
    public EntryId? LastEntry { get; init; }

    /// <summary>The reporting member's netcd release.</summary>
    public string Version { get; init; } = "";

    /// <summary>That of the reporting member.</summary>
    public HistoryId History { get; init; }

    /// <summary>Whether the reporting member's log showed at its start that it has published itself.</summary>
    public bool HasRunBefore { get; init; }

    /// <inheritdoc cref="Disk.MemberMarkers.ListRestoredFrom"/>
    public IReadOnlyList<ClusterId> RestoredFrom { get; init; } = [];

    /// <summary>Under a NOSPACE alarm, whether the reporting member has had free space for a while; otherwise null.</summary>
    public bool? HasHadRoom { get; init; }

    /// <summary>What the other members compare with their own state; null if the reporting member keeps no v3 data.</summary>
    public string? StateSamples { get; init; }

    /// <summary>Why the reporting member refuses v2 writes, or null.</summary>
    public string? V2Refusal { get; init; }

    /// <summary>Sorted by ID.</summary>
    public required ImmutableArray<MemberStatus> Members { get; init; }

    public int VoterCount => Members.Count(member => !member.Member.IsLearner);

    /// <summary>The number of voters needed for a write.</summary>
    public int Quorum => Majority.Of(VoterCount);

    public int ReachableVoterCount =>
        Members.Count(member => member is { Member.IsLearner: false, ReachableSince: not null });

    /// <summary>How many of the currently reachable voters can fail without losing the quorum.</summary>
    public int MayLose => Math.Max(0, ReachableVoterCount - Quorum);
}
