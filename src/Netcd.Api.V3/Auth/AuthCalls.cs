using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Responses;
using Netcd.Mvcc;
using Netcd.Mvcc.Auth;
using Netcd.Server.Auth;
using Netcd.Server.Scheduling;
using Netcd.Wire;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Auth;

/// <summary>The handlers of the Auth service. Reads follow a read index, and need no log entry. Thread-safe.</summary>
internal sealed class AuthCalls(
    Member member, ResponseHeaders headers, RaftRequests raft, CallAuthenticator authenticator, CallAuthorizer authorizer,
    V3Options options)
{
    /// <summary>The limit for all users and roles together.</summary>
    private const long StateBytesMax = 16 * 1024 * 1024;

    /// <summary>The longest key of bbolt. A longer name would stop an etcd that applies the entry.</summary>
    private const int NameBytesMax = 32 * 1024;

    private const long BcryptNs = 100_000_000;

    private V3AuthState Auth => member.V3.Revisions.Auth;

    /// <summary>Logs in a v3 user, or a v2 user while only v2 authentication is on.</summary>
    public async ValueTask<IMessage> AuthenticateAsync(AuthenticateRequest request, V3Call call)
    {
        await raft.WaitForReadIndexAsync(call); // The user or the password may be new.
        var auth = Auth;
        if (!auth.IsEnabled && !AuthRecords.IsEnabledIn(member.Store))
        {
            throw RpcErrors.AuthNotEnabled();
        }

        if (auth.IsEnabled && auth.Users.GetValueOrDefault(request.Name) is { NoPassword: true })
        {
            throw RpcErrors.Of(V3Error.NoPasswordUser);
        }

        var password = Encoding.UTF8.GetBytes(request.Password);
        try
        {
            var token = await authenticator.LogInAsync(Encoding.UTF8.GetBytes(request.Name), password, isV3User: auth.IsEnabled, call);
            return new AuthenticateResponse { Header = headers.AtCurrentRevision(), Token = token };
        }
        finally
        {
            CryptographicOperations.ZeroMemory(password);
        }
    }

    public ValueTask<IMessage> StatusAsync(AuthStatusRequest request, V3Call call)
    {
        var auth = Auth;
        return new(new AuthStatusResponse { Header = headers.AtCurrentRevision(), Enabled = auth.IsEnabled, AuthRevision = auth.Revision });
    }

    /// <summary>The entry has the hash for netcd and etcd 3.5, and the clear text for etcd 3.4, which knows no hash field.</summary>
    public async ValueTask<IMessage> AddUserAsync(AuthUserAddRequest request, V3Call call)
    {
        var entry = new AuthUserAddRequest { Name = request.Name, Options = request.Options ?? new() };
        if (!entry.Options.NoPassword)
        {
            (entry.Password, entry.HashedPassword) = (request.Password, await HashAsync(request.Password));
        }

        return await ChangeAsync(EntryKind.UserAdd, entry, call);
    }

    public async ValueTask<IMessage> ChangePasswordAsync(AuthUserChangePasswordRequest request, V3Call call)
    {
        // etcd 3.4 would hash an empty clear text, and let the user in without a password. So it gets one that nobody knows.
        var isKnown = request.Password.Length > 0;
        var password = isKnown ? request.Password : RandomNumberGenerator.GetHexString(stringLength: 64);
        var hash = isKnown ? await HashAsync(password)
            : request.HashedPassword.Length > 0 ? request.HashedPassword
            : Convert.ToBase64String(Encoding.ASCII.GetBytes(PasswordHash.CreateDummy()));
        var entry = new AuthUserChangePasswordRequest { Name = request.Name, Password = password, HashedPassword = hash };
        return await ChangeAsync(EntryKind.UserChangePassword, entry, call);
    }

    /// <summary>Proposes a change of users or roles. One that would be rejected stays out of the log: etcd 3.4 rejects fewer.</summary>
    public async ValueTask<IMessage> ChangeAsync(EntryKind kind, IMessage request, V3Call call)
    {
        var auth = Auth;
        var change = V3AuthCodec.DecodeChange(kind, request.ToByteArray());
        if (Math.Max(Encoding.UTF8.GetByteCount(change.User), Encoding.UTF8.GetByteCount(change.Role)) > NameBytesMax)
        {
            throw RpcErrors.NameTooLong(NameBytesMax);
        }

        var (next, error) = V3AuthTransition.Of(auth, change, hashPassword: static _ => "");
        if (error is { } rejection)
        {
            throw RpcErrors.Of(rejection);
        }

        if (next.SizeBytes > Math.Max(auth.SizeBytes, StateBytesMax))
        {
            throw RpcErrors.TooManyUsersAndRoles(StateBytesMax);
        }

        var done = await raft.ProposeAsync<V3Result.Done>(kind, request, call);
        return new AuthEnableResponse { Header = headers.At(done.Revision) }; // All these responses are encoded alike: only a header.
    }

    /// <summary>Users may read themselves.</summary>
    public async ValueTask<IMessage> GetUserAsync(AuthUserGetRequest request, V3Call call)
    {
        await authorizer.RequireAsync(call, a => call.Identity.User == request.Name ? null : a.CheckRoot(), isCurrent: true);
        var user = Auth.Users.GetValueOrDefault(request.Name) ?? throw RpcErrors.Of(V3Error.UserNotFound);
        return new AuthUserGetResponse { Header = headers.AtCurrentRevision(), Roles = { user.Roles } };
    }

    /// <summary>Users may read the roles that they have.</summary>
    public async ValueTask<IMessage> GetRoleAsync(AuthRoleGetRequest request, V3Call call)
    {
        await authorizer.RequireAsync(call, a => HasRole(call.Identity.User, request.Role) ? null : a.CheckRoot(), isCurrent: true);
        var role = Auth.Roles.GetValueOrDefault(request.Role) ?? throw RpcErrors.Of(V3Error.RoleNotFound);
        return new AuthRoleGetResponse { Header = headers.AtCurrentRevision(), Perm = { role.Permissions.Select(ToMessage) } };
    }

    public ValueTask<IMessage> ListUsersAsync(AuthUserListRequest request, V3Call call) =>
        new(new AuthUserListResponse { Header = headers.AtCurrentRevision(), Users = { Auth.Users.Keys } });

    public ValueTask<IMessage> ListRolesAsync(AuthRoleListRequest request, V3Call call) =>
        new(new AuthRoleListResponse { Header = headers.AtCurrentRevision(), Roles = { Auth.Roles.Keys } });

    private static Permission ToMessage(V3Permission permission) => new()
    {
        PermType = (Permission.Types.Type)permission.Type,
        Key = ByteString.CopyFrom(permission.Keys.Key.Span),
        RangeEnd = ByteString.CopyFrom(permission.Keys.End.Span),
    };

    private bool HasRole(string? name, string role) => Auth.Users.TryGetValue(name ?? "", out var user) && user.Roles.Contains(role);

    /// <summary>Returns the base64 of a new bcrypt hash.</summary>
    private async ValueTask<string> HashAsync(string password)
    {
        var bytes = Encoding.UTF8.GetBytes(password);
        if (bytes.Length > PasswordHash.KeyBytesMax)
        {
            throw RpcErrors.PasswordTooLong();
        }

        await new LongWork(BcryptNs);
        return Convert.ToBase64String(Encoding.ASCII.GetBytes(PasswordHash.Create(bytes, options.BcryptCost)));
    }
}
