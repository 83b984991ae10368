namespace Netcd.Http.Responses;

/// <summary>The plain-text error pages of Go's net/http and etcd, for requests to unknown paths or methods.</summary>
public static class TextPage
{
    /// <summary>Responds with <c>404 page not found</c>.</summary>
    public static void NotFound(HttpExchange exchange) => Write(exchange, statusCode: 404, "404 page not found"u8);

    /// <summary>Responds with <c>Method Not Allowed</c>. Omits the Allow header if <paramref name="allow"/> is empty.</summary>
    public static void MethodNotAllowed(HttpExchange exchange, ReadOnlySpan<byte> allow)
    {
        ArgumentNullException.ThrowIfNull(exchange);
        if (!allow.IsEmpty)
        {
            exchange.AddHeader("Allow"u8, allow);
        }

        Write(exchange, statusCode: 405, "Method Not Allowed"u8);
    }

    /// <summary>Writes an error as Go's http.Error does: <paramref name="text"/> and a newline, with content sniffing disabled.</summary>
    public static void Write(HttpExchange exchange, int statusCode, ReadOnlySpan<byte> text)
    {
        ArgumentNullException.ThrowIfNull(exchange);
        exchange.StatusCode = statusCode;
        exchange.AddHeader("Content-Type"u8, "text/plain; charset=utf-8"u8);
        exchange.AddHeader("X-Content-Type-Options"u8, "nosniff"u8);
        exchange.Write(text);
        exchange.Write("\n"u8);
    }
}
