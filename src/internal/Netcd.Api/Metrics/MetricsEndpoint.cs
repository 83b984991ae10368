using Netcd.Http;

namespace Netcd.Api.Metrics;

/// <summary>Serves <c>/metrics</c> for Prometheus, with the measurements of all of a server's instruments.</summary>
public sealed class MetricsEndpoint(MeterReader reader)
{
    public void Handle(HttpExchange exchange)
    {
        ArgumentNullException.ThrowIfNull(exchange);
        exchange.AddHeader("Content-Type"u8, "text/plain; version=0.0.4; charset=utf-8"u8);
        reader.Write(new PrometheusTextWriter(exchange.Body));
    }
}
