namespace Netcd.Raft;

/// <summary>The Raft settings of one member.</summary>
public sealed record RaftConfig
{
    public required MemberId Id { get; init; }

    /// <summary>The election timeout in ticks. A tick is one heartbeat interval. At least 1, usually 10.</summary>
    public required int ElectionTicks { get; init; }

    /// <summary>The seed for the randomized election timeouts.</summary>
    public required ulong Seed { get; init; }

    /// <summary>The peer protocol and election rules of this cluster.</summary>
    public required Dialect Dialect { get; init; }

    /// <summary>
    /// Whether a member runs a pre-vote before it increments the term (thesis §9.6). Only used in the 3.4 dialect. Default false.
    /// </summary>
    public bool PreVote { get; init; }

    /// <summary>Whether this member lets the others campaign first, and tells its leader so. Default false.</summary>
    public bool AvoidsLeadership { get; init; }

    /// <summary>The maximum bytes of entries in one append. A larger entry is sent alone. Default 1 MiB.</summary>
    public int AppendBytesMax { get; init; } = 1024 * 1024;

    /// <summary>The maximum number of unacknowledged appends in flight to one follower. Default 512.</summary>
    public int InflightMax { get; init; } = 512;

    /// <summary>
    /// Whether a leader steps down after an election timeout without contact to a quorum, and followers reject votes while they hear
    /// from a leader (thesis §6.2, §4.2.3).
    /// </summary>
    public bool CheckQuorum => Dialect == Dialect.Etcd34;

    /// <summary>How much later this member campaigns: after the longest timeout of any other.</summary>
    internal int AvoidanceTicks => AvoidsLeadership ? 2 * ElectionTicks : 0;
}
