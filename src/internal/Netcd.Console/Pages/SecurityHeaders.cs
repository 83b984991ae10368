using System.Text;
using Netcd.Http;

namespace Netcd.Console.Pages;

/// <summary>The security headers of the console: what the page may load and connect to, and who may frame or read it.</summary>
internal static class SecurityHeaders
{
    /// <summary>Adds the headers to a response.</summary>
    /// <param name="exchange">The request for a console file.</param>
    /// <param name="members">The URLs of the members that the page may connect to.</param>
    public static void AddTo(HttpExchange exchange, IEnumerable<string> members)
    {
        exchange.AddHeader("Content-Security-Policy"u8, Encoding.ASCII.GetBytes(
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
            + $"connect-src {string.Join(' ', members.Select(OriginOf).OfType<string>().Prepend("'self'").Distinct())}; "
            + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
            + "require-trusted-types-for 'script'; trusted-types 'none'"));
        exchange.AddHeader("Cross-Origin-Opener-Policy"u8, "same-origin"u8);
        exchange.AddHeader("Cross-Origin-Resource-Policy"u8, "same-origin"u8);
        exchange.AddHeader("Referrer-Policy"u8, "no-referrer"u8);
        exchange.AddHeader("X-Content-Type-Options"u8, "nosniff"u8);
        exchange.AddHeader("X-Frame-Options"u8, "DENY"u8);
    }

    /// <summary>
    /// Returns the origin of a URL, or null if it has none. Other members supply these URLs, so nothing else may get into the policy.
    /// </summary>
    private static string? OriginOf(string url) =>
        Uri.TryCreate(url, UriKind.Absolute, out var parsed)
        && parsed.Scheme is "http" or "https"
        && parsed.HostNameType is UriHostNameType.Dns or UriHostNameType.IPv4 // CSP has no syntax for IPv6 addresses.
            ? $"{parsed.Scheme}://{parsed.IdnHost}:{parsed.Port}"
            : null;
}
