using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Unicode;
using Netcd.Api.V3.Calls;
using Netcd.Http.Requests;
using Netcd.Server.Admission;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Auth;

/// <summary>Identifies the caller by a token, Basic credentials or a client certificate, in this order. Thread-safe.</summary>
/// <param name="member">Has the users of both APIs.</param>
/// <param name="options">Says which tokens and certificates count.</param>
/// <param name="logFailedLogin">Logs the address, user name and status of a failed login.</param>
internal sealed class CallAuthenticator(Member member, V3Options options, Action<EndPoint?, ReadOnlySpan<byte>, LoginStatus> logFailedLogin)
{
    private readonly SimpleTokens _tokens = new(member, options);
    private readonly JwtTokens? _jwts = options.JwtKey is { } key ? new(key, member.SystemClock) : null;

    /// <summary>Verifies a password and issues a token.</summary>
    /// <exception cref="Grpc.Core.RpcException">The login failed.</exception>
    public async ValueTask<string> LogInAsync(byte[] name, ReadOnlyMemory<byte> password, bool isV3User, V3Call call)
    {
        var user = await VerifyPasswordAsync(name, password.Span, isV3User, call);
        if (isV3User && _jwts is { CanIssue: false })
        {
            throw RpcErrors.VerifyOnlyKey();
        }

        // A JWT does not say which API its user belongs to, and holds only a name in UTF-8. All other users get a simple token.
        var token = isV3User && _jwts is not null && Utf8.IsValid(name)
            ? _jwts.Issue(user.Name, user.PasswordHash, member.V3.Store.Auth.Revision, member.SaferSettings.ShortenJwtTtl(options.JwtTtl))
            : await _tokens.IssueAsync(user, isV3User, call.CancellationToken);

        // If a new password has overtaken the login, the token would outlive the old one: a JWT everywhere, a simple token at an etcd.
        return (isV3User ? member.V3.Users : member.V2AuthRecords).PeekUser(name)?.User.PasswordHash == user.PasswordHash
            ? token
            : throw RpcErrors.LoginFailed();
    }

    /// <summary>Identifies a v3 user. Returns null for a caller without credentials.</summary>
    /// <exception cref="Grpc.Core.RpcException">The credentials are not valid.</exception>
    public async ValueTask<Principal?> IdentifyV3Async(V3Call call) =>
        VerifyJwt(call) is { } principal ? principal.VerifiedAt(member.V3.Store.Auth)
        : await IdentifyAsync(call, isV3User: true) is { } user ? new Principal(user.Name) { PasswordHash = user.PasswordHash }
        : options.ClientCertAuth && call.Origin is { IsRelayed: false, IgnoresCertificate: false, CommonNames: [var name, ..] }
            ? new Principal(name) { IsByCertificate = true }.VerifiedAt(member.V3.Store.Auth)
        : null;

    /// <summary>Identifies a v2 user. Returns null for a caller without credentials.</summary>
    /// <exception cref="Grpc.Core.RpcException">The credentials are not valid.</exception>
    public async ValueTask<UserAccount?> IdentifyV2Async(V3Call call) =>
        await IdentifyAsync(call, isV3User: false)
            ?? (options.ClientCertAuth && !call.Origin.IsRelayed ? member.V2AuthRecords.FindFirstUser(call.Origin.CommonNames) : null);

    /// <summary>Counts as a use of the call's simple token, if it has a valid one, so that it does not expire.</summary>
    public void TouchToken(V3Call call)
    {
        var credentials = call.Origin.ReadCredentials();
        if (credentials.Contains((byte)'.')) // Basic credentials have no dot.
        {
            _tokens.Verify(TokenOf(credentials), member.V3.Users);
        }

        CryptographicOperations.ZeroMemory(credentials);
    }

    /// <summary>Returns the v3 user of a token, by the local state. Null if the token is not valid.</summary>
    public string? FindTokenUser(byte[] credentials)
    {
        var token = TokenOf(credentials);
        return _jwts?.Verify(token) is { } principal && !principal.MayPredatePassword(member.V3.Store.Auth)
            ? principal.User
            : _tokens.Verify(token, member.V3.Users)?.Name;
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

    private async ValueTask<UserAccount?> IdentifyAsync(V3Call call, bool isV3User)
    {
        var credentials = call.Origin.ReadCredentials();
        try
        {
            return credentials.Length == 0 ? null
                : BasicCredentials.TryRead(credentials, credentials, out var name, out var password)
                    ? await VerifyPasswordAsync(name, password, isV3User, call)
                : await VerifyTokenAsync(TokenOf(credentials), isV3User ? member.V3.Users : member.V2AuthRecords, call);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(credentials);
        }
    }

    private static string TokenOf(ReadOnlySpan<byte> credentials) => Encoding.Latin1.GetString(
        credentials.Length > 7 && Ascii.EqualsIgnoreCase(credentials[..7], "Bearer "u8) ? credentials[7..] : credentials);

    private async ValueTask<UserAccount> VerifyTokenAsync(string token, IUserDirectory users, V3Call call)
    {
        if (_tokens.Verify(token, users) is { } user)
        {
            return user;
        }

        if (_tokens.IsAheadOfLog(token) && await member.Proposals.ConfirmLeadershipAsync(call, call.CancellationToken) is { } failed)
        {
            throw RpcErrors.Of(failed);
        }

        return _tokens.Verify(token, users) ?? throw RpcErrors.InvalidToken();
    }

    private ValueTask<UserAccount> VerifyPasswordAsync(ReadOnlySpan<byte> name, ReadOnlySpan<byte> password, bool isV3User, V3Call call)
    {
        var verifying = (isV3User ? member.V3.Passwords : member.Passwords).CheckAsync(
            name,
            password,
            call,
            static call => ClientKey.Of(call.Origin.Remote),
            static call => call.CancellationToken);
        return CompleteLoginAsync(name.ToArray(), verifying, call);
    }

    private async ValueTask<UserAccount> CompleteLoginAsync(byte[] name, ValueTask<LoginResult> verifying, V3Call call)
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
