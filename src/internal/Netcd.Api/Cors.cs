using System.Collections.Immutable;
using System.Text;
using Netcd.Http;
using Netcd.Http.Responses;

namespace Netcd.Api;

/// <summary>Adds the CORS headers that let web pages from other origins use the client port (<c>--cors</c>).</summary>
public sealed class Cors
{
    private readonly bool _allowsAll;
    private readonly byte[][] _origins;

    /// <param name="origins">
    /// The allowed origins as browsers send them, matched exactly. <c>*</c> allows all, and an empty list allows none.
    /// </param>
    public Cors(ImmutableArray<string> origins)
    {
        _allowsAll = origins.Contains("*");
        _origins = [.. origins.Select(Encoding.UTF8.GetBytes)];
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

    /// <summary>Rejects a WebSocket handshake from a page of another origin. Browsers leave that check to the server.</summary>
    public bool TryRejectWebSocket(HttpExchange exchange)
    {
        ArgumentNullException.ThrowIfNull(exchange);
        if (_allowsAll || exchange.Origin is not { IsEmpty: false } origin || IsListed(origin)
            || !Ascii.EqualsIgnoreCase(exchange.Header("Upgrade"u8), "websocket"u8))
        {
            return false;
        }

        var scheme = exchange.IsTls ? "https://"u8 : "http://"u8;
        if (origin.StartsWith(scheme) && Ascii.EqualsIgnoreCase(origin[scheme.Length..], exchange.Host))
        {
            return false;
        }

        TextPage.Write(exchange, statusCode: 403, "the origin of this WebSocket is not allowed; add it to --cors"u8);
        return true;
    }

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
