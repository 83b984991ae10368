using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Server;

namespace Netcd.Api.V2.Auth;

/// <summary>Guards a page that only root may read: root of v3 if its authentication is on, and otherwise root of v2.</summary>
internal sealed class RootPageGuard(Member member, V2Authorizer v2, V3AuthGuard v3)
{
    /// <summary>Returns whether a request is root's GET. Otherwise it writes the refusal.</summary>
    public ValueTask<bool> AdmitAsync(HttpExchange exchange) => AdmitAsync(exchange, readersOf: null);

    /// <summary>Also admits the users who may read all keys with a prefix, if there is one. It must not be empty.</summary>
    public async ValueTask<bool> AdmitAsync(HttpExchange exchange, string? readersOf)
    {
        if (exchange.Method != RequestMethod.Get)
        {
            TextPage.MethodNotAllowed(exchange, "GET"u8);
            return false;
        }

        var decision = readersOf is null
            ? await (member.V3.IsAuthEnabled ? v3.CheckLocalChangeAsync(exchange) : v2.CheckRootAsync(exchange))
            : await (member.V3.IsAuthEnabled ? v3.CheckReaderAsync(exchange, readersOf) : v2.CheckReaderAsync(exchange, readersOf));
        if (decision != AccessDecision.Granted)
        {
            V2AuthResponse.WriteDenied(exchange, decision);
        }

        return decision == AccessDecision.Granted;
    }
}
