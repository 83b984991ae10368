using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Maintenance;

/// <summary>Operates on the member that the client is connected to. Give it one endpoint to select the member.</summary>
public interface IV3MaintenanceClient
{
    /// <summary>Returns the version, Raft position and database size of the member.</summary>
    Task<StatusResponse> StatusAsync(CancellationToken cancellationToken = default);

    /// <summary>Lists, raises or clears alarms of the cluster.</summary>
    Task<AlarmResponse> AlarmAsync(AlarmRequest request, CancellationToken cancellationToken = default);

    /// <summary>Hashes the key history of the member up to a revision.</summary>
    Task<HashKVResponse> HashKVAsync(HashKVRequest request, CancellationToken cancellationToken = default);

    /// <summary>Rewrites the database file of the member without its free pages.</summary>
    Task<DefragmentResponse> DefragmentAsync(CancellationToken cancellationToken = default);

    /// <summary>Transfers the leadership. The member must be the leader.</summary>
    Task<MoveLeaderResponse> MoveLeaderAsync(MoveLeaderRequest request, CancellationToken cancellationToken = default);

    /// <summary>Validates, starts or cancels a downgrade of the cluster by one minor version. Needs cluster version 3.6.</summary>
    Task<DowngradeResponse> DowngradeAsync(DowngradeRequest request, CancellationToken cancellationToken = default);

    /// <summary>Downloads the database of the member, followed by its SHA-256. The request timeout covers only the first bytes.</summary>
    /// <returns>The number of bytes written.</returns>
    Task<long> SnapshotAsync(Stream destination, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SnapshotAsync" path="/summary"/>
    /// <returns>The number of bytes written, and the storage version of the database, which is empty before 3.6.</returns>
    Task<(long Bytes, string StorageVersion)> SnapshotWithVersionAsync(Stream destination, CancellationToken cancellationToken = default);
}
