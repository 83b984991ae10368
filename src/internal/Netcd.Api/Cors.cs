using System.Collections.Immutable;
using System.Text;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Http.Routing;

namespace Netcd.Api;

/// <summary>Keeps foreign web pages from the client port, and gives CORS headers to those of <c>--cors</c> (decision 24).</summary>
public sealed class Cors
{
    private readonly bool _allowsAll;
    private readonly byte[][] _origins;
    private readonly OwnHostNames _hosts;

    /// <param name="origins">
    /// The allowed origins as browsers send them, matched exactly. <c>*</c> allows all, and an empty list allows none.
    /// </param>
    /// <param name="hostNames">The names under which a page of this server may be opened without TLS.</param>
    public Cors(ImmutableArray<string> origins, IEnumerable<string> hostNames)
    {
        _allowsAll = origins.Contains("*");
        _origins = [.. origins.Select(Encoding.UTF8.GetBytes)];
        _hosts = new OwnHostNames([.. hostNames, .. origins.Select(OwnHostNames.NameOf)]);
    }

    /// <summary>Whether a text may be in the list of allowed origins. Extensions and apps have schemes of their own.</summary>
    public static bool IsOrigin(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return text == "*" || (text.Split("://") is [var scheme, _] && Uri.CheckSchemeName(scheme));
    }

    public void AddHeaders(HttpExchange exchange)
    {
        ArgumentNullException.ThrowIfNull(exchange);
        if (_allowsAll)
        {
            AddHeaders(exchange, "*"u8);
        }
        else if (_origins.Length > 0 && IsListed(exchange.Origin))
        {
            AddHeaders(exchange, exchange.Origin);
        }
    }

    /// <summary>Rejects a request of a foreign page. A browser would send a simple write, and only hide the response.</summary>
    public bool TryReject(HttpExchange exchange)
    {
        ArgumentNullException.ThrowIfNull(exchange);
        if (_allowsAll || FindForeignOrigin(exchange) is not { } origin || IsHealthPage(exchange))
        {
            return false;
        }

        // Any site can make a page whose origin is "null", so --cors does not take that.
        var refusal = IsOrigin(origin)
            ? $"web pages of {origin} are not allowed; add that origin to --cors"
            : "web pages without an origin, such as local files, are not allowed; serve the page over HTTP, and add its origin to --cors";
        TextPage.Write(exchange, statusCode: 403, Encoding.UTF8.GetBytes(refusal));
        return true;
    }

    /// <summary>These pages show no key, and are asked for under any name. A foreign page gets no CORS header for them.</summary>
    private static bool IsHealthPage(HttpExchange exchange) => exchange.Method is RequestMethod.Get or RequestMethod.Head
        && MetricsApi.HasPath(exchange.Path) && !exchange.Path.SequenceEqual("/metrics"u8);

    private string? FindForeignOrigin(HttpExchange exchange)
    {
        var origin = exchange.Origin;
        if (origin.IsEmpty)
        {
            // A page that reads from its own origin does not name it.
            var isRead = exchange.Method is RequestMethod.Get or RequestMethod.Head;
            return isRead && !exchange.IsTls && exchange.IsFromInsecurePage && !IsOwnHost(exchange)
                ? $"http://{Encoding.UTF8.GetString(exchange.Host)}"
                : null;
        }

        // No rebound name has a certificate. A proxy may have ended the page's TLS. WebSocket libraries name the server as their origin.
        var isOwn = IsHost(origin, "https://"u8, exchange)
            || (!exchange.IsTls && IsHost(origin, "http://"u8, exchange) && (IsOwnHost(exchange) || IsWebSocketOfProgram(exchange)));
        return isOwn || IsListed(origin) ? null : Encoding.UTF8.GetString(origin);
    }

    private static bool IsHost(ReadOnlySpan<byte> origin, ReadOnlySpan<byte> scheme, HttpExchange exchange) =>
        origin.StartsWith(scheme) && Ascii.EqualsIgnoreCase(origin[scheme.Length..], exchange.Host);

    private static bool IsWebSocketOfProgram(HttpExchange exchange) =>
        Ascii.EqualsIgnoreCase(exchange.Header("Upgrade"u8), "websocket"u8) && !exchange.IsFromInsecurePage;

    private bool IsOwnHost(HttpExchange exchange) => _hosts.Contains(OwnHostNames.NameOf(Encoding.UTF8.GetString(exchange.Host)));

    private static void AddHeaders(HttpExchange exchange, ReadOnlySpan<byte> origin)
    {
        exchange.AddHeader("Access-Control-Allow-Headers"u8, "accept, content-type, authorization"u8);
        exchange.AddHeader("Access-Control-Allow-Methods"u8, "POST, GET, OPTIONS, PUT, DELETE"u8);
        exchange.AddHeader("Access-Control-Allow-Origin"u8, origin);
    }

    private bool IsListed(ReadOnlySpan<byte> origin)
    {
        foreach (var listed in _origins)
        {
            if (origin.SequenceEqual(listed))
            {
                return true;
            }
        }

        return false;
    }
}
