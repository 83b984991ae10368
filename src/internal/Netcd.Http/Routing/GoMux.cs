using System.Buffers;
using System.Text;
using Netcd.GoText;
using Netcd.Http.Requests;

namespace Netcd.Http.Routing;

/// <summary>The responses that Go's ServeMux sends itself, before any handler sees the request.</summary>
public static class GoMux
{
    /// <summary>Redirects an unclean path to the cleaned one, and rejects the target <c>*</c>.</summary>
    /// <returns>True if a response was written.</returns>
    public static bool TryRespond(HttpExchange exchange)
    {
        ArgumentNullException.ThrowIfNull(exchange);
        if (exchange.Target is [(byte)'*'])
        {
            exchange.StatusCode = 400;
            if (exchange.MinorVersion >= 1)
            {
                exchange.AddHeader("Connection"u8, "close"u8);
            }

            return true;
        }

        if (exchange.Method == RequestMethod.Connect || GoPath.IsClean(exchange.Path))
        {
            return false;
        }

        Redirect(exchange, GoPath.Clean(exchange.Path));
        return true;
    }

    /// <summary>Redirects a subtree path that lacks its trailing slash, such as <c>/a</c> to <c>/a/</c>.</summary>
    /// <returns>True if a response was written.</returns>
    public static bool TryAddSlash(HttpExchange exchange, ReadOnlySpan<byte> subtree)
    {
        ArgumentNullException.ThrowIfNull(exchange);
        if (!exchange.Path.SequenceEqual(subtree[..^1]))
        {
            return false;
        }

        Redirect(exchange, subtree);
        return true;
    }

    /// <summary>Responds with a 301 to a clean path and keeps the query. Only GET gets a body.</summary>
    public static void Redirect(HttpExchange exchange, ReadOnlySpan<byte> path)
    {
        var url = new ArrayBufferWriter<byte>();
        PercentEncoding.EscapePath(path, url);
        if (!exchange.RawQuery.IsEmpty)
        {
            url.Write("?"u8);
            url.Write(exchange.RawQuery);
        }

        exchange.StatusCode = 301;
        exchange.AddHeader("Location"u8, HexEscapeNonAscii(url.WrittenSpan));
        if (exchange.Method is RequestMethod.Get or RequestMethod.Head)
        {
            exchange.AddHeader("Content-Type"u8, "text/html; charset=utf-8"u8);
        }

        if (exchange.Method == RequestMethod.Get)
        {
            exchange.Write("<a href=\""u8);
            WriteHtml(exchange, url.WrittenSpan);
            exchange.Write("\">Moved Permanently</a>.\n\n"u8);
        }
    }

    private static byte[] HexEscapeNonAscii(ReadOnlySpan<byte> url)
    {
        var output = new ArrayBufferWriter<byte>(url.Length + 1);
        foreach (var c in url)
        {
            output.Write(c < 0x80 ? [c] : Encoding.ASCII.GetBytes($"%{c:x2}"));
        }

        return output.WrittenSpan.ToArray();
    }

    private static void WriteHtml(HttpExchange exchange, ReadOnlySpan<byte> text)
    {
        foreach (var c in text)
        {
            exchange.Write(c switch
            {
                (byte)'&' => "&amp;"u8,
                (byte)'<' => "&lt;"u8,
                (byte)'>' => "&gt;"u8,
                (byte)'"' => "&#34;"u8,
                (byte)'\'' => "&#39;"u8,
                _ => [c],
            });
        }
    }
}
