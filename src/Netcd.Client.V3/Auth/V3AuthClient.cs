using Netcd.Client.V3.Connections;
using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Auth;

/// <summary>Manages v3 users, roles and permissions.</summary>
public sealed class V3AuthClient
{
    private const string Service = "etcdserverpb.Auth";

    private readonly FailoverInvoker _invoker;

    internal V3AuthClient(FailoverInvoker invoker) => _invoker = invoker;

    /// <summary>Enables authentication. The user root must exist and have the role root.</summary>
    public Task<AuthEnableResponse> EnableAsync(CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthEnableResponse>(Service, "AuthEnable", new AuthEnableRequest(), RpcPolicy.Write, cancellationToken);

    /// <summary>Disables authentication.</summary>
    public Task<AuthDisableResponse> DisableAsync(CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthDisableResponse>(Service, "AuthDisable", new AuthDisableRequest(), RpcPolicy.Write, cancellationToken);

    /// <summary>Returns whether authentication is enabled. etcd has this call since 3.5.</summary>
    public Task<AuthStatusResponse> StatusAsync(CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthStatusResponse>(Service, "AuthStatus", new AuthStatusRequest(), RpcPolicy.Read, cancellationToken);

    /// <summary>Creates a user.</summary>
    public Task<AuthUserAddResponse> UserAddAsync(AuthUserAddRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthUserAddResponse>(Service, "UserAdd", request, RpcPolicy.Write, cancellationToken);

    /// <summary>Returns the roles of a user.</summary>
    public Task<AuthUserGetResponse> UserGetAsync(AuthUserGetRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthUserGetResponse>(Service, "UserGet", request, RpcPolicy.Read, cancellationToken);

    /// <summary>Lists the users.</summary>
    public Task<AuthUserListResponse> UserListAsync(CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthUserListResponse>(Service, "UserList", new AuthUserListRequest(), RpcPolicy.Read, cancellationToken);

    /// <summary>Deletes a user.</summary>
    public Task<AuthUserDeleteResponse> UserDeleteAsync(AuthUserDeleteRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthUserDeleteResponse>(Service, "UserDelete", request, RpcPolicy.Write, cancellationToken);

    /// <summary>Changes the password of a user.</summary>
    public Task<AuthUserChangePasswordResponse> UserChangePasswordAsync(
        AuthUserChangePasswordRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthUserChangePasswordResponse>(Service, "UserChangePassword", request, RpcPolicy.Write, cancellationToken);

    /// <summary>Grants a role to a user.</summary>
    public Task<AuthUserGrantRoleResponse> UserGrantRoleAsync(
        AuthUserGrantRoleRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthUserGrantRoleResponse>(Service, "UserGrantRole", request, RpcPolicy.Write, cancellationToken);

    /// <summary>Revokes a role from a user.</summary>
    public Task<AuthUserRevokeRoleResponse> UserRevokeRoleAsync(
        AuthUserRevokeRoleRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthUserRevokeRoleResponse>(Service, "UserRevokeRole", request, RpcPolicy.Write, cancellationToken);

    /// <summary>Creates a role.</summary>
    public Task<AuthRoleAddResponse> RoleAddAsync(AuthRoleAddRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthRoleAddResponse>(Service, "RoleAdd", request, RpcPolicy.Write, cancellationToken);

    /// <summary>Returns the permissions of a role.</summary>
    public Task<AuthRoleGetResponse> RoleGetAsync(AuthRoleGetRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthRoleGetResponse>(Service, "RoleGet", request, RpcPolicy.Read, cancellationToken);

    /// <summary>Lists the roles.</summary>
    public Task<AuthRoleListResponse> RoleListAsync(CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthRoleListResponse>(Service, "RoleList", new AuthRoleListRequest(), RpcPolicy.Read, cancellationToken);

    /// <summary>Deletes a role.</summary>
    public Task<AuthRoleDeleteResponse> RoleDeleteAsync(AuthRoleDeleteRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthRoleDeleteResponse>(Service, "RoleDelete", request, RpcPolicy.Write, cancellationToken);

    /// <summary>Grants a role a permission on a key range.</summary>
    public Task<AuthRoleGrantPermissionResponse> RoleGrantPermissionAsync(
        AuthRoleGrantPermissionRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthRoleGrantPermissionResponse>(Service, "RoleGrantPermission", request, RpcPolicy.Write, cancellationToken);

    /// <summary>Revokes the permission of a role on a key range.</summary>
    public Task<AuthRoleRevokePermissionResponse> RoleRevokePermissionAsync(
        AuthRoleRevokePermissionRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<AuthRoleRevokePermissionResponse>(Service, "RoleRevokePermission", request, RpcPolicy.Write, cancellationToken);
}
