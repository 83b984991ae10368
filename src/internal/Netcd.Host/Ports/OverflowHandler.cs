using System.Buffers;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Netcd.Api;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Http.Tls;

namespace Netcd.Host.Ports;

/// <summary>Serves a connection for which there is no memory: a probe gets its response, and any other client the reason.</summary>
/// <remarks>
/// A gRPC client gets neither a TLS handshake nor SETTINGS. It would take them for a success, and reconnect without backoff.
/// </remarks>
/// <param name="http">Serves HTTP/1.1 with a <see cref="ProbesOnly"/>, over TLS if the port has that.</param>
/// <param name="rejections">Is told of the refused clients.</param>
/// <param name="time">Times out silent connections.</param>
internal sealed class OverflowHandler(ConnectionHandler http, IRejectedConnectionListener rejections, TimeProvider time) : ConnectionHandler
{
    private static readonly TimeSpan FirstBytesTimeout = TimeSpan.FromSeconds(10);
    private static readonly byte[] Reason = Encoding.ASCII.GetBytes(ConnectionMemory.Reason);

    /// <summary>With ENHANCE_YOUR_CALM (RFC 9113 §6.8).</summary>
    private static readonly byte[] GoAway = [0, 0, (byte)(8 + Reason.Length), 7, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 11, .. Reason];

    public static Task SendGoAwayAsync(ConnectionContext connection) => connection.Transport.Output.WriteAsync(GoAway).AsTask();

    public override async Task OnConnectedAsync(ConnectionContext connection)
    {
        ReadOnlySequence<byte> bytes;
        try
        {
            using var timeout = new CancellationTokenSource(FirstBytesTimeout, time);
            bytes = (await connection.Transport.Input.ReadAsync(timeout.Token)).Buffer;
        }
        catch (Exception failure) when (failure is OperationCanceledException or IOException)
        {
            return;
        }

        var (isPlainGrpc, isSecureGrpc) = (bytes.FirstSpan.StartsWith("PRI "u8), ClientHello.IsOfGrpc(bytes));
        connection.Transport.Input.AdvanceTo(bytes.Start);
        if (!isPlainGrpc && !isSecureGrpc)
        {
            await http.OnConnectedAsync(connection);
            return;
        }

        rejections.OnRejected(new RejectedConnection(connection.RemoteEndPoint, ConnectionMemory.Reason));
        if (isPlainGrpc)
        {
            await SendGoAwayAsync(connection);
        }
    }

    /// <summary>Serves one request, if it is a probe's.</summary>
    public sealed class ProbesOnly(IHttpHandler api, IRejectedConnectionListener rejections) : IHttpHandler
    {
        public ValueTask HandleAsync(HttpExchange exchange)
        {
            exchange.AddHeader("Connection"u8, "close"u8);
            if (MetricsApi.HasPath(exchange.Path))
            {
                return api.HandleAsync(exchange);
            }

            rejections.OnRejected(new RejectedConnection(exchange.RemoteEndPoint, ConnectionMemory.Reason));
            TextPage.Write(exchange, statusCode: 503, Reason);
            return ValueTask.CompletedTask;
        }
    }
}
