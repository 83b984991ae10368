using Netcd.Raft;

namespace Netcd.Transport.Statistics;

/// <summary>Counts and latencies of the appends sent to one peer since it was added.</summary>
public sealed record FollowerStatistics
{
    public required MemberId Member { get; init; }

    public required ulong SuccessCount { get; init; }

    public required ulong FailCount { get; init; }

    /// <summary>The latest latency; 0 before the first success.</summary>
    public required double CurrentMs { get; init; }

    public required double AverageMs { get; init; }

    public required double StandardDeviationMs { get; init; }

    /// <summary>2⁶³ before the first success, as etcd shows it.</summary>
    public required double MinimumMs { get; init; }

    public required double MaximumMs { get; init; }
}
