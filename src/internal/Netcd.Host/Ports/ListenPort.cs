using System.Net;
using System.Net.Sockets;
using Netcd.Host.Tls;

namespace Netcd.Host.Ports;

/// <summary>One listening socket.</summary>
/// <param name="Kind">The kind of traffic that it serves.</param>
/// <param name="Urls">The URLs that resolve to it. Their schemes determine whether it serves http, https or both.</param>
/// <param name="Socket">The socket, already listening.</param>
/// <param name="Tls">The certificates; may be null if no URL is secure.</param>
public sealed record ListenPort(PortKind Kind, IReadOnlyList<HostUrl> Urls, Socket Socket, ITlsSource? Tls)
{
    public bool ServesHttp => Urls.Any(url => !url.IsSecure);

    public bool ServesHttps => Urls.Any(url => url.IsSecure);

    /// <summary>The bound address, with the port that the system chose if the URL says 0.</summary>
    public EndPoint EndPoint { get; } = Socket.LocalEndPoint ?? throw new ArgumentException("The socket is not bound.", nameof(Socket));
}
