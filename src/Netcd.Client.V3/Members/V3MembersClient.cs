using Netcd.Client.V3.Connections;
using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Members;

/// <inheritdoc cref="IV3MembersClient"/>
public sealed class V3MembersClient : IV3MembersClient
{
    private const string Service = "etcdserverpb.Cluster";

    private readonly FailoverInvoker _invoker;

    internal V3MembersClient(FailoverInvoker invoker) => _invoker = invoker;

    /// <inheritdoc/>
    public Task<MemberListResponse> ListAsync(MemberListRequest request, CancellationToken cancellationToken = default) =>
        ListAsync(request, RpcPolicy.Read, cancellationToken);

    /// <inheritdoc/>
    public Task<MemberAddResponse> AddAsync(MemberAddRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<MemberAddResponse>(Service, "MemberAdd", request, RpcPolicy.Write, cancellationToken);

    /// <inheritdoc/>
    public Task<MemberRemoveResponse> RemoveAsync(MemberRemoveRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<MemberRemoveResponse>(Service, "MemberRemove", request, RpcPolicy.Write, cancellationToken);

    /// <inheritdoc/>
    public Task<MemberUpdateResponse> UpdateAsync(MemberUpdateRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<MemberUpdateResponse>(Service, "MemberUpdate", request, RpcPolicy.Write, cancellationToken);

    /// <inheritdoc/>
    public Task<MemberPromoteResponse> PromoteAsync(MemberPromoteRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<MemberPromoteResponse>(Service, "MemberPromote", request, RpcPolicy.Write, cancellationToken);

    internal Task<MemberListResponse> ListAsync(MemberListRequest request, RpcPolicy policy, CancellationToken cancellationToken) =>
        _invoker.UnaryAsync<MemberListResponse>(Service, "MemberList", request, policy, cancellationToken);
}
