using Microsoft.AspNetCore.Connections;
using Netcd.Http.Tls;

namespace Netcd.Http.Bridging;

/// <summary>
/// Serves HTTP/2 and adds an <see cref="Http1Bridge"/> to each TLS connection. Without TLS, HTTP/2 serves only gRPC, as in etcd.
/// </summary>
/// <param name="http2">The HTTP/2 handler.</param>
/// <param name="http1">Handles the requests that are not gRPC.</param>
/// <param name="time">The clock that times out responses the client does not read.</param>
public sealed class BridgingHttp2Handler(ConnectionHandler http2, ConnectionHandler http1, TimeProvider time) : ConnectionHandler
{
    public override Task OnConnectedAsync(ConnectionContext connection)
    {
        ArgumentNullException.ThrowIfNull(connection);
        if (connection.Features.Get<TlsPeer>() is not null)
        {
            connection.Features.Set(new Http1Bridge(http1, connection, time));
        }

        return http2.OnConnectedAsync(connection);
    }
}
