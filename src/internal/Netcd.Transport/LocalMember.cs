using Microsoft.Extensions.Logging;
using Netcd.Transport.Duplicates;
using Netcd.Transport.Outbound;
using Netcd.Transport.Statistics;

namespace Netcd.Transport;

/// <summary>The local member's settings and services, shared by all parts of the transport. Immutable.</summary>
internal sealed record LocalMember
{
    public required TransportOptions Options { get; init; }

    /// <summary>This process's <see cref="ProcessIdentity"/>.</summary>
    public required string Identity { get; init; }

    public Quarantine Quarantine { get; } = new();

    public required IPeerReceiver Receiver { get; init; }

    public required TimeProvider Time { get; init; }

    public required ILogger Logger { get; init; }

    public required PeerStatistics Statistics { get; init; }

    public required PeerHttp Http { get; init; }
}
