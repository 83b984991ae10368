using Netcd.Server.Cluster;

namespace Netcd.Server.Membership;

/// <summary>One member's status, as the reporting member sees it. Immutable.</summary>
public sealed record MemberStatus
{
    public required MemberRecord Member { get; init; }

    public required bool IsLeader { get; init; }

    /// <summary>The highest index known to be on its disk. Null if only the leader knows.</summary>
    public ulong? Match { get; init; }

    /// <summary>The number of entries by which it trails the leader. Null if only the leader knows.</summary>
    public ulong? Lag { get; init; }

    /// <summary>Its replication state: probe, replicate or snapshot. Null if only the leader knows.</summary>
    public string? State { get; init; }

    /// <summary>Since when it has been continuously reachable, or null if it is unreachable.</summary>
    public DateTimeOffset? ReachableSince { get; init; }
}
