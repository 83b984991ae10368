using Netcd.Client.Statistics;
using Netcd.SharedSource.Probes;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>The result of probing a member at one of its client URLs.</summary>
/// <param name="Url">The URL that was probed.</param>
/// <param name="Version">The server and cluster versions.</param>
/// <param name="IsHealthy">Whether it has a leader and accepts writes.</param>
/// <param name="HasSpaceAlarm">Whether it is healthy except for the v3 NOSPACE alarm.</param>
/// <param name="ClockSkew">How far its clock is ahead of the local one; null if unknown.</param>
/// <param name="Metrics">Its metrics.</param>
internal sealed record MemberProbeResult(
    Uri Url, VersionAnswer Version, bool IsHealthy, bool HasSpaceAlarm, TimeSpan? ClockSkew, MemberHealthMetrics Metrics)
{
    /// <summary>The ID of the member that has responded; null if it did not say.</summary>
    public string? MemberId { get; init; }

    /// <summary>Which netcd it is; null for an etcd, or if that is not known.</summary>
    public NetcdInfo? Netcd { get; init; }

    /// <summary>Whether it has said which netcd it is, or that it is none. gRPC does not report it.</summary>
    public bool IsProgramKnown { get; init; }

    /// <summary>Whether v2 authentication is on; null if that is not known.</summary>
    public bool? HasV2Auth { get; init; }

    /// <summary>Whether it was reached only over gRPC, which reports less.</summary>
    public bool IsGrpcOnly { get; init; }

    public bool ServesV3 => IsGrpcOnly || (Netcd?.ServesV3 ?? Version.Server is [>= '3', ..]);

    /// <summary>The etcd version that it reports, and which netcd it is.</summary>
    public string VersionText =>
        Netcd is { Version.Length: > 0 } netcd ? $"{Version.Server} (netcd {netcd.Version}, commit {netcd.Commit})" : Version.Server;
}
