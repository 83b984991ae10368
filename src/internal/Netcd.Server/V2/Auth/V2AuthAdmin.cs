using System.Collections.Immutable;
using System.Text;
using Microsoft.Extensions.Logging;
using Netcd.Server.Admission;
using Netcd.Server.Logging;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;

namespace Netcd.Server.V2.Auth;

/// <summary>
/// Changes users, roles and the auth switch, with etcd's checks and messages. Thread-safe: changes requested at this member are
/// serialized. A change that conflicts with another member's is retried on the new state, so no update is lost. The caller owns the
/// passwords and may zero them once the change completes.
/// </summary>
public sealed class V2AuthAdmin(Proposer proposals, V2AuthRecords records, IMemberThreads threads, ILogger logger)
{
    /// <summary>A change fails unbegun if so many have failed while it waited. A single failure may be just a leader change.</summary>
    private const int FailuresAheadMax = 2;

    private readonly V2AuthCommands _commands = new(proposals, records);
    private Task _previousChange = Task.CompletedTask;
    private ProposalResult.Failed _lastFailure = ProposalResult.TimedOut;
    private int _failureCount;

    public Task<V2AuthResult<bool>> EnableAsync() => SerializeAsync(async () =>
    {
        await _commands.CatchUpAsync();
        if (records.IsEnabled)
        {
            return Rejected<bool>(V2AuthErrorKind.Conflict, "already enabled");
        }

        if (records.FindUser("root"u8) is null)
        {
            return Rejected<bool>(V2AuthErrorKind.Conflict, "No root user available, please create one");
        }

        if (records.FindRole("guest"u8) is null)
        {
            MemberLog.CreatesGuestRole(logger);
            await _commands.CreateAsync(V2AuthKeys.Roles, V2Role.GuestName, V2AuthJson.ToStoredJson(V2Role.DefaultGuest));
        }

        await _commands.SetEnabledAsync(isEnabled: true);
        MemberLog.AuthEnabled(logger);
        return Done(true);
    });

    public Task<V2AuthResult<bool>> DisableAsync() => SerializeAsync(async () =>
    {
        await _commands.CatchUpAsync();
        if (!records.IsEnabled)
        {
            return Rejected<bool>(V2AuthErrorKind.Conflict, "already disabled");
        }

        await _commands.SetEnabledAsync(isEnabled: false);
        MemberLog.AuthDisabled(logger);
        return Done(true);
    });

    /// <summary>Creates a user with the given roles.</summary>
    public Task<V2AuthResult<UserAccount>> CreateUserAsync(UserAccount user, ReadOnlyMemory<byte> password) =>
        SerializeAsync(() => CreateAsync(user, password));

    /// <summary>Creates a user without roles, or changes the password of an existing user.</summary>
    public Task<V2AuthResult<UserAccount>> CreateOrUpdateUserAsync(UserAccount user, ReadOnlyMemory<byte> password) =>
        SerializeAsync(async () =>
        {
            await _commands.CatchUpAsync();
            if (FindUser(user.Name) is not null)
            {
                return await UpdateAsync(user.Name, password, grant: [], revoke: []);
            }

            var created = await CreateAsync(user, password);
            return created is V2AuthResult<UserAccount>.Done done ? done with { IsNew = true } : created;
        });

    /// <summary>Grants and revokes roles, and changes the password unless it is empty.</summary>
    public Task<V2AuthResult<UserAccount>> UpdateUserAsync(
        string name, ReadOnlyMemory<byte> password, ImmutableArray<string> grant, ImmutableArray<string> revoke) =>
        SerializeAsync(() => UpdateAsync(name, password, grant, revoke));

    public Task<V2AuthResult<bool>> DeleteUserAsync(byte[] name) => SerializeAsync(async () =>
    {
        await _commands.CatchUpAsync();
        var displayName = Encoding.UTF8.GetString(name);
        if (records.IsEnabled && displayName == UserAccount.RootName)
        {
            return Rejected<bool>(V2AuthErrorKind.Forbidden, "Cannot delete root user while auth is enabled.");
        }

        if (!await _commands.DeleteAsync(V2AuthKeys.Users, name))
        {
            return NotFound("User "u8, name, " does not exist"u8);
        }

        MemberLog.UserDeleted(logger, displayName);
        return Done(true);
    });

    public Task<V2AuthResult<V2Role>> CreateRoleAsync(V2Role role) => SerializeAsync(async () =>
    {
        if (role.Name == V2Role.RootName)
        {
            return RootRoleRejected<V2Role>();
        }

        if (!await _commands.CreateAsync(V2AuthKeys.Roles, role.Name, V2AuthJson.ToStoredJson(role)))
        {
            return Rejected<V2Role>(V2AuthErrorKind.Conflict, $"Role {role.Name} already exists.");
        }

        MemberLog.RoleCreated(logger, role.Name);
        return new V2AuthResult<V2Role>.Done(role, IsNew: true);
    });

