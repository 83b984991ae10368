using Netcd.Raft;

namespace Netcd.Disk;

/// <summary>The member and cluster IDs of a WAL, recorded at the start of every segment.</summary>
public sealed record WalMetadata(MemberId Member, ClusterId Cluster);
