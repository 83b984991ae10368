using Netcd.Client.V3.Auth;
using Netcd.Client.V3.Leases;
using Netcd.Client.V3.Maintenance;
using Netcd.Client.V3.Members;
using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3;

/// <summary>What an operator's program does with a cluster. Requests and responses are the protocol's messages.</summary>
/// <remarks>It fails as <see cref="INetcdV3Client"/> does.</remarks>
public interface INetcdV3Admin
{
    /// <summary>The membership of the cluster.</summary>
    IV3MembersClient Members { get; }

    /// <summary>Status, alarms, hashes, defragmentation and snapshots.</summary>
    IV3MaintenanceClient Maintenance { get; }

    /// <summary>Users, roles and permissions.</summary>
    IV3AuthClient Auth { get; }

    /// <summary>Leases and their renewal.</summary>
    IV3LeasesClient Leases { get; }

    /// <summary>Discards the history before a revision.</summary>
    Task<CompactionResponse> CompactAsync(CompactionRequest request, CancellationToken cancellationToken = default);
}
