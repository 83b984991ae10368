using System.Net;
using System.Net.Sockets;
using Netcd.SharedSource;
using Netcd.SharedSource.Clients;
using Netcd.SharedSource.X509;

namespace Netcd.Client.Connections;

/// <summary>Creates the HTTP handler for connections to members. TCP keep-alive detects connections that die silently.</summary>
internal static class SocketsHandlerFactory
{
    private const int KeepAliveIdleSeconds = 30; // A watch may be idle for hours, while a router or the member fails.
    private const int ProbeSeconds = 10;
    private const int ProbesMax = 3;
    private const double ConnectTimeoutFraction = 0.9;

    public static SocketsHttpHandler Create(NetcdClientOptions options, ClientTls tls) => new()
    {
        UseProxy = options.Proxy is not null,
        Proxy = options.Proxy,
        UseCookies = false,
        AllowAutoRedirect = false,
        ConnectTimeout = ConnectTimeoutOf(options),
        SslOptions = TrustedCas.OfServers(tls.Authorities).CreateClientOptions(tls.Prepared?.Context),
        ConnectCallback = static (context, cancellationToken) =>
            context.InitialRequestMessage.Options.TryGetValue(NetcdClientOptions.SocketFile, out var file)
                ? UnixSocketEndpoint.ConnectAsync(file, cancellationToken)
                : ConnectAsync(context.DnsEndPoint, cancellationToken),
    };

    /// <summary>
    /// Returns the connect timeout, capped below the request timeout. If the request timed out first, it would be unknown whether it
    /// was sent.
    /// </summary>
    public static TimeSpan ConnectTimeoutOf(NetcdClientOptions options)
    {
        var longest = options.RequestTimeout * ConnectTimeoutFraction;
        return longest > TimeSpan.Zero && longest < options.ConnectTimeout ? longest : options.ConnectTimeout;
    }

    private static async ValueTask<Stream> ConnectAsync(DnsEndPoint address, CancellationToken cancellationToken)
    {
        var socket = await TcpConnector.ConnectAsync(address, cancellationToken).ConfigureAwait(false);
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, optionValue: true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveIdleSeconds);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, ProbeSeconds);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, ProbesMax);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
