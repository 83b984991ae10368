using Netcd.Http;

namespace Netcd.Console.Pages;

/// <summary>The security headers of the console: what the page may load and connect to, and who may frame or read it.</summary>
internal static class SecurityHeaders
{
    public static void AddTo(HttpExchange exchange)
    {
        exchange.AddHeader(
            "Content-Security-Policy"u8,
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; "u8
            + "form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'"u8);
        exchange.AddHeader("Cross-Origin-Opener-Policy"u8, "same-origin"u8);
        exchange.AddHeader("Cross-Origin-Resource-Policy"u8, "same-origin"u8);
        exchange.AddHeader("Referrer-Policy"u8, "no-referrer"u8);
        exchange.AddHeader("X-Content-Type-Options"u8, "nosniff"u8);
        exchange.AddHeader("X-Frame-Options"u8, "DENY"u8);
    }
}