    public Task<V2AuthResult<V2Role>> UpdateRoleAsync(string name, V2KeyPermissions? grant, V2KeyPermissions? revoke) =>
        SerializeAsync(async () =>
    {
        if (name == V2Role.RootName)
        {
            return RootRoleRejected<V2Role>();
        }

        var key = Encoding.UTF8.GetBytes(name);
        while (true)
        {
            await _commands.CatchUpAsync();
            // Read the version first, so that a change between the two reads makes the replacement fail.
            var version = records.VersionOfRole(key);
            if (records.FindRole(key) is not { } old)
            {
                return Rejected<V2Role>(V2AuthErrorKind.NotFound, $"Role {name} does not exist.");
            }

            if (!old.Permissions.TryChange(grant, revoke, out var permissions, out var problem))
            {
                return Rejected<V2Role>(V2AuthErrorKind.Conflict, problem);
            }

            if (old.Permissions.IsSameAs(permissions) && old.Grant is null && old.Revoke is null)
            {
                return Rejected<V2Role>(V2AuthErrorKind.Invalid, "Role not updated. Use grant/revoke to update the role.");
            }

            var role = new V2Role { Name = name, Permissions = permissions };
            if (await _commands.ReplaceAsync(V2AuthKeys.Roles, name, version, V2AuthJson.ToStoredJson(role)))
            {
                MemberLog.RoleUpdated(logger, name);
                return Done(role);
            }
        }
    });

    public Task<V2AuthResult<bool>> DeleteRoleAsync(byte[] name) => SerializeAsync(async () =>
    {
        var displayName = Encoding.UTF8.GetString(name);
        if (displayName == V2Role.RootName)
        {
            return RootRoleRejected<bool>();
        }

        if (!await _commands.DeleteAsync(V2AuthKeys.Roles, name))
        {
            return NotFound("Role "u8, name, " doesn't exist."u8);
        }

        MemberLog.RoleDeleted(logger, displayName);
        return Done(true);
    });

    private async Task<V2AuthResult<UserAccount>> CreateAsync(UserAccount user, ReadOnlyMemory<byte> password)
    {
        if (password.IsEmpty)
        {
            return Rejected<UserAccount>(
                V2AuthErrorKind.Invalid, $"Cannot create user {user.Name} with an empty password");
        }

        var created = user.WithRootRole() with { PasswordHash = await HashAsync(password) };
        if (!await _commands.CreateAsync(V2AuthKeys.Users, user.Name, V2AuthJson.ToStoredJson(created)))
        {
            return Rejected<UserAccount>(V2AuthErrorKind.Conflict, $"User {user.Name} already exists.");
        }

        MemberLog.UserCreated(logger, user.Name);
        return Done(created);
    }

    private async Task<V2AuthResult<UserAccount>> UpdateAsync(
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
                return Rejected<UserAccount>(V2AuthErrorKind.NotFound, $"User {name} does not exist.");
            }

            if (!NameSet.TryChange(old.Roles, grant, revoke, out var roles, out var granted, out var revoked))
            {
                return Rejected<UserAccount>(V2AuthErrorKind.Conflict, granted is not null
                    ? $"Granting duplicate role {granted} for user {name}"
                    : $"Revoking ungranted role {revoked} for user {name}");
            }

            if (password.IsEmpty && NameSet.AreSame(old.Roles, roles))
            {
                return Rejected<UserAccount>(
                    V2AuthErrorKind.Invalid, "User not updated. Use grant/revoke/password to update the user.");
            }

            if (!password.IsEmpty)
            {
                hash ??= await HashAsync(password);
            }

            var updated = old with { Roles = roles, PasswordHash = hash ?? old.PasswordHash };
            if (await _commands.ReplaceAsync(V2AuthKeys.Users, name, version, V2AuthJson.ToStoredJson(updated)))
            {
                MemberLog.UserUpdated(logger, name);
                return Done(updated);
            }
        }
    }

    private UserAccount? FindUser(string name) => records.FindUser(Encoding.UTF8.GetBytes(name))?.User;

    private async Task<string> HashAsync(ReadOnlyMemory<byte> password)
    {
        await threads.SwitchFor(LongWork.ForPasswordHash, CancellationToken.None);
        return PasswordHash.Create(password.Span);
    }

    private async Task<V2AuthResult<T>> SerializeAsync<T>(Func<Task<V2AuthResult<T>>> change)
    {
        var completion = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var failuresBefore = Volatile.Read(ref _failureCount);
        await Interlocked.Exchange(ref _previousChange, completion.Task);
        try
        {
            // Without a quorum, each queued change would take a timeout of its own, and apply long after its client has left.
            return _failureCount - failuresBefore < FailuresAheadMax ? await change() : new V2AuthResult<T>.Failed(_lastFailure);
        }
        catch (V2AuthNotReplicatedException exception)
        {
            if (!exception.Failure.IsRefusal)
            {
                _lastFailure = exception.Failure;
                _failureCount++;
            }

            return new V2AuthResult<T>.Failed(exception.Failure);
        }
        finally
        {
            completion.SetResult();
        }
    }

    private static V2AuthResult<T> Done<T>(T value) => new V2AuthResult<T>.Done(value, IsNew: false);

    private static V2AuthResult<T> Rejected<T>(V2AuthErrorKind reason, string message) =>
        new V2AuthResult<T>.Rejected(reason, Encoding.UTF8.GetBytes(message));

    private static V2AuthResult<bool>.Rejected NotFound(ReadOnlySpan<byte> before, byte[] name, ReadOnlySpan<byte> after) =>
        new(V2AuthErrorKind.NotFound, (byte[])[.. before, .. name, .. after]);

    private static V2AuthResult<T> RootRoleRejected<T>() =>
        Rejected<T>(V2AuthErrorKind.Forbidden, "Cannot modify role root: is root role.");
}
