namespace Netcd.Http;

/// <summary>Handles the requests of all connections.</summary>
public interface IHttpHandler
{
    /// <summary>Reads the request of <paramref name="exchange"/> and writes its response.</summary>
    /// <remarks>
    /// Called concurrently for different connections, but never for the same one. An exception closes the connection and discards
    /// unflushed output, as a panic does in Go's net/http.
    /// </remarks>
    ValueTask HandleAsync(HttpExchange exchange);
}
