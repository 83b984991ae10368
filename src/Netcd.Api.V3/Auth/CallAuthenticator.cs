using System.Net;
using System.Security.Cryptography;
using System.Text;
using Netcd.Api.V3.Calls;
using Netcd.Http.Requests;
using Netcd.Server.Auth;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Auth;

/// <summary>Identifies the caller by a token, Basic credentials or a client certificate, in this order. Thread-safe.</summary>
/// <param name="member">Has the users of both APIs.</param>
/// <param name="options">Says which tokens and certificates count.</param>
/// <param name="logFailedLogin">Logs the address, user name and status of a failed login.</param>
internal sealed class CallAuthenticator(Member member, V3Options options, Action<EndPoint?, ReadOnlySpan<byte>, LoginStatus> logFailedLogin)
{
    private readonly SimpleTokens _tokens = new(member, options);
    private readonly JwtTokens? _jwts = options.JwtKey is { } key ? new(key, options.JwtTtl, member.Clock) : null;

    /// <summary>Verifies a password and issues a token.</summary>
    /// <exception cref="Grpc.Core.RpcException">The login failed.</exception>
    public async ValueTask<string> LogInAsync(byte[] name, byte[] password, bool isV3User, V3Call call)
    {
        var user = await VerifyPasswordAsync(name, password, isV3User, call);

        // A JWT does not say which API its user belongs to, so a v2 user always gets a simple token.
        return isV3User && _jwts is not null ? IssueJwt(_jwts, user) : await _tokens.IssueAsync(user, isV3User, call.CancellationToken);
    }

    /// <summary>Identifies a v3 user. Returns null for a caller without credentials.</summary>
    /// <exception cref="Grpc.Core.RpcException">The credentials are not valid.</exception>
    public async ValueTask<Principal?> IdentifyV3Async(V3Call call) =>
        VerifyJwt(call) is { } principal ? principal
        : await IdentifyAsync(call, isV3User: true) is { } user ? new Principal(user.Name)
        : options.ClientCertAuth && call.Origin is { IgnoresCertificate: false, CommonNames: [var name, ..] } ? new Principal(name)
        : null;

    /// <summary>Identifies a v2 user. Returns null for a caller without credentials.</summary>
    /// <exception cref="Grpc.Core.RpcException">The credentials are not valid.</exception>
    public async ValueTask<AuthUser?> IdentifyV2Async(V3Call call) =>
        await IdentifyAsync(call, isV3User: false)
            ?? (options.ClientCertAuth ? member.AuthRecords.FindFirstUser(call.Origin.CommonNames) : null);

    /// <summary>Returns the v3 user of a token, by the local state. Null if the token is not valid.</summary>
    public string? FindTokenUser(byte[] credentials)
    {
        var token = TokenOf(credentials);
        return _jwts?.Verify(token)?.User ?? _tokens.Verify(token, member.V3.Users)?.Name;
    }

    /// <summary>Signs the current auth revision, unless the password has changed since it was verified.</summary>
    private string IssueJwt(JwtTokens jwts, AuthUser user)
    {
        var auth = member.V3.Revisions.Auth;
        return auth.Users.GetValueOrDefault(user.Name)?.PasswordHash != user.PasswordHash ? throw RpcErrors.LoginFailed()
            : jwts.CanIssue ? jwts.Issue(user.Name, auth.Revision)
            : throw RpcErrors.VerifyOnlyKey();
    }

    /// <summary>Returns null for all but a valid JWT. An invalid one then fails as a simple token.</summary>
    private Principal? VerifyJwt(V3Call call)
    {
        if (_jwts is null)
        {
            return null;
        }

        var credentials = call.Origin.ReadCredentials();
        var principal = credentials.Contains((byte)'.') ? _jwts.Verify(TokenOf(credentials)) : null; // Basic credentials have no dot.
        CryptographicOperations.ZeroMemory(credentials);
        return principal;
    }

    private async ValueTask<AuthUser?> IdentifyAsync(V3Call call, bool isV3User)
    {
        var credentials = call.Origin.ReadCredentials();
        try
        {
            return credentials.Length == 0 ? null
                : BasicCredentials.TryRead(credentials, credentials, out var name, out var password)
                    ? await VerifyPasswordAsync(name, password, isV3User, call)
                : await VerifyTokenAsync(TokenOf(credentials), isV3User ? member.V3.Users : member.AuthRecords, call);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(credentials);
        }
    }

    private static string TokenOf(ReadOnlySpan<byte> credentials) => Encoding.Latin1.GetString(
        credentials.Length > 7 && Ascii.EqualsIgnoreCase(credentials[..7], "Bearer "u8) ? credentials[7..] : credentials);

    private async ValueTask<AuthUser> VerifyTokenAsync(string token, IUserDirectory users, V3Call call)
    {
        if (_tokens.Verify(token, users) is { } user)
        {
            return user;
        }

        if (_tokens.IsAheadOfLog(token) && await member.Proposals.ConfirmLeadershipAsync(call.CancellationToken) is { } failed)
        {
            throw RpcErrors.Of(failed);
        }

        return _tokens.Verify(token, users) ?? throw RpcErrors.InvalidToken();
    }

    private ValueTask<AuthUser> VerifyPasswordAsync(ReadOnlySpan<byte> name, ReadOnlySpan<byte> password, bool isV3User, V3Call call)
    {
        var verifying = (isV3User ? member.V3.Passwords : member.Passwords).CheckAsync(
            name,
            password,
            call,
            static call => call.Origin.Remote is IPEndPoint remote ? LoginOrigin.Of(remote.Address) : default,
            static call => call.CancellationToken);
        return CompleteLoginAsync(name.ToArray(), verifying, call);
    }

    private async ValueTask<AuthUser> CompleteLoginAsync(byte[] name, ValueTask<LoginResult> verifying, V3Call call)
    {
        call.RefusedUser = Encoding.UTF8.GetString(name);
        var login = await verifying;
        if (login.User is not { } user)
        {
            logFailedLogin(call.Origin.Remote, name, login.Status);
            throw login.Status == LoginStatus.TooMany ? RpcErrors.TooManyLogins() : RpcErrors.LoginFailed();
        }

        call.RefusedUser = null;
        return user;
    }
}
