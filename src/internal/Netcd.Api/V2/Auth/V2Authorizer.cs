using System.Text;
using Netcd.Api.Audit;
using Netcd.Api.V2.Keys;
using Netcd.Http;
using Netcd.Server;
using Netcd.Server.Admission;
using Netcd.Server.V2.Auth;

namespace Netcd.Api.V2.Auth;

/// <summary>Authorizes v2 requests by their credentials and the current users and roles. Thread-safe.</summary>
/// <remarks>Completes synchronously while authentication is off, for requests without credentials, and for cached passwords.</remarks>
internal sealed class V2Authorizer(Member member, bool useCertificateAuth, BasicAuthenticator basic)
{
    private const int StackBytesMax = 512;

    /// <summary>Whether authentication is enabled.</summary>
    public bool IsAuthEnabled => member.V2AuthRecords.IsEnabled;

    /// <summary>Authorizes a request to a root-only endpoint.</summary>
    public ValueTask<AccessDecision> CheckRootAsync(HttpExchange exchange)
    {
        if (!IsAuthEnabled)
        {
            return new ValueTask<AccessDecision>(AccessDecision.Granted);
        }

        var identifying = IdentifyAsync(exchange);
        return identifying.IsCompletedSuccessfully
            ? new ValueTask<AccessDecision>(RootAccess(exchange, identifying.Result))
            : RootAccessAsync(exchange, identifying);
    }

    /// <summary>
    /// Authorizes a root-only change. Waits for the read index and checks again if users or roles have changed, so that a lagging
    /// member does not honor revoked permissions.
    /// </summary>
    public async ValueTask<AccessDecision> CheckRootForChangeAsync(HttpExchange exchange)
    {
        var authVersion = member.V2AuthRecords.Version;
        var decision = await CheckRootAsync(exchange);
        return decision != AccessDecision.Granted ? decision
            : await member.Proposals.ConfirmLeadershipAsync(CancellationToken.None) is not null
                ? V2AuthRecords.IsEnabledIn(member.V2Store) ? AccessDecision.NoQuorum : decision // The change fails with more detail.
            : member.V2AuthRecords.IsUnchangedSince(authVersion) ? decision
            : await CheckRootAsync(exchange);
    }

    /// <summary>Authorizes a request for keys. Call it only if <see cref="IsAuthEnabled"/>.</summary>
    public ValueTask<AccessDecision> CheckKeyAsync(HttpExchange exchange, bool recursive)
    {
        var identifying = IdentifyAsync(exchange);
        return identifying.IsCompletedSuccessfully
            ? new ValueTask<AccessDecision>(KeyAccess(exchange, recursive, identifying.Result))
            : KeyAccessAsync(exchange, recursive, identifying);
    }

    /// <summary>Authorizes a page about the keys with a prefix, for the users who may read them all.</summary>
    public async ValueTask<AccessDecision> CheckReaderAsync(HttpExchange exchange, string prefix)
    {
        if (!IsAuthEnabled)
        {
            return AccessDecision.Granted;
        }

        var caller = await IdentifyAsync(exchange);
        var asRoot = RootAccess(exchange, caller);
        return caller.User is { } user && IsAllowed(user, Encoding.UTF8.GetBytes(prefix), recursive: true, isWrite: false)
            ? AccessDecision.Granted
            : asRoot;
    }

    /// <summary>Checks that a request has the password of a user, while authentication is enabled.</summary>
    public async ValueTask<AccessDecision> CheckLoginAsync(HttpExchange exchange)
    {
        var caller = IsAuthEnabled ? await IdentifyAsync(exchange) : Caller.Anonymous;
        return caller.User is null ? RootAccess(exchange, caller) : AccessDecision.Granted;
    }

    private static async ValueTask<AccessDecision> RootAccessAsync(HttpExchange exchange, ValueTask<Caller> identifying) =>
        RootAccess(exchange, await identifying);

    private async ValueTask<AccessDecision> KeyAccessAsync(
        HttpExchange exchange, bool recursive, ValueTask<Caller> identifying) =>
        KeyAccess(exchange, recursive, await identifying);

    private static AccessDecision RootAccess(HttpExchange exchange, Caller caller)
    {
        RecordUser(exchange, caller);
        return caller.Status == LoginStatus.TooMany ? AccessDecision.Busy
            : caller.User is { IsRoot: true } ? AccessDecision.Granted
            : AccessDecision.Denied;
    }

    private AccessDecision KeyAccess(HttpExchange exchange, bool recursive, Caller caller)
    {
        RecordUser(exchange, caller);
        if (caller.Status == LoginStatus.TooMany)
        {
            return AccessDecision.Busy;
        }

        var key = exchange.Path[V2KeysEndpoint.Prefix.Length..];
        var isWrite = exchange.Method is not (RequestMethod.Get or RequestMethod.Head);
        var isAllowed = caller.IsAnonymous
            ? member.V2AuthRecords.FindRole("guest"u8) is { } guest && guest.Allows(key, recursive: false, isWrite)
            : caller.User is { } user && IsAllowed(user, key, recursive, isWrite);
        return isAllowed ? AccessDecision.Granted : AccessDecision.Denied;
    }

    private bool IsAllowed(UserAccount user, ReadOnlySpan<byte> key, bool recursive, bool isWrite)
    {
        if (user.Roles.IsDefault)
        {
            return false;
        }

        Span<byte> buffer = stackalloc byte[StackBytesMax];
        foreach (var name in user.Roles)
        {
            var role = Encoding.UTF8.TryGetBytes(name, buffer, out var bytes)
                ? member.V2AuthRecords.FindRole(buffer[..bytes])
                : member.V2AuthRecords.FindRole(Encoding.UTF8.GetBytes(name));
            if (role is not null && role.Allows(key, recursive, isWrite))
            {
                return true;
            }
        }

        return false;
    }

    private ValueTask<Caller> IdentifyAsync(HttpExchange exchange) => exchange.Header("Authorization"u8).IsEmpty
        ? new ValueTask<Caller>(
            useCertificateAuth && member.V2AuthRecords.FindFirstUser(exchange.ClientCommonNames) is { } user
                ? Caller.Of(user)
                : Caller.Anonymous)
        : basic.IdentifyAsync(exchange, member.Passwords);

    private static void RecordUser(HttpExchange exchange, Caller caller)
    {
        exchange.User = caller.User?.Name;
        if (AuditEntry.Of(exchange) is { } entry && caller.User is { } user)
        {
            entry.User = user.Name;
        }
    }
}
