using Netcd.Raft;

namespace Netcd.Transport;

/// <summary>This member's identity towards the others, and how patient it is with them. Immutable.</summary>
public sealed record TransportOptions
{
    public required MemberId Id { get; init; }

    public required ClusterId ClusterId { get; init; }

    /// <summary>The URLs that others reach this member at, told in <c>X-PeerURLs</c>.</summary>
    public required IReadOnlyList<string> PeerUrls { get; init; }

    /// <summary>The version that this member announces to its peers.</summary>
    public required AnnouncedVersion Version { get; init; }

    /// <summary>The silence before an election; a connection is given 1 s and a fifth of it.</summary>
    public required TimeSpan ElectionTimeout { get; init; }

    /// <summary>Told how long each answer to a probe took.</summary>
    public Action<MemberId, TimeSpan>? ProbeAnswered { get; init; }

    /// <summary>The format of messages and snapshots.</summary>
    public Dialect Dialect => Version.Dialect;

    /// <summary>How long connecting may take.</summary>
    public TimeSpan DialTimeout => TimeSpan.FromSeconds(1) + (ElectionTimeout / 5);
}
