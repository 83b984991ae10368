using System.Text;
using Netcd.Api;
using Netcd.GoText;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Http.Routing;

namespace Netcd.Proxying;

/// <summary>The proxy's client API: handles a few paths locally and forwards everything else. Thread-safe.</summary>
internal sealed class ProxyApi(Forwarder forwarder, ProxyEndpoints endpoints, ProxyMetrics metrics, Cors cors, bool isReadOnly)
    : IHttpHandler
{
    public ValueTask HandleAsync(HttpExchange exchange)
    {
        if (exchange.Method == RequestMethod.Connect)
        {
            TextPage.MethodNotAllowed(exchange, allow: default); // Forwarding it would ask a member for a tunnel.
        }
        else if (GoMux.TryRespond(exchange))
        {
            return ValueTask.CompletedTask;
        }
        else if (exchange.Path.SequenceEqual("/metrics"u8))
        {
            metrics.Serve(exchange);
        }
        else if (isReadOnly && exchange.Method != RequestMethod.Get)
        {
            exchange.StatusCode = 501;
        }
        else
        {
            cors.AddHeaders(exchange);
            return RouteAsync(exchange);
        }

        return ValueTask.CompletedTask;
    }

    private ValueTask RouteAsync(HttpExchange exchange)
    {
        if (exchange.Method == RequestMethod.Options || cors.TryReject(exchange))
        {
            return ValueTask.CompletedTask;
        }

        if (!exchange.Path.SequenceEqual("/v2/config/local/proxy"u8))
        {
            return forwarder.HandleAsync(exchange);
        }

        if (exchange.Method == RequestMethod.Get)
        {
            ListEndpoints(exchange);
        }
        else
        {
            TextPage.MethodNotAllowed(exchange, "GET"u8);
        }

        return ValueTask.CompletedTask;
    }

    private void ListEndpoints(HttpExchange exchange)
    {
        exchange.AddSniffedTextType();
        var json = new GoJsonWriter(exchange.Body);
        json.Raw("{\"endpoints\":["u8);
        var isFirst = true;
        foreach (var endpoint in endpoints.Available())
        {
            json.Raw(isFirst ? ""u8 : ","u8);
            json.Text(Encoding.UTF8.GetBytes(endpoint.OriginalString));
            isFirst = false;
        }

        json.Raw("]}\n"u8);
        json.Flush();
    }
}
