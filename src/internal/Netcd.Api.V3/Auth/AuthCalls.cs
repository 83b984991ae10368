using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Responses;
using Netcd.Mvcc;
using Netcd.Mvcc.Auth;
using Netcd.Server.Admission;
using Netcd.Server.Logging;
using Netcd.Server.Scheduling;
using Netcd.Server.V2.Auth;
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

    private V3AuthState Auth => member.V3.Store.Auth;

    /// <summary>Whether anybody may ask if authentication is on.</summary>
    public bool IsStatusOpen => member.Version.Features.HasOpenAuthStatus;

    /// <summary>Logs in a v3 user, or a v2 user while only v2 authentication is on.</summary>
    public async ValueTask<V3Response> AuthenticateAsync(V3AuthChange request, V3Call call)
    {
        await raft.WaitForReadIndexAsync(call); // The user or the password may be new.
        var auth = Auth;
        if (!auth.IsEnabled && !V2AuthRecords.IsEnabledIn(member.V2Store))
        {
            throw RpcErrors.AuthNotEnabled();
        }

        if (auth.IsEnabled && auth.Users.GetValueOrDefault(request.User) is { NoPassword: true })
        {
            throw RpcErrors.Of(V3Error.NoPasswordUser);
        }

        var token = await authenticator.LogInAsync(AuthName.Encode(request.User), request.Password, isV3User: auth.IsEnabled, call);
        return new MessageResponse(new AuthenticateResponse { Header = headers.AtCurrentRevision(), Token = token });
    }

    public ValueTask<IMessage> StatusAsync(AuthStatusRequest request, V3Call call)
    {
        var auth = Auth;
        return new(new AuthStatusResponse { Header = headers.AtCurrentRevision(), Enabled = auth.IsEnabled, AuthRevision = auth.Revision });
    }

    /// <summary>The change has the hash for netcd and etcd 3.5, and a clear text for etcd 3.4, which knows no hash field.</summary>
    public async ValueTask<V3Response> AddUserAsync(V3AuthChange request, V3Call call) => await ChangeAsync(
        request switch
        {
            { NoPassword: true } => request with { Password = default, HashedPassword = "" },
            { Password.IsEmpty: true, HashedPassword.Length: > 0 } => request with { Password = AuthEntries.CreateUnknownPassword() },
            _ => request with { HashedPassword = await HashAsync(request.Password, call) },
        },
        call);

    public async ValueTask<V3Response> ChangePasswordAsync(V3AuthChange request, V3Call call)
    {
        var isKnown = !request.Password.IsEmpty;
        if ((isKnown || request.HashedPassword.Length > 0) && Auth.Users.GetValueOrDefault(request.User) is { NoPassword: true })
        {
            throw RpcErrors.UserTakesNoPassword();
        }

        var password = isKnown ? request.Password : AuthEntries.CreateUnknownPassword();
        var hash = isKnown ? await HashAsync(password, call)
            : request.HashedPassword.Length > 0 ? request.HashedPassword
            : Convert.ToBase64String(Encoding.ASCII.GetBytes(PasswordHash.CreateDummy()));
        return await ChangeAsync(request with { Password = password, HashedPassword = hash }, call);
    }

    /// <summary>Proposes a change of users or roles. One that would be rejected stays out of the log: etcd 3.4 rejects fewer.</summary>
    public async ValueTask<V3Response> ChangeAsync(V3AuthChange change, V3Call call)
    {
        var auth = Auth;
        if (Math.Max(AuthName.Encode(change.User).Length, AuthName.Encode(change.Role).Length) > NameBytesMax)
        {
            throw member.Guards.Report(Guard.FixedLimit, RpcErrors.NameTooLong(NameBytesMax));
        }

        var (next, error) = V3AuthTransition.Of(auth, change, hashPassword: static _ => "");
        if (error is { } rejection)
        {
            throw RpcErrors.Of(rejection);
        }

        if (next.SizeBytes > Math.Max(auth.SizeBytes, StateBytesMax))
        {
            throw member.Guards.Report(Guard.FixedLimit, RpcErrors.TooManyUsersAndRoles(StateBytesMax));
        }

        if (change is { Kind: EntryKind.RoleGrantPermission, Permission: { } granted }
            && auth.Roles[change.Role].MustRevokeBefore(granted, member.V3.EtcdRelease))
        {
            // A client that gives up must not leave the role without the permission. Only a revocation that is lost ends with it.
            call.Requester = call.Requester with { Left = call.CancellationToken };
            call.CancellationToken = CancellationToken.None;
            await RevokeBeforeAsync(change, call);
            call.Requester = call.Requester with { Left = CancellationToken.None };
        }

        var entry = await AuthEntries.EncodeAsync(change, member, call.CancellationToken);
        var done = await raft.ProposeAsync<V3Result.Done>(change.Kind, entry, call);
        return new MessageResponse(new AuthEnableResponse { Header = headers.At(done.Revision) }); // All these responses are encoded alike.
    }

    /// <summary>Users may read themselves.</summary>
    public async ValueTask<V3Response> GetUserAsync(V3AuthChange request, V3Call call)
    {
        await authorizer.RequireAsync(call, a => call.Identity.User == request.User ? null : a.CheckRoot(), skipsRecheck: true);
        var user = Auth.Users.GetValueOrDefault(request.User) ?? throw RpcErrors.Of(V3Error.UserNotFound);
        return new NamesResponse(headers.AtCurrentRevision(), user.Roles);
    }

    /// <summary>Users may read the roles that they have.</summary>
    public async ValueTask<V3Response> GetRoleAsync(V3AuthChange request, V3Call call)
    {
        await authorizer.RequireAsync(call, a => HasRole(call.Identity.User, request.Role) ? null : a.CheckRoot(), skipsRecheck: true);
        var role = Auth.Roles.GetValueOrDefault(request.Role) ?? throw RpcErrors.Of(V3Error.RoleNotFound);
        return new MessageResponse(
            new AuthRoleGetResponse { Header = headers.AtCurrentRevision(), Perm = { role.Permissions.Select(ToMessage) } });
    }

    public ValueTask<V3Response> ListUsersAsync(V3AuthChange request, V3Call call) =>
        new(new NamesResponse(headers.AtCurrentRevision(), Auth.Users.Keys));

    public ValueTask<V3Response> ListRolesAsync(V3AuthChange request, V3Call call) =>
        new(new NamesResponse(headers.AtCurrentRevision(), Auth.Roles.Keys));

    private static Permission ToMessage(V3Permission permission) => new()
    {
        PermType = (Permission.Types.Type)permission.Type,
        Key = ByteString.CopyFrom(permission.Keys.Key.Span),
        RangeEnd = ByteString.CopyFrom(permission.Keys.End.Span),
    };

    private bool HasRole(string? name, string role) => Auth.Users.TryGetValue(name ?? "", out var user) && user.Roles.Contains(role);

    /// <summary>Returns the base64 of a new bcrypt hash.</summary>
    private async ValueTask<string> HashAsync(ReadOnlyMemory<byte> password, V3Call call)
    {
        if (password.Length > PasswordHash.KeyBytesMax)
        {
            throw RpcErrors.PasswordTooLong();
        }

        await member.Threads.SwitchFor(LongWork.ForPasswordHash, call.CancellationToken);
        var cost = member.SaferSettings.RaiseBcryptCost(options.BcryptCost);
        return Convert.ToBase64String(Encoding.ASCII.GetBytes(PasswordHash.Create(password.Span, cost)));
    }

    private async Task RevokeBeforeAsync(V3AuthChange grant, V3Call call)
    {
        var revocation = grant with { Kind = EntryKind.RoleRevokePermission };
        try
        {
            await raft.ProposeAsync<V3Result.Done>(revocation.Kind, V3AuthCodec.EncodeChange(revocation), call);
        }
        catch (RpcException failure) when (failure.Status.Detail == RpcErrors.Of(V3Error.PermissionNotGranted).Status.Detail)
        {
            // A concurrent call has revoked it.
        }
    }
}
