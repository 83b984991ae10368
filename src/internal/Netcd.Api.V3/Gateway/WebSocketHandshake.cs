using System.Security.Cryptography;
using System.Text;
using Netcd.Http;
using Netcd.Http.Responses;

namespace Netcd.Api.V3.Gateway;

/// <summary>The WebSocket opening handshake (RFC 6455 §4.2).</summary>
internal static class WebSocketHandshake
{
    public static bool IsUpgradeRequest(HttpExchange exchange) =>
        Ascii.EqualsIgnoreCase(exchange.Header("Upgrade"u8), "websocket"u8) && HasToken(exchange.Header("Connection"u8), "upgrade");

    /// <summary>Adds the handshake response headers, or rejects the request with status 400.</summary>
    public static bool TryAccept(HttpExchange exchange)
    {
        var key = exchange.Header("Sec-WebSocket-Key"u8);
        if (exchange.Method != RequestMethod.Get || key.IsEmpty || !exchange.Header("Sec-WebSocket-Version"u8).SequenceEqual("13"u8))
        {
            exchange.AddHeader("Sec-Websocket-Version"u8, "13"u8);
            TextPage.Write(exchange, statusCode: 400, "Bad Request"u8);
            return false;
        }

        exchange.AddHeader("Upgrade"u8, "websocket"u8);
        exchange.AddHeader("Connection"u8, "Upgrade"u8);
        exchange.AddHeader("Sec-WebSocket-Accept"u8, Encoding.ASCII.GetBytes(ComputeAcceptKey(key)));
        if (exchange.Header("Sec-WebSocket-Protocol"u8).StartsWith("Bearer"u8))
        {
            exchange.AddHeader("Sec-WebSocket-Protocol"u8, "Bearer"u8); // Browsers send the token in this header.
        }

        return true;
    }

    private static bool HasToken(ReadOnlySpan<byte> header, string token) => Encoding.ASCII.GetString(header).Split(',').Any(
        part => part.Trim().Equals(token, StringComparison.OrdinalIgnoreCase));

    private static string ComputeAcceptKey(ReadOnlySpan<byte> key)
    {
        byte[] text = [.. key, .. "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"u8];
#pragma warning disable CA5350 // RFC 6455 requires SHA-1 here, and not for security.
        return Convert.ToBase64String(SHA1.HashData(text));
#pragma warning restore CA5350
    }
}
