using System.Buffers.Text;
using Netcd.Http;

namespace Netcd.Transport.Inbound;

/// <summary>Parses the Content-Length header of a request.</summary>
internal static class ContentLength
{
    /// <summary>Returns null if the header is missing or invalid.</summary>
    public static long? Of(HttpExchange exchange)
    {
        var text = exchange.Header("Content-Length"u8);
        return Utf8Parser.TryParse(text, out long length, out var used) && used == text.Length ? length : null;
    }
}
