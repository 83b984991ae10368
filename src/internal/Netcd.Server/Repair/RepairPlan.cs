using System.Collections.Immutable;
using Netcd.Disk;
using Netcd.Disk.Repair;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;

namespace Netcd.Server.Repair;

/// <summary>How a member starts that needs its peers to become whole.</summary>
/// <param name="Stage"><see cref="RepairStage.FetchState"/> or <see cref="RepairStage.FetchLog"/>.</param>
/// <param name="Identity">The member and its cluster.</param>
/// <param name="Members">All members, as the peers list them.</param>
/// <param name="Survey">What the peers said about their versions.</param>
internal sealed record RepairPlan(RepairStage Stage, WalMetadata Identity, ImmutableArray<MemberRecord> Members, ProbedPeers Survey)
{
    /// <summary>The snapshot marker from which an intact log is read.</summary>
    public EntryId LogStart { get; init; }

    public MemberId[] OtherVoters =>
        [.. Members.Where(member => !member.IsLearner && member.Id != Identity.Member).Select(static member => member.Id)];
}
