using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Server;

namespace Netcd.Api.V2.Auth;

/// <summary>Guards a page that only root may read: root of v3 if its authentication is on, and otherwise root of v2.</summary>
internal sealed class RootPageGuard(Member member, V2Authorizer v2, V3AuthGuard v3)
{
    /// <summary>Returns whether a request is root's GET. Otherwise it writes the refusal.</summary>
    public async ValueTask<bool> AdmitAsync(HttpExchange exchange)
    {
        if (exchange.Method != RequestMethod.Get)
        {
            TextPage.MethodNotAllowed(exchange, "GET"u8);
            return false;
        }

        var decision = await (member.V3.IsAuthEnabled ? v3.CheckLocalChangeAsync(exchange) : v2.CheckRootAsync(exchange));
        if (decision != AccessDecision.Granted)
        {
            V2AuthResponse.WriteDenied(exchange, decision);
        }

        return decision == AccessDecision.Granted;
    }
}
