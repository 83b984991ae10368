using System.Text;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Http.Routing;

namespace Netcd.Console.Guarding;

/// <summary>
/// Guards the console's dedicated port against CSRF and DNS rebinding. Serves the console's own page, non-browser clients and links to
/// the page, but not pages of other sites. Those could otherwise read and change keys through the browser of a user who can reach the
/// port. Thread-safe.
/// </summary>
/// <param name="console">The guarded handler.</param>
/// <param name="hosts">The host names allowed over plain HTTP, in addition to IP addresses and localhost.</param>
public sealed class SameOriginGuard(IHttpHandler console, IReadOnlyCollection<string> hosts) : IHttpHandler
{
    private readonly OwnHostNames _hosts = new(hosts);

    public ValueTask HandleAsync(HttpExchange exchange)
    {
        ArgumentNullException.ThrowIfNull(exchange);
        if (RejectionReason(exchange) is { } problem)
        {
            TextPage.Write(exchange, statusCode: 403, Encoding.UTF8.GetBytes(problem));
            return ValueTask.CompletedTask;
        }

        if (!exchange.Path.SequenceEqual("/"u8))
        {
            return console.HandleAsync(exchange);
        }

        exchange.StatusCode = 302;
        exchange.AddHeader("Location"u8, "console/"u8); // Relative, because a proxy may have added a path prefix.
        return ValueTask.CompletedTask;
    }

    /// <summary>Returns the reason to reject a request, or null if it is allowed.</summary>
    private string? RejectionReason(HttpExchange exchange)
    {
        var host = Encoding.UTF8.GetString(exchange.Host);
        if (!exchange.IsTls && OwnHostNames.NameOf(host) is var name && !_hosts.Contains(name))
        {
            return $"The console is not served as {name}: that would allow DNS rebinding. Open it by its address or over https, or start "
                + $"netcd with --host-whitelist {name}.";
        }

        if (!exchange.Origin.IsEmpty && !IsSameOrigin(Encoding.UTF8.GetString(exchange.Origin), host))
        {
            return "This port serves only its own page: the request comes from another origin.";
        }

        var site = exchange.Header("Sec-Fetch-Site"u8);
        return site.IsEmpty || site.SequenceEqual("same-origin"u8) || site.SequenceEqual("none"u8) || IsLinkToPage(exchange)
            ? null
            : "This port serves only its own page: the request comes from another site.";
    }

    /// <summary>
    /// Returns whether the request is a navigation to the page. Other sites may link to it, because the page itself contains no data.
    /// </summary>
    private static bool IsLinkToPage(HttpExchange exchange) =>
        exchange.Method == RequestMethod.Get
        && exchange.Header("Sec-Fetch-Mode"u8).SequenceEqual("navigate"u8)
        && exchange.Header("Sec-Fetch-Dest"u8).SequenceEqual("document"u8)
        && (exchange.Path.SequenceEqual("/"u8) || exchange.Path.SequenceEqual(ConsoleApi.Prefix));

    /// <summary>Compares host and port but not the scheme, because a proxy may terminate TLS in front of an HTTP port.</summary>
    private static bool IsSameOrigin(string origin, string host) =>
        origin.IndexOf("://", StringComparison.Ordinal) is > 0 and var end
        && origin[(end + 3)..].Equals(host, StringComparison.OrdinalIgnoreCase);
}
