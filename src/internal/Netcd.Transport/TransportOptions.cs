using Netcd.Raft;
using Netcd.Transport.Statistics;

namespace Netcd.Transport;

/// <summary>The local member's identity and timeouts for the peer transport. Immutable.</summary>
public sealed record TransportOptions
{
    public required MemberId Id { get; init; }

    public required ClusterId ClusterId { get; init; }

    /// <summary>This member's advertised peer URLs, sent in <c>X-PeerURLs</c>.</summary>
    public required IReadOnlyList<string> PeerUrls { get; init; }

    /// <summary>The version that this member reports to its peers.</summary>
    public required ReportedVersion Version { get; init; }

    /// <summary>Returns the announced release if it can be upgraded while the member runs.</summary>
    public Func<Version>? ReadServerVersion { get; init; }

    /// <summary>The release that this member reports now.</summary>
    public Version ServerVersion => ReadServerVersion?.Invoke() ?? Version.Server;

    /// <summary>Raft's election timeout. All timeouts follow it.</summary>
    public required TimeSpan ElectionTimeout { get; init; }

    /// <summary>Receives the round-trip time of each successful probe.</summary>
    public Action<MemberId, TimeSpan>? ProbeSucceeded { get; init; }

    /// <summary>Is notified of each snapshot that is sent or received.</summary>
    public Action<SnapshotTransfer>? Snapshots { get; init; }

    /// <summary>The format of messages and snapshots.</summary>
    public Dialect Dialect => Version.Dialect;

    /// <summary>The timeout for connecting to a peer, as in etcd.</summary>
    public TimeSpan DialTimeout => TimeSpan.FromSeconds(1) + (ElectionTimeout / 5);

    /// <inheritdoc cref="PeerTimeouts.Extend"/>
    internal TimeSpan Extend(TimeSpan timeout) => PeerTimeouts.Extend(timeout, ElectionTimeout);
}
