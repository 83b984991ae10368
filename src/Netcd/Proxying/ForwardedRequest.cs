using System.Buffers;
using System.Globalization;
using System.Net;
using System.Text;
using Netcd.Http;

namespace Netcd.Proxying;

/// <summary>Copies a client's request for a member, without the hop-by-hop headers.</summary>
internal static class ForwardedRequest
{
    /// <summary>Characters that .NET's URL parser would misread or reject. Percent-encoded, they mean the same to a member.</summary>
    private static readonly SearchValues<char> CharsToEscape = SearchValues.Create("\"#<>\\^`{|}");

    private static readonly UriCreationOptions NoCanonicalization = new() { DangerousDisablePathAndQueryCanonicalization = true };

    /// <param name="exchange">The client's request.</param>
    /// <param name="endpoint">The member.</param>
    /// <param name="body">Null for a read request without a body.</param>
    public static HttpRequestMessage Create(HttpExchange exchange, Uri endpoint, ReplayableBody? body)
    {
        var request = new HttpRequestMessage(new HttpMethod(Encoding.ASCII.GetString(exchange.MethodText)), TargetOf(exchange, endpoint))
        {
            Content = body,
        };
        for (var i = 0; i < exchange.HeaderCount; i++)
        {
            var name = Encoding.ASCII.GetString(exchange.HeaderNameAt(i));

            // The proxy has admitted the page by its own --cors, so the member must not judge it by Origin and Accept-Language again.
            if (!HopByHopHeaders.Contains(name) && name.ToUpperInvariant() is not ("HOST"
                or "CONTENT-LENGTH" or "EXPECT" or "X-FORWARDED-FOR" or "ORIGIN" or "ACCEPT-LANGUAGE"))
            {
                var value = Encoding.Latin1.GetString(exchange.HeaderValueAt(i));
                _ = request.Headers.TryAddWithoutValidation(name, value) || body?.Headers.TryAddWithoutValidation(name, value) is true;
            }
        }

        if (endpoint.Scheme == Uri.UriSchemeHttp)
        {
            // For the member's --host-whitelist, which does not apply to https.
            request.Headers.Host = Encoding.Latin1.GetString(exchange.Host);
        }

        // Always sent: without it, a member would take the proxy's certificate for the client's.
        request.Headers.TryAddWithoutValidation("X-Forwarded-For", BuildForwardedFor(exchange));
        return request;
    }

    private static Uri TargetOf(HttpExchange exchange, Uri endpoint)
    {
        var target = new StringBuilder(endpoint.GetLeftPart(UriPartial.Authority));
        AppendEscaped(target, exchange.RawPath);
        if (!exchange.RawQuery.IsEmpty)
        {
            target.Append('?');
            AppendEscaped(target, exchange.RawQuery);
        }

        return new Uri(target.ToString(), NoCanonicalization);
    }

    private static void AppendEscaped(StringBuilder target, ReadOnlySpan<byte> text)
    {
        foreach (var character in text)
        {
            if (character is > 0x20 and < 0x7f && !CharsToEscape.Contains((char)character))
            {
                target.Append((char)character);
            }
            else
            {
                target.Append(CultureInfo.InvariantCulture, $"%{character:X2}");
            }
        }
    }

    /// <summary>Returns the X-Forwarded-For value: the existing list with the client's address appended.</summary>
    public static string BuildForwardedFor(HttpExchange exchange)
    {
        var existing = Encoding.Latin1.GetString(exchange.Header("X-Forwarded-For"u8));
        var client = exchange.RemoteEndPoint is IPEndPoint { Address: var address }
            ? (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).ToString()
            : "unknown";
        return existing.Length > 0 ? $"{existing}, {client}" : client;
    }
}
