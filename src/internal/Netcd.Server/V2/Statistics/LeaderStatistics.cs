using Netcd.Raft;
using Netcd.Transport.Statistics;

namespace Netcd.Server.V2.Statistics;

/// <summary>The data of <c>/v2/stats/leader</c> at one point in time. Immutable.</summary>
public sealed record LeaderStatistics
{
    public required MemberId Leader { get; init; }

    /// <summary>Append statistics per follower, sorted by ID. Empty in a single-member cluster.</summary>
    public required IReadOnlyList<FollowerStatistics> Followers { get; init; }
}
