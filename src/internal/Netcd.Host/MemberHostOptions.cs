using Netcd.Api;
using Netcd.Api.V3;
using Netcd.Server.Options;
using Netcd.Transport;

namespace Netcd.Host;

/// <summary>The settings of a member and its APIs. Immutable.</summary>
public sealed record MemberHostOptions
{
    public required MemberOptions Member { get; init; }

    /// <summary>The options of the HTTP API. Its audit log and client certificate settings also apply to the v3 API.</summary>
    public required ApiOptions Api { get; init; }

    /// <summary>The v3 API; null turns it off.</summary>
    public V3Options? V3 { get; init; }

    /// <summary>If not empty, no client is served until v3 authentication is on. If it is off, root gets this password.</summary>
    public ReadOnlyMemory<byte> RootPassword { get; init; }

    /// <summary>Why that password could not be read, or null. The member then stops unless authentication is on.</summary>
    public string? RootPasswordProblem { get; init; }

    /// <summary>Whether the v3 API is also served as JSON.</summary>
    public bool ServesJsonGateway { get; init; } = true;

    /// <summary>The TLS settings for dialing https peers; null for the system's default verification.</summary>
    public IPeerTls? PeerTls { get; init; }
}
