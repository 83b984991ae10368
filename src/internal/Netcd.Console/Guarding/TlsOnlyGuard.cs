using System.Text;
using Netcd.Http;
using Netcd.Http.Responses;

namespace Netcd.Console.Guarding;

/// <summary>Rejects every request that comes without TLS, and so without a client certificate. Thread-safe.</summary>
/// <param name="console">The guarded handler.</param>
/// <param name="remedy">The page that such a request gets.</param>
public sealed class TlsOnlyGuard(IHttpHandler console, string remedy) : IHttpHandler
{
    public ValueTask HandleAsync(HttpExchange exchange)
    {
        ArgumentNullException.ThrowIfNull(exchange);
        if (exchange.IsTls)
        {
            return console.HandleAsync(exchange);
        }

        TextPage.Write(exchange, statusCode: 403, Encoding.UTF8.GetBytes(remedy));
        return ValueTask.CompletedTask;
    }
}
