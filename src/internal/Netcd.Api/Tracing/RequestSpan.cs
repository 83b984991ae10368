using System.Diagnostics;
using System.Net;
using System.Text;
using Netcd.Http;
using Netcd.Server.Logging;

namespace Netcd.Api.Tracing;

/// <summary>
/// Creates the tracing span of a request for keys, members, users or roles. The span joins the client's trace if there is one. It never
/// includes the query or the body, so neither values nor credentials appear.
/// </summary>
internal static class RequestSpan
{
    private const int PathBytesMax = 1024; // A key may be megabytes long.

    /// <summary>Returns whether the request is a v2 request and the activity source has listeners.</summary>
    public static bool IsEnabled(HttpExchange exchange) => ServerActivitySource.Source.HasListeners() && exchange.Path.StartsWith("/v2/"u8);

    /// <summary>Starts the span. Returns null if no listener samples it.</summary>
    public static Activity? Begin(HttpExchange exchange)
    {
        var method = exchange.Method == RequestMethod.Other ? "_OTHER" : Encoding.ASCII.GetString(exchange.MethodText);
        var path = Encoding.UTF8.GetString(exchange.Path[..Math.Min(exchange.Path.Length, PathBytesMax)]);
        var end = path.IndexOf('/', "/v2/".Length);
        var route = end < 0 ? path : path[..end];
        ActivityContext.TryParse(
            Encoding.ASCII.GetString(exchange.Header("Traceparent"u8)), Encoding.ASCII.GetString(exchange.Header("Tracestate"u8)),
            isRemote: true, out var parent);
        return ServerActivitySource.Source.StartActivity($"{method} {route}", ActivityKind.Server, parent, tags:
        [
            new("http.request.method", method),
            new("http.route", route),
            new("url.path", path),
            new("url.scheme", exchange.IsTls ? "https" : "http"),
            new("client.address", (exchange.RemoteEndPoint as IPEndPoint)?.Address.ToString()),
        ]);
    }

    /// <summary>Records the status. Call it after the response is written.</summary>
    public static void End(Activity? span, HttpExchange exchange)
    {
        span?.SetTag("http.response.status_code", exchange.StatusCode);
        if (exchange.StatusCode >= 500)
        {
            span?.SetStatus(ActivityStatusCode.Error);
        }
    }
}
