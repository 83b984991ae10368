using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Transport.Statistics;

namespace Netcd.Server.V2.Statistics;

/// <summary>The data of <c>/v2/stats/self</c> at one point in time.</summary>
public sealed record SelfStatistics
{
    public required string Name { get; init; }

    public required MemberId Id { get; init; }

    public required RaftRole Role { get; init; }

    /// <summary>When the member started.</summary>
    public required DateTimeOffset StartTime { get; init; }

    /// <summary>The last known leader, even if it has since been lost. None before the first leader.</summary>
    public required MemberId Leader { get; init; }

    /// <summary>When this member first saw that leader; <see cref="StartTime"/> before the first leader.</summary>
    public required DateTimeOffset LeaderStartTime { get; init; }

    /// <summary>How long that leader has been known.</summary>
    public required TimeSpan LeaderUptime { get; init; }

    /// <summary>Appends received from leaders.</summary>
    public required AppendTraffic Received { get; init; }

    /// <summary>Appends sent to followers.</summary>
    public required AppendTraffic Sent { get; init; }
}
