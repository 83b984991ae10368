using Netcd.Client.V3.Connections;
using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Auth;

/// <inheritdoc cref="IV3AuthClient"/>
public sealed class V3AuthClient : IV3AuthClient
{
    private const string Service = "etcdserverpb.Auth";

    private readonly FailoverInvoker _invoker;

    internal V3AuthClient(FailoverInvoker invoker) => _invoker = invoker;

    /// <inheritdoc/>
    public Task<AuthEnableResponse> EnableAsync(CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthEnableResponse>(Service, "AuthEnable", new AuthEnableRequest(), RpcPolicy.Write, cancellationToken);

    /// <inheritdoc/>
    public Task<AuthDisableResponse> DisableAsync(CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthDisableResponse>(Service, "AuthDisable", new AuthDisableRequest(), RpcPolicy.Write, cancellationToken);

    /// <inheritdoc/>
    public Task<AuthStatusResponse> StatusAsync(CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthStatusResponse>(Service, "AuthStatus", new AuthStatusRequest(), RpcPolicy.Read, cancellationToken);

    /// <inheritdoc/>
    public Task<AuthUserAddResponse> UserAddAsync(AuthUserAddRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthUserAddResponse>(Service, "UserAdd", request, RpcPolicy.Write, cancellationToken);

    /// <inheritdoc/>
    public Task<AuthUserGetResponse> UserGetAsync(AuthUserGetRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthUserGetResponse>(Service, "UserGet", request, RpcPolicy.Read, cancellationToken);

    /// <inheritdoc/>
    public Task<AuthUserListResponse> UserListAsync(CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthUserListResponse>(Service, "UserList", new AuthUserListRequest(), RpcPolicy.Read, cancellationToken);

    /// <inheritdoc/>
    public Task<AuthUserDeleteResponse> UserDeleteAsync(AuthUserDeleteRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthUserDeleteResponse>(Service, "UserDelete", request, RpcPolicy.Write, cancellationToken);

    /// <inheritdoc/>
    public Task<AuthUserChangePasswordResponse> UserChangePasswordAsync(
        AuthUserChangePasswordRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthUserChangePasswordResponse>(Service, "UserChangePassword", request, RpcPolicy.Write, cancellationToken);

    /// <inheritdoc/>
    public Task<AuthUserGrantRoleResponse> UserGrantRoleAsync(
        AuthUserGrantRoleRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthUserGrantRoleResponse>(Service, "UserGrantRole", request, RpcPolicy.Write, cancellationToken);

    /// <inheritdoc/>
    public Task<AuthUserRevokeRoleResponse> UserRevokeRoleAsync(
        AuthUserRevokeRoleRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthUserRevokeRoleResponse>(Service, "UserRevokeRole", request, RpcPolicy.Write, cancellationToken);

    /// <inheritdoc/>
    public Task<AuthRoleAddResponse> RoleAddAsync(AuthRoleAddRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthRoleAddResponse>(Service, "RoleAdd", request, RpcPolicy.Write, cancellationToken);

    /// <inheritdoc/>
    public Task<AuthRoleGetResponse> RoleGetAsync(AuthRoleGetRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthRoleGetResponse>(Service, "RoleGet", request, RpcPolicy.Read, cancellationToken);

    /// <inheritdoc/>
    public Task<AuthRoleListResponse> RoleListAsync(CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthRoleListResponse>(Service, "RoleList", new AuthRoleListRequest(), RpcPolicy.Read, cancellationToken);

    /// <inheritdoc/>
    public Task<AuthRoleDeleteResponse> RoleDeleteAsync(AuthRoleDeleteRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthRoleDeleteResponse>(Service, "RoleDelete", request, RpcPolicy.Write, cancellationToken);

    /// <inheritdoc/>
    public Task<AuthRoleGrantPermissionResponse> RoleGrantPermissionAsync(
        AuthRoleGrantPermissionRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthRoleGrantPermissionResponse>(Service, "RoleGrantPermission", request, RpcPolicy.Write, cancellationToken);

    /// <inheritdoc/>
    public Task<AuthRoleRevokePermissionResponse> RoleRevokePermissionAsync(
        AuthRoleRevokePermissionRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthRoleRevokePermissionResponse>(Service, "RoleRevokePermission", request, RpcPolicy.Write, cancellationToken);
}
