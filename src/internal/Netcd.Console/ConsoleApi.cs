using System.Globalization;
using System.Text;
using Netcd.Console.Figures;
using Netcd.Console.History;
using Netcd.Console.Pages;
using Netcd.Console.Values;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Http.Routing;

namespace Netcd.Console;

/// <summary>
/// Serves the web console under <c>/console/</c>, and passes all other requests to the API that the console uses. Thread-safe.
/// </summary>
/// <param name="api">The handler of the API.</param>
/// <param name="history">The server's metrics history; null if its metrics do not describe a member.</param>
public sealed class ConsoleApi(IHttpHandler api, MetricsHistory? history) : IHttpHandler
{
    private const string StartPage = "index.html";

    private readonly StaticAssetCache _files = new();

    /// <summary>The path prefix of the console.</summary>
    public static ReadOnlySpan<byte> Prefix => "/console/"u8;

    /// <summary>When the member had which revision; null for a proxy.</summary>
    public RevisionTimes? Revisions { get; init; }

    public ValueTask HandleAsync(HttpExchange exchange)
    {
        ArgumentNullException.ThrowIfNull(exchange);
        if (exchange.Method == RequestMethod.Post && exchange.Path.SequenceEqual("/console/decode"u8))
        {
            return ObjectDecoding.ShowAsync(exchange, ParseNumber(exchange.RawQuery, "revision="u8));
        }

        if (exchange.Method == RequestMethod.Post && exchange.Path.SequenceEqual("/console/compare"u8))
        {
            return ObjectDecoding.CompareAsync(exchange, ParseNumber(exchange.RawQuery, "length="u8));
        }

        if (exchange.Path.StartsWith(Prefix))
        {
            ServeConsole(exchange);
            return ValueTask.CompletedTask;
        }

        return GoMux.TryAddSlash(exchange, Prefix) ? ValueTask.CompletedTask : api.HandleAsync(exchange);
    }

    private void ServeConsole(HttpExchange exchange)
    {
        var name = Encoding.UTF8.GetString(exchange.Path[Prefix.Length..]);
        if (exchange.Method is not (RequestMethod.Get or RequestMethod.Head))
        {
            TextPage.MethodNotAllowed(exchange, "GET, HEAD"u8);
        }
        else if (name == "figures" && history is not null)
        {
            exchange.AddHeader("Content-Type"u8, "application/json"u8);
            exchange.AddHeader("Cache-Control"u8, "no-store"u8);
            history.Write(exchange.Body, ParseNumber(exchange.RawQuery, "after="u8));
        }
        else if (name == "revision" && Revisions is not null)
        {
            exchange.AddHeader("Content-Type"u8, "application/json"u8);
            exchange.AddHeader("Cache-Control"u8, "no-store"u8);
            var revision = Revisions.Find(ParseNumber(exchange.RawQuery, "at="u8))?.ToString(CultureInfo.InvariantCulture) ?? "null";
            exchange.Write(Encoding.ASCII.GetBytes($$"""{"revision":{{revision}}}"""));
        }
        else if (_files.Find(name.Length == 0 ? StartPage : name) is { } file)
        {
            Send(exchange, file);
        }
        else
        {
            TextPage.NotFound(exchange);
        }
    }

    /// <summary>Parses the number in a query such as <c>after=1700000000</c>. Returns 0 if it is absent.</summary>
    private static long ParseNumber(ReadOnlySpan<byte> query, ReadOnlySpan<byte> name) =>
        query.StartsWith(name) && long.TryParse(query[name.Length..], CultureInfo.InvariantCulture, out var number) ? number : 0;

    private static void Send(HttpExchange exchange, StaticAsset file)
    {
        SecurityHeaders.AddTo(exchange);
        exchange.AddHeader("Cache-Control"u8, "no-cache"u8); // Cache but revalidate, so that a new version never runs with old files.
        exchange.AddHeader("Etag"u8, file.ETag);
        exchange.AddHeader("Vary"u8, "Accept-Encoding"u8);
        if (exchange.Header("If-None-Match"u8).IndexOf(file.ETag) >= 0)
        {
            exchange.StatusCode = 304;
            return;
        }

        exchange.AddHeader("Content-Type"u8, file.ContentType);
        if (exchange.Header("Accept-Encoding"u8).IndexOf("gzip"u8) < 0)
        {
            exchange.Write(file.Plain);
            return;
        }

        exchange.AddHeader("Content-Encoding"u8, "gzip"u8);
        exchange.Write(file.Compressed);
    }
}
