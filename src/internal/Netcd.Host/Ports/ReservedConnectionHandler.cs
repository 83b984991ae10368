using System.Buffers;
using System.Text;
using Netcd.Http;
using Netcd.Http.Responses;

namespace Netcd.Host.Ports;

/// <summary>Serves one request on a connection for which there is no lasting memory. A watch gets the reason instead.</summary>
internal sealed class ReservedConnectionHandler(IHttpHandler api, IRejectedConnectionListener rejections) : IHttpHandler
{
    private static readonly byte[] Reason = Encoding.ASCII.GetBytes(ConnectionMemory.Reason);

    /// <summary>Clients of the JSON API act on the code, which is <c>Unavailable</c>.</summary>
    private static readonly byte[] V3Error = [.. "{\"error\":\""u8, .. Reason, .. "\",\"message\":\""u8, .. Reason, .. "\",\"code\":14}"u8];

    /// <summary>Refuses a gRPC client with ENHANCE_YOUR_CALM (RFC 9113 §6.8). After SETTINGS it would reconnect without backoff.</summary>
    public static ReadOnlyMemory<byte> GoAway { get; } =
        (byte[])[0, 0, (byte)(8 + Reason.Length), 7, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 11, .. Reason];

    public ValueTask HandleAsync(HttpExchange exchange)
    {
        exchange.AddHeader("Connection"u8, "close"u8);
        var query = exchange.RawQuery;
        var isWatch = exchange.Path.StartsWith("/v3"u8) ? exchange.Path.EndsWith("/watch"u8)
            : query.IndexOf("wait=t"u8) >= 0 || query.IndexOf("wait=T"u8) >= 0 || query.IndexOf("wait=1"u8) >= 0;
        if (!isWatch)
        {
            return api.HandleAsync(exchange);
        }

        rejections.OnRejected(new RejectedConnection(exchange.RemoteEndPoint, ConnectionMemory.Reason));
        if (exchange.Path.StartsWith("/v3"u8))
        {
            exchange.StatusCode = 503;
            exchange.AddHeader("Content-Type"u8, "application/json"u8);
            exchange.Body.Write(V3Error);
        }
        else
        {
            TextPage.Write(exchange, statusCode: 503, Reason);
        }

        return ValueTask.CompletedTask;
    }
}
