using System.Collections.Immutable;
using System.Text;
using Microsoft.Extensions.Logging;
using Netcd.Server.Proposals;

namespace Netcd.Server.Auth;

/// <summary>
/// Changes users, roles and the auth switch, with etcd's checks and messages. Thread-safe: changes requested at this member are
/// serialized. A change that conflicts with another member's is retried on the new state, so no update is lost. The caller owns the
/// passwords and may zero them once the change completes.
/// </summary>
public sealed class AuthAdmin(Proposer proposals, AuthRecords records, ILogger logger)
{
    private readonly AuthCommands _commands = new(proposals);
    private Task _previousChange = Task.CompletedTask;

    public Task<AuthResult<bool>> EnableAsync() => SerializeAsync(async () =>
    {
        await _commands.CatchUpAsync();
        if (records.IsEnabled)
        {
            return Rejected<bool>(AuthErrorKind.Conflict, "already enabled");
        }

        if (records.FindUser("root"u8) is null)
        {
            return Rejected<bool>(AuthErrorKind.Conflict, "No root user available, please create one");
        }

        if (records.FindRole("guest"u8) is null)
        {
            MemberLog.CreatesGuestRole(logger);
            await _commands.CreateAsync(AuthKeys.Roles, AuthRole.GuestName, AuthJson.ToStoredJson(AuthRole.DefaultGuest));
        }

        await _commands.SetEnabledAsync(isEnabled: true);
        MemberLog.AuthEnabled(logger);
        return Done(true);
    });

    public Task<AuthResult<bool>> DisableAsync() => SerializeAsync(async () =>
    {
        await _commands.CatchUpAsync();
        if (!records.IsEnabled)
        {
            return Rejected<bool>(AuthErrorKind.Conflict, "already disabled");
        }

        await _commands.SetEnabledAsync(isEnabled: false);
        MemberLog.AuthDisabled(logger);
        return Done(true);
    });

    /// <summary>Creates a user with the given roles.</summary>
    public Task<AuthResult<AuthUser>> CreateUserAsync(AuthUser user, ReadOnlyMemory<byte> password) =>
        SerializeAsync(() => CreateAsync(user, password));

    /// <summary>Creates a user without roles, or changes the password of an existing user.</summary>
    public Task<AuthResult<AuthUser>> CreateOrUpdateUserAsync(AuthUser user, ReadOnlyMemory<byte> password) =>
        SerializeAsync(async () =>
        {
            await _commands.CatchUpAsync();
            if (FindUser(user.Name) is not null)
            {
                return await UpdateAsync(user.Name, password, grant: [], revoke: []);
            }

            var created = await CreateAsync(user, password);
            return created is AuthResult<AuthUser>.Done done ? done with { IsNew = true } : created;
        });

    /// <summary>Grants and revokes roles, and changes the password unless it is empty.</summary>
    public Task<AuthResult<AuthUser>> UpdateUserAsync(
        string name, ReadOnlyMemory<byte> password, ImmutableArray<string> grant, ImmutableArray<string> revoke) =>
        SerializeAsync(() => UpdateAsync(name, password, grant, revoke));

    public Task<AuthResult<bool>> DeleteUserAsync(byte[] name) => SerializeAsync(async () =>
    {
        await _commands.CatchUpAsync();
        var displayName = Encoding.UTF8.GetString(name);
        if (records.IsEnabled && displayName == AuthUser.RootName)
        {
            return Rejected<bool>(AuthErrorKind.Forbidden, "Cannot delete root user while auth is enabled.");
        }

        if (!await _commands.DeleteAsync(AuthKeys.Users, name))
        {
            return NotFound("User "u8, name, " does not exist"u8);
        }

        MemberLog.UserDeleted(logger, displayName);
        return Done(true);
    });

    public Task<AuthResult<AuthRole>> CreateRoleAsync(AuthRole role) => SerializeAsync(async () =>
    {
        if (role.Name == AuthRole.RootName)
        {
            return RootRoleRejected<AuthRole>();
        }

        if (!await _commands.CreateAsync(AuthKeys.Roles, role.Name, AuthJson.ToStoredJson(role)))
        {
            return Rejected<AuthRole>(AuthErrorKind.Conflict, $"Role {role.Name} already exists.");
        }

        MemberLog.RoleCreated(logger, role.Name);
        return new AuthResult<AuthRole>.Done(role, IsNew: true);
    });

