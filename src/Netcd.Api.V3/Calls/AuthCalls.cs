using System.Net;
using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using Netcd.Api.V3.Responses;
using Netcd.Api.V3.Messages;
using Netcd.Http.Requests;
using Netcd.Server.Auth;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Calls;

/// <summary>Identifies the user of a call. The v3 API has no users of its own yet, so it uses the v2 users. Thread-safe.</summary>
/// <param name="member">The member that stores the users.</param>
/// <param name="headers">Builds response headers.</param>
/// <param name="raft">Waits for read indexes.</param>
/// <param name="options">The TTL of tokens, and whether a certificate identifies a user.</param>
/// <param name="logFailedLogin">Logs a failed login: remote address, user name and reason.</param>
internal sealed class AuthCalls(
    Member member, ResponseHeaders headers, RaftRequests raft, V3Options options,
    Action<EndPoint?, ReadOnlySpan<byte>, LoginStatus> logFailedLogin)
{
    private readonly LoginTokens _tokens = new(member.AuthRecords, member.Clock, options.TokenTtl);

    /// <summary>Exchanges a password for a token that every member accepts.</summary>
    public async ValueTask<IMessage> AuthenticateAsync(AuthenticateRequest request, V3Call call)
    {
        await raft.WaitForReadIndexAsync(call); // As in etcd: the user may have just been added.
        if (!AuthRecords.IsEnabledIn(member.Store))
        {
            throw RpcErrors.AuthNotEnabled();
        }

        var password = Encoding.UTF8.GetBytes(request.Password);
        try
        {
            var user = await LogInAsync(Encoding.UTF8.GetBytes(request.Name), password, call.Origin, call.CancellationToken);
            return new AuthenticateResponse
            {
                Header = headers.AtCurrentRevision(),
                Token = _tokens.Issue(user ?? throw RpcErrors.LoginFailed(), password),
            };
        }
        finally
        {
            CryptographicOperations.ZeroMemory(password);
        }
    }

    /// <summary>Rejects the call unless authentication is off or the caller is root.</summary>
    /// <param name="call">The call. The caller's name is recorded on it.</param>
    /// <param name="isLinearizable">Whether to wait for a read index first.</param>
    public async ValueTask RequireRootAsync(V3Call call, bool isLinearizable)
    {
        var failed = isLinearizable ? await member.Proposals.ConfirmLeadershipAsync(CancellationToken.None) : null;
        if (!AuthRecords.IsEnabledIn(member.Store))
        {
            return; // Even without a quorum, as in the v2 API: the change itself then fails with a clearer error.
        }

        if (failed is not null)
        {
            throw RpcErrors.Of(failed);
        }

        var user = await IdentifyAsync(call);
        (call.User, call.RefusedUser) = (user?.Name, null);
        if (user is not { IsRoot: true })
        {
            throw RpcErrors.PermissionDenied();
        }
    }

    /// <summary>
    /// Returns the caller, or null if there are no credentials. Records the name as rejected before the password is checked.
    /// </summary>
    private async ValueTask<AuthUser?> IdentifyAsync(V3Call call)
    {
        var origin = call.Origin;
        var credentials = origin.ReadCredentials();
        if (credentials.Length == 0)
        {
            return options.ClientCertAuth ? member.AuthRecords.FindFirstUser(origin.CommonNames) : null;
        }

        try
        {
            if (BasicCredentials.TryRead(credentials, credentials, out var name, out var password))
            {
                call.RefusedUser = Encoding.UTF8.GetString(name);
                return await LogInAsync(name, password, origin, CancellationToken.None) ?? throw RpcErrors.LoginFailed();
            }

            if (_tokens.Decrypt(credentials) is not { } token)
            {
                throw RpcErrors.InvalidToken();
            }

            call.RefusedUser = Encoding.UTF8.GetString(token.Name);
            var login = LogInAsync(token.Name, token.Password.Span, origin, CancellationToken.None);
            CryptographicOperations.ZeroMemory(token.Password.Span); // A queued check has its own copy.
            return await login ?? throw RpcErrors.InvalidToken();
        }
        finally
        {
            CryptographicOperations.ZeroMemory(credentials);
        }
    }

    /// <summary>Verifies a password. Returns null if the name or password is wrong.</summary>
    private ValueTask<AuthUser?> LogInAsync(
        ReadOnlySpan<byte> name, ReadOnlySpan<byte> password, CallMetadata origin,
        CancellationToken cancellationToken) => CompleteLoginAsync(
        name.ToArray(),
        origin,
        member.Passwords.CheckAsync(
            name,
            password,
            (origin.Remote, cancellationToken),
            static from => from.Remote is IPEndPoint remote ? LoginOrigin.Of(remote.Address) : default,
            static from => from.cancellationToken));

    private async ValueTask<AuthUser?> CompleteLoginAsync(byte[] name, CallMetadata origin, ValueTask<LoginResult> checking)
    {
        var login = await checking;
        if (login.Status != LoginStatus.Verified)
        {
            logFailedLogin(origin.Remote, name, login.Status);
        }

        return login.Status == LoginStatus.TooMany ? throw RpcErrors.TooManyLogins() : login.User;
    }
}
