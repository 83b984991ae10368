using Netcd.Http;
using Netcd.Http.Responses;

namespace Netcd.Proxying;

/// <summary>The proxy's metrics port: serves its own /metrics and forwards /health to a member.</summary>
internal sealed class ProxyMetricsApi(IHttpHandler clients) : IHttpHandler
{
    public ValueTask HandleAsync(HttpExchange exchange)
    {
        if (exchange.Method is RequestMethod.Get or RequestMethod.Head
            && (exchange.Path.SequenceEqual("/metrics"u8) || exchange.Path.SequenceEqual("/health"u8)))
        {
            return clients.HandleAsync(exchange);
        }

        TextPage.NotFound(exchange);
        return ValueTask.CompletedTask;
    }
}
