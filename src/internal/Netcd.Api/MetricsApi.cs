using Netcd.Api.Health;
using Netcd.Api.Metrics;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Http.Routing;

namespace Netcd.Api;

/// <summary>
/// The HTTP handler of a monitoring port (<c>--listen-metrics-urls</c>). Serves only health, probes and <c>/metrics</c>, as the client
/// port does. Thread-safe.
/// </summary>
public sealed class MetricsApi : IHttpHandler
{
    private readonly HealthEndpoint _health;
    private readonly MetricsEndpoint _metrics;
    private readonly IReadOnlyList<ProbeEndpoint> _probes;

    internal MetricsApi(HealthEndpoint health, MetricsEndpoint metrics, IReadOnlyList<ProbeEndpoint> probes) =>
        (_health, _metrics, _probes) = (health, metrics, probes);

    public ValueTask HandleAsync(HttpExchange exchange)
    {
        ArgumentNullException.ThrowIfNull(exchange);
        if (GoMux.TryRespond(exchange))
        {
            return ValueTask.CompletedTask;
        }

        if (exchange.Path.SequenceEqual("/health"u8))
        {
            return _health.HandleAsync(exchange);
        }

        if (exchange.Path.SequenceEqual("/metrics"u8))
        {
            _metrics.Handle(exchange);
            return ValueTask.CompletedTask;
        }

        return HandleProbesAsync(exchange);
    }

    /// <summary>Whether probes or scrapers ask for this path.</summary>
    public static bool HasPath(ReadOnlySpan<byte> path) =>
        path.SequenceEqual("/health"u8) || path.SequenceEqual("/metrics"u8) || path.StartsWith("/livez"u8) || path.StartsWith("/readyz"u8);

    /// <summary>Serves <c>/livez</c> and <c>/readyz</c>, and returns 404 for any other path.</summary>
    internal async ValueTask HandleProbesAsync(HttpExchange exchange)
    {
        foreach (var probe in _probes)
        {
            if (await probe.TryHandleAsync(exchange))
            {
                return;
            }
        }

        TextPage.NotFound(exchange);
    }
}
