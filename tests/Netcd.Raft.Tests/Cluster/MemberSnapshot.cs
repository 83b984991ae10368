using Netcd.Raft.Log;
using Netcd.Raft.Membership;

namespace Netcd.Raft.Tests.Cluster;

/// <summary>A snapshot as the harness stores and sends it: its last entry, the configuration and the state.</summary>
internal sealed record MemberSnapshot(EntryId Id, Configuration Configuration, DigestState State)
{
    public SnapshotMetadata Metadata => new()
    {
        Id = Id,
        Voters = [.. Configuration.Voters],
        Learners = [.. Configuration.Learners],
    };
}
