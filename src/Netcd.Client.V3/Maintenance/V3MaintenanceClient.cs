using Grpc.Core;
using Netcd.Client.V3.Connections;
using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Maintenance;

/// <summary>Operates on the member that the client is connected to. Give it one endpoint to select the member.</summary>
public sealed class V3MaintenanceClient
{
    private const string Service = "etcdserverpb.Maintenance";

    private readonly FailoverInvoker _invoker;

    internal V3MaintenanceClient(FailoverInvoker invoker) => _invoker = invoker;

    /// <summary>Returns the version, Raft position and database size of the member.</summary>
    public Task<StatusResponse> StatusAsync(CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<StatusResponse>(Service, "Status", new StatusRequest(), RpcPolicy.Read, cancellationToken);

    /// <summary>Lists, raises or clears alarms of the cluster.</summary>
    public Task<AlarmResponse> AlarmAsync(AlarmRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AlarmResponse>(
            Service, "Alarm", request, new RpcPolicy(request.Action == AlarmRequest.Types.AlarmAction.Get), cancellationToken);

    /// <summary>Hashes the key history of the member up to a revision.</summary>
    public Task<HashKVResponse> HashKVAsync(HashKVRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<HashKVResponse>(Service, "HashKV", request, RpcPolicy.Read, cancellationToken);

    /// <summary>Rewrites the database file of the member without its free pages.</summary>
    public Task<DefragmentResponse> DefragmentAsync(CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<DefragmentResponse>(Service, "Defragment", new DefragmentRequest(), RpcPolicy.Write, cancellationToken);

    /// <summary>Transfers the leadership. The member must be the leader.</summary>
    public Task<MoveLeaderResponse> MoveLeaderAsync(MoveLeaderRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<MoveLeaderResponse>(Service, "MoveLeader", request, RpcPolicy.Write, cancellationToken);

    /// <summary>Validates, starts or cancels a downgrade of the cluster by one minor version. Needs cluster version 3.6.</summary>
    public Task<DowngradeResponse> DowngradeAsync(DowngradeRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<DowngradeResponse>(
            Service,
            "Downgrade",
            request,
            new RpcPolicy(request.Action == DowngradeRequest.Types.DowngradeAction.Validate),
            cancellationToken);

    /// <summary>Downloads the database of the member, followed by its SHA-256. The request timeout covers only the first bytes.</summary>
    /// <returns>The number of bytes written.</returns>
    public async Task<long> SnapshotAsync(Stream destination, CancellationToken cancellationToken = default) =>
        (await SnapshotWithVersionAsync(destination, cancellationToken).ConfigureAwait(false)).Bytes;

    /// <inheritdoc cref="SnapshotAsync" path="/summary"/>
    /// <returns>The number of bytes written, and the storage version of the database, which is empty before 3.6.</returns>
    public async Task<(long Bytes, string StorageVersion)> SnapshotWithVersionAsync(
        Stream destination, CancellationToken cancellationToken = default)
    {
        using var stream = await _invoker.InvokeAsync(
            "Snapshot",
            static (attempt, token) => attempt.DownloadAsync<SnapshotResponse>(Service, "Snapshot", new SnapshotRequest(), token),
            RpcPolicy.Read,
            cancellationToken).ConfigureAwait(false);
        var (written, version) = (0L, stream.Current.Version);
        try
        {
            do
            {
                await destination.WriteAsync(stream.Current.Blob.Memory, cancellationToken).ConfigureAwait(false);
                written += stream.Current.Blob.Length;
            }
            while (await stream.MoveNextAsync(cancellationToken).ConfigureAwait(false));
            return (written, version);
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new NetcdV3Exception(failure.StatusCode, failure.Status.Detail, failure.Status.DebugException);
        }
    }
}
