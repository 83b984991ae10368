using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
using Netcd.Http;
using Netcd.Http.Accepting;
using Netcd.Http.Bridging;
using Netcd.Http.Tls;
using Netcd.Tls;

namespace Netcd.Hosting;

/// <summary>Answers the connections of ports, in whatever their URLs say that they speak.</summary>
internal sealed class PortHandlers(IRefusedConnections refusals, ILoggerFactory loggers)
{
    private static readonly byte[] TlsHandshake = [22]; // The type of the first record (RFC 8446 §5.1).
    private static readonly byte[] Http2Preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8.ToArray(); // RFC 9113 §3.4.

    /// <summary>Has an API answer on ports of one kind until the result is disposed.</summary>
    public Task<HttpListeners> ServeAsync(ConnectionLimit limit, IEnumerable<ListenPort> ports, IHttpHandler api) =>
        ServeAsync(limit, ports.Select(port => new ServedPort(port, api, Http2: null)));

    /// <summary>Serves ports that share a limit, each with its own API, until the result is disposed.</summary>
    public async Task<HttpListeners> ServeAsync(ConnectionLimit limit, IEnumerable<ServedPort> ports)
    {
        var listeners = new HttpListeners(limit, loggers);
        foreach (var (port, api, http2) in ports)
        {
            listeners.Add(port.Socket, Of(port, api, http2));
        }

        await listeners.StartAsync(CancellationToken.None);
        return listeners;
    }

    public ConnectionHandler Of(ListenPort port, IHttpHandler api, ConnectionHandler? http2)
    {
        ConnectionHandler http = new HttpConnectionHandler(
            api, TimeProvider.System, loggers.CreateLogger<HttpConnectionHandler>(), refusals);
        if (http2 is not null)
        {
            http = new ProtocolBranch(
                [(Http2Preface, new BridgedHttp2(http2, http, TimeProvider.System))], http, TimeProvider.System);
        }

        return port.SpeaksHttps ? WithTls(port, http, speaksHttp2: http2 is not null) : http;
    }

    private ConnectionHandler WithTls(ListenPort port, ConnectionHandler http, bool speaksHttp2)
    {
        var https = new TlsConnectionHandler(
            http, new TlsServer(port.Tls, TimeProvider.System, speaksHttp2), refusals, TimeProvider.System);
        return port.SpeaksHttp ? new ProtocolBranch([(TlsHandshake, https)], http, TimeProvider.System) : https;
    }
}
