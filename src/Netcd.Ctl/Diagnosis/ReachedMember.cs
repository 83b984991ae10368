using Netcd.Client.Statistics;

namespace Netcd.Ctl.Diagnosis;

/// <summary>What a member said at one of its client URLs.</summary>
/// <param name="Url">Where it was asked.</param>
/// <param name="Version">Its versions.</param>
/// <param name="IsHealthy">Whether it knows a leader and takes writes.</param>
/// <param name="HasSpaceAlarm">Whether it is healthy but for the alarm NOSPACE of the v3 API.</param>
/// <param name="ClockAhead">How far its clock is ahead of the one here; null if it does not say.</param>
/// <param name="Figures">What it measures.</param>
internal sealed record ReachedMember(
    Uri Url, VersionAnswer Version, bool IsHealthy, bool HasSpaceAlarm, TimeSpan? ClockAhead, MemberFigures Figures)
{
    /// <summary>Which netcd it is; null for an etcd.</summary>
    public NetcdInfo? Netcd { get; init; }

    /// <summary>Whether v2 authentication is on while it serves v3 keys to every client.</summary>
    public bool HasOpenV3 { get; init; }

    /// <summary>The etcd version that it reports, and which netcd it is.</summary>
    public string VersionText =>
        Netcd is { Version.Length: > 0 } netcd ? $"{Version.Server} (netcd {netcd.Version}, commit {netcd.Commit})" : Version.Server;
}
