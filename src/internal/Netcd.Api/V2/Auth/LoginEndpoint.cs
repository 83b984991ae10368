using Netcd.Http;
using Netcd.Http.Responses;

namespace Netcd.Api.V2.Auth;

/// <summary>Checks a v2 password for the console. The v2 API responds to a wrong password as it does to a missing permission.</summary>
internal sealed class LoginEndpoint(V2Authorizer access)
{
    public static ReadOnlySpan<byte> Path => "/netcd/login"u8;

    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        if (exchange.Method != RequestMethod.Get)
        {
            TextPage.MethodNotAllowed(exchange, "GET"u8);
        }
        else if (await access.CheckLoginAsync(exchange) is not AccessDecision.Granted and var decision)
        {
            V2AuthResponse.WriteDenied(exchange, decision);
        }
    }
}
