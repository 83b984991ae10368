using Grpc.Core;
using Netcd.Client.V3.Connections;
using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Maintenance;

/// <inheritdoc cref="IV3MaintenanceClient"/>
public sealed class V3MaintenanceClient : IV3MaintenanceClient
{
    private const string Service = "etcdserverpb.Maintenance";

    private readonly FailoverInvoker _invoker;

    internal V3MaintenanceClient(FailoverInvoker invoker) => _invoker = invoker;

    /// <inheritdoc/>
    public Task<StatusResponse> StatusAsync(CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<StatusResponse>(Service, "Status", new StatusRequest(), RpcPolicy.Read, cancellationToken);

    /// <inheritdoc/>
    public Task<AlarmResponse> AlarmAsync(AlarmRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AlarmResponse>(
            Service, "Alarm", request, new RpcPolicy(request.Action == AlarmRequest.Types.AlarmAction.Get), cancellationToken);

    /// <inheritdoc/>
    public Task<HashKVResponse> HashKVAsync(HashKVRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<HashKVResponse>(Service, "HashKV", request, RpcPolicy.LongRead, cancellationToken);

    /// <inheritdoc/>
    public Task<DefragmentResponse> DefragmentAsync(CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<DefragmentResponse>(Service, "Defragment", new DefragmentRequest(), RpcPolicy.LongWrite, cancellationToken);

    /// <inheritdoc/>
    public Task<MoveLeaderResponse> MoveLeaderAsync(MoveLeaderRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<MoveLeaderResponse>(Service, "MoveLeader", request, RpcPolicy.LongWrite, cancellationToken);

    /// <inheritdoc/>
    public Task<DowngradeResponse> DowngradeAsync(DowngradeRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<DowngradeResponse>(
            Service,
            "Downgrade",
            request,
            new RpcPolicy(request.Action == DowngradeRequest.Types.DowngradeAction.Validate),
            cancellationToken);

    /// <inheritdoc/>
    public async Task<long> SnapshotAsync(Stream destination, CancellationToken cancellationToken = default) =>
        (await SnapshotWithVersionAsync(destination, cancellationToken).ConfigureAwait(false)).Bytes;

    /// <inheritdoc/>
    public Task<(long Bytes, string StorageVersion)> SnapshotWithVersionAsync(
        Stream destination, CancellationToken cancellationToken = default) =>
        SnapshotWithProgressAsync(destination, static (_, _) => { }, cancellationToken);

    /// <summary>Saves a snapshot. After each message, reports the bytes that are written, and the total that the server expects.</summary>
    internal async Task<(long Bytes, string StorageVersion)> SnapshotWithProgressAsync(
        Stream destination, Action<long, long> onProgress, CancellationToken cancellationToken)
    {
        using var stream = await _invoker.InvokeAsync(
            "Snapshot",
            (attempt, token) =>
                attempt.DownloadAsync<SnapshotResponse>(Service, "Snapshot", new SnapshotRequest(), _invoker.Disposed, token),
            RpcPolicy.LongRead,
            cancellationToken).ConfigureAwait(false);
        var (written, version) = (0L, stream.Current.Version);
        try
        {
            do
            {
                await destination.WriteAsync(stream.Current.Blob.Memory, cancellationToken).ConfigureAwait(false);
                written += stream.Current.Blob.Length;
                onProgress(written, written + (long)stream.Current.RemainingBytes);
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
