using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Auth;

/// <summary>Manages v3 users, roles and permissions.</summary>
public interface IV3AuthClient
{
    /// <summary>Enables authentication. The user root must exist and have the role root.</summary>
    Task<AuthEnableResponse> EnableAsync(CancellationToken cancellationToken = default);

    /// <summary>Disables authentication.</summary>
    Task<AuthDisableResponse> DisableAsync(CancellationToken cancellationToken = default);

    /// <summary>Returns whether authentication is enabled. etcd has this call since 3.5.</summary>
    Task<AuthStatusResponse> StatusAsync(CancellationToken cancellationToken = default);

    /// <summary>Creates a user.</summary>
    Task<AuthUserAddResponse> UserAddAsync(AuthUserAddRequest request, CancellationToken cancellationToken = default);

    /// <summary>Returns the roles of a user.</summary>
    Task<AuthUserGetResponse> UserGetAsync(AuthUserGetRequest request, CancellationToken cancellationToken = default);

    /// <summary>Lists the users.</summary>
    Task<AuthUserListResponse> UserListAsync(CancellationToken cancellationToken = default);

    /// <summary>Deletes a user.</summary>
    Task<AuthUserDeleteResponse> UserDeleteAsync(AuthUserDeleteRequest request, CancellationToken cancellationToken = default);

    /// <summary>Changes the password of a user.</summary>
    Task<AuthUserChangePasswordResponse> UserChangePasswordAsync(
        AuthUserChangePasswordRequest request, CancellationToken cancellationToken = default);

    /// <summary>Grants a role to a user.</summary>
    Task<AuthUserGrantRoleResponse> UserGrantRoleAsync(AuthUserGrantRoleRequest request, CancellationToken cancellationToken = default);

    /// <summary>Revokes a role from a user.</summary>
    Task<AuthUserRevokeRoleResponse> UserRevokeRoleAsync(AuthUserRevokeRoleRequest request, CancellationToken cancellationToken = default);

    /// <summary>Creates a role.</summary>
    Task<AuthRoleAddResponse> RoleAddAsync(AuthRoleAddRequest request, CancellationToken cancellationToken = default);

    /// <summary>Returns the permissions of a role.</summary>
    Task<AuthRoleGetResponse> RoleGetAsync(AuthRoleGetRequest request, CancellationToken cancellationToken = default);

    /// <summary>Lists the roles.</summary>
    Task<AuthRoleListResponse> RoleListAsync(CancellationToken cancellationToken = default);

    /// <summary>Deletes a role.</summary>
    Task<AuthRoleDeleteResponse> RoleDeleteAsync(AuthRoleDeleteRequest request, CancellationToken cancellationToken = default);

    /// <summary>Grants a role a permission on a key range.</summary>
    Task<AuthRoleGrantPermissionResponse> RoleGrantPermissionAsync(
        AuthRoleGrantPermissionRequest request, CancellationToken cancellationToken = default);

    /// <summary>Revokes the permission of a role on a key range.</summary>
    Task<AuthRoleRevokePermissionResponse> RoleRevokePermissionAsync(
        AuthRoleRevokePermissionRequest request, CancellationToken cancellationToken = default);
}
