using Netcd.Client.V3.Connections;
using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Members;

/// <summary>Lists and changes the members of the cluster.</summary>
public sealed class V3MembersClient
{
    private const string Service = "etcdserverpb.Cluster";

    private readonly FailoverInvoker _invoker;

    internal V3MembersClient(FailoverInvoker invoker) => _invoker = invoker;

    /// <summary>Lists the members.</summary>
    public Task<MemberListResponse> ListAsync(MemberListRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<MemberListResponse>(Service, "MemberList", request, RpcPolicy.Read, cancellationToken);

    /// <summary>Adds a voting member or a learner.</summary>
    public Task<MemberAddResponse> AddAsync(MemberAddRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<MemberAddResponse>(Service, "MemberAdd", request, RpcPolicy.Write, cancellationToken);

    /// <summary>Removes a member.</summary>
    public Task<MemberRemoveResponse> RemoveAsync(MemberRemoveRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<MemberRemoveResponse>(Service, "MemberRemove", request, RpcPolicy.Write, cancellationToken);

    /// <summary>Changes the peer URLs of a member.</summary>
    public Task<MemberUpdateResponse> UpdateAsync(MemberUpdateRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<MemberUpdateResponse>(Service, "MemberUpdate", request, RpcPolicy.Write, cancellationToken);

    /// <summary>Makes a learner a voting member.</summary>
    public Task<MemberPromoteResponse> PromoteAsync(MemberPromoteRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<MemberPromoteResponse>(Service, "MemberPromote", request, RpcPolicy.Write, cancellationToken);
}
