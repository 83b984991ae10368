using System.Collections.Immutable;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;

namespace Netcd.Server.Startup;

/// <summary>The cluster being joined, as its members describe it.</summary>
/// <param name="Identity">The member ID and cluster ID.</param>
/// <param name="Dialect">The dialect of its members.</param>
/// <param name="Members">All members, including this one.</param>
/// <param name="Survey">What the others say about their versions.</param>
internal sealed record JoinedCluster(WalMetadata Identity, Dialect Dialect, ImmutableArray<MemberRecord> Members, PeerSurvey Survey);