    public Task<AuthResult<AuthRole>> UpdateRoleAsync(string name, KeyPermissions? grant, KeyPermissions? revoke) =>
        SerializeAsync(async () =>
    {
        if (name == AuthRole.RootName)
        {
            return RootRoleRejected<AuthRole>();
        }

        var key = Encoding.UTF8.GetBytes(name);
        while (true)
        {
            await _commands.CatchUpAsync();
            // Read the version first, so that a change between the two reads makes the replacement fail.
            var version = records.VersionOfRole(key);
            if (records.FindRole(key) is not { } old)
            {
                return Rejected<AuthRole>(AuthErrorKind.NotFound, $"Role {name} does not exist.");
            }

            if (!old.Permissions.TryChange(grant, revoke, out var permissions, out var problem))
            {
                return Rejected<AuthRole>(AuthErrorKind.Conflict, problem);
            }

            if (old.Permissions.IsSameAs(permissions) && old.Grant is null && old.Revoke is null)
            {
                return Rejected<AuthRole>(AuthErrorKind.Invalid, "Role not updated. Use grant/revoke to update the role.");
            }

            var role = new AuthRole { Name = name, Permissions = permissions };
            if (await _commands.ReplaceAsync(AuthKeys.Roles, name, version, AuthJson.ToStoredJson(role)))
            {
                MemberLog.RoleUpdated(logger, name);
                return Done(role);
            }
        }
    });

    public Task<AuthResult<bool>> DeleteRoleAsync(byte[] name) => SerializeAsync(async () =>
    {
        var displayName = Encoding.UTF8.GetString(name);
        if (displayName == AuthRole.RootName)
        {
            return RootRoleRejected<bool>();
        }

        if (!await _commands.DeleteAsync(AuthKeys.Roles, name))
        {
            return NotFound("Role "u8, name, " doesn't exist."u8);
        }

        MemberLog.RoleDeleted(logger, displayName);
        return Done(true);
    });

    private async Task<AuthResult<AuthUser>> CreateAsync(AuthUser user, ReadOnlyMemory<byte> password)
    {
        if (password.IsEmpty)
        {
            return Rejected<AuthUser>(
                AuthErrorKind.Invalid, $"Cannot create user {user.Name} with an empty password");
        }

        var created = user.WithRootRole() with { PasswordHash = await HashAsync(password) };
        if (!await _commands.CreateAsync(AuthKeys.Users, user.Name, AuthJson.ToStoredJson(created)))
        {
            return Rejected<AuthUser>(AuthErrorKind.Conflict, $"User {user.Name} already exists.");
        }

        MemberLog.UserCreated(logger, user.Name);
        return Done(created);
    }

    private async Task<AuthResult<AuthUser>> UpdateAsync(
        string name, ReadOnlyMemory<byte> password, ImmutableArray<string> grant, ImmutableArray<string> revoke)
    {
        var key = Encoding.UTF8.GetBytes(name);
        string? hash = null;
        while (true)
        {
            await _commands.CatchUpAsync();
            // Read the version first, so that a change between the two reads makes the replacement fail.
            var version = records.VersionOfUser(key);
            if (records.FindUser(key)?.User is not { } old)
            {
                return Rejected<AuthUser>(AuthErrorKind.NotFound, $"User {name} does not exist.");
            }

            if (!NameSet.TryChange(old.Roles, grant, revoke, out var roles, out var granted, out var revoked))
            {
                return Rejected<AuthUser>(AuthErrorKind.Conflict, granted is not null
                    ? $"Granting duplicate role {granted} for user {name}"
                    : $"Revoking ungranted role {revoked} for user {name}");
            }

            if (password.IsEmpty && NameSet.AreSame(old.Roles, roles))
            {
                return Rejected<AuthUser>(
                    AuthErrorKind.Invalid, "User not updated. Use grant/revoke/password to update the user.");
            }

            if (!password.IsEmpty)
            {
                hash ??= await HashAsync(password);
            }

            var updated = old with { Roles = roles, PasswordHash = hash ?? old.PasswordHash };
            if (await _commands.ReplaceAsync(AuthKeys.Users, name, version, AuthJson.ToStoredJson(updated)))
            {
                MemberLog.UserUpdated(logger, name);
                return Done(updated);
            }
        }
    }

    private AuthUser? FindUser(string name) => records.FindUser(Encoding.UTF8.GetBytes(name))?.User;

    private static Task<string> HashAsync(ReadOnlyMemory<byte> password) =>
        Task.Run(() => PasswordHash.Create(password.Span));

    private async Task<AuthResult<T>> SerializeAsync<T>(Func<Task<AuthResult<T>>> change)
    {
        var completion = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await Interlocked.Exchange(ref _previousChange, completion.Task);
        try
        {
            return await change();
        }
        catch (AuthNotReplicatedException failure)
        {
            return new AuthResult<T>.Failed(failure.Message);
        }
        finally
        {
            completion.SetResult();
        }
    }

    private static AuthResult<T> Done<T>(T value) => new AuthResult<T>.Done(value, IsNew: false);

    private static AuthResult<T> Rejected<T>(AuthErrorKind reason, string message) =>
        new AuthResult<T>.Rejected(reason, Encoding.UTF8.GetBytes(message));

    private static AuthResult<bool>.Rejected NotFound(ReadOnlySpan<byte> before, byte[] name, ReadOnlySpan<byte> after) =>
        new(AuthErrorKind.NotFound, (byte[])[.. before, .. name, .. after]);

    private static AuthResult<T> RootRoleRejected<T>() =>
        Rejected<T>(AuthErrorKind.Forbidden, "Cannot modify role root: is root role.");
}
