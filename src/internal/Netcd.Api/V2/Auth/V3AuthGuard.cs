using System.Text;
using Netcd.Api.Audit;
using Netcd.Http;
using Netcd.Server;
using Netcd.Server.Admission;
using Netcd.Server.Logging;
using Netcd.Server.Time;
using Netcd.Server.V2.Auth;

namespace Netcd.Api.V2.Auth;

/// <summary>Keeps the routes outside the v3 API from bypassing v3 authentication (decision 39). Thread-safe.</summary>
internal sealed class V3AuthGuard(Member member, V2Authorizer v2, BasicAuthenticator basic, ApiOptions options)
{
    public const string RootAdvice = "v3 authentication is on: give the name and password, a token or the client certificate "
        + "of a v3 user with the role root";

    public const string ClosedAdvice = "v3 authentication is on, so the v2 API needs a login too: that of a v3 user with the role root, "
        + "or of a v2 user if v2 authentication is on. To leave v2 to its own authentication, start every member with --enable-v2, "
        + "or with enable-v2: true in its configuration file";

    /// <summary>Whether v2's keys, users and roles need a login, whatever v2 authentication says.</summary>
    public bool IsClosed => member.V3.IsAuthEnabled && !options.IsV2Requested;

    /// <summary>Whether a v2 write must follow a read index, because this member may not know yet that v2 is closed.</summary>
    public bool MayBeClosed => member.V3.HasUsers && !options.IsV2Requested;

    /// <summary>Authorizes a request for v2 keys by the rules of both APIs.</summary>
    public ValueTask<AccessDecision> CheckKeyAsync(HttpExchange exchange, bool recursive, bool hasV2Auth) =>
        IsClosed ? CheckClosedKeyAsync(exchange, recursive, hasV2Auth)
        : hasV2Auth ? v2.CheckKeyAsync(exchange, recursive)
        : new(AccessDecision.Granted);

    /// <summary>Authorizes a change of this member alone, which must also work without a quorum.</summary>
    public ValueTask<AccessDecision> CheckLocalChangeAsync(HttpExchange exchange) =>
        member.V3.IsAuthEnabled ? CheckRootAsync(exchange, denial: AccessDecision.NeedsV3Root) : new(AccessDecision.Granted);

    /// <summary>Authorizes the scrub: for v3's root and the roles that the operator has named, or else for v2's root.</summary>
    public ValueTask<AccessDecision> CheckScrubAsync(HttpExchange exchange) => member.V3.IsAuthEnabled
        ? CheckUserAsync(exchange, user => member.V3.IsRootOr(user, options.ScrubRoles), denial: AccessDecision.NeedsV3Root)
        : v2.CheckRootAsync(exchange);

    /// <summary>Authorizes a page about the keys with a prefix, for the v3 users who may read them all.</summary>
    public ValueTask<AccessDecision> CheckReaderAsync(HttpExchange exchange, string prefix) =>
        CheckUserAsync(exchange, user => member.V3.MayReadPrefix(user, prefix), denial: AccessDecision.NeedsV3Root);

    /// <summary>Authorizes a membership change by the rule of v3 if its authentication is on, and otherwise by that of v2.</summary>
    public async ValueTask<AccessDecision> CheckMembershipChangeAsync(HttpExchange exchange)
    {
        // Without v3 users and a quorum, go on: the safety checks of the change then say which members are missing.
        if ((member.V3.HasUsers || (member.Version.Features.HasV3Api && member.Changes.IsQuorumConnected))
            && !await TryCatchUpAsync(exchange))
        {
            return AccessDecision.NoQuorum;
        }

        return await (member.V3.IsAuthEnabled ? CheckRootAsync(exchange, denial: AccessDecision.NeedsV3Root)
            : V2AuthRecords.IsEnabledIn(member.V2Store) ? v2.CheckRootForChangeAsync(exchange)
            : v2.CheckRootAsync(exchange));
    }

    /// <summary>Authorizes a request for v2 users or roles that v2 authentication has allowed.</summary>
    public async ValueTask<AccessDecision> CheckUsersAsync(HttpExchange exchange) =>
        exchange.Method != RequestMethod.Get && MayBeClosed && !await TryCatchUpAsync(exchange) ? AccessDecision.NoQuorum
        : !IsClosed ? AccessDecision.Granted
        : V2AuthRecords.IsEnabledIn(member.V2Store) ? await v2.CheckRootAsync(exchange)
        : await CheckRootAsync(exchange, denial: AccessDecision.V2Closed);

    private static bool HasScheme(ReadOnlySpan<byte> header, ReadOnlySpan<byte> scheme) =>
        header.Length > scheme.Length && Ascii.EqualsIgnoreCase(header[..scheme.Length], scheme);

    private async ValueTask<AccessDecision> CheckClosedKeyAsync(HttpExchange exchange, bool recursive, bool hasV2Auth)
    {
        if (!hasV2Auth)
        {
            return await CheckRootAsync(exchange, denial: AccessDecision.V2Closed);
        }

        var decision = await v2.CheckKeyAsync(exchange, recursive);
        var isGuest = exchange.User is null;
        return decision == AccessDecision.Granted && isGuest ? Refuse(exchange, AccessDecision.V2Closed) : decision;
    }

    private async ValueTask<bool> TryCatchUpAsync(HttpExchange exchange) =>
        await member.Proposals.ConfirmLeadershipAsync(exchange.ConnectionTag as TimedRequest, CancellationToken.None) is null;

    private ValueTask<AccessDecision> CheckRootAsync(HttpExchange exchange, AccessDecision denial) =>
        CheckUserAsync(exchange, user => member.V3.IsRootOr(user, roles: []), denial);

    private async ValueTask<AccessDecision> CheckUserAsync(HttpExchange exchange, Func<string, bool> isAllowed, AccessDecision denial)
    {
        var header = exchange.Header("Authorization"u8);
        string? user;
        if (header.IsEmpty)
        {
            user = options.ClientCertAuth && !exchange.IsRelayed ? exchange.ClientCommonName : null;
        }
        else if (HasScheme(header, "Basic "u8))
        {
            var caller = await basic.IdentifyAsync(exchange, member.V3.Passwords);
            if (caller.Status == LoginStatus.TooMany)
            {
                return AccessDecision.Busy;
            }

            user = caller.User?.Name;
        }
        else
        {
            user = options.FindV3TokenUser?.Invoke(header.ToArray());
        }

        if (AuditEntry.Of(exchange) is { } entry)
        {
            entry.User = user;
        }

        return user is not null && isAllowed(user) ? AccessDecision.Granted : Refuse(exchange, denial);
    }

    /// <summary>A read of v2's root without a login is how netcdctl asks whether v2 is in use, so the guard does not count it.</summary>
    private AccessDecision Refuse(HttpExchange exchange, AccessDecision denial) =>
        exchange.Method == RequestMethod.Get && exchange.Path.SequenceEqual("/v2/keys/"u8) && exchange.Header("Authorization"u8).IsEmpty
            ? denial
            : member.Guards.Report(Guard.AuthBypass, denial);
}
