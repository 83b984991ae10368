using System.Net;
using System.Net.Security;
using System.Net.Sockets;

namespace Netcd.LoadTest.Servers;

/// <summary>A server's client port, and the TLS options of its clients. Those are null for plain HTTP.</summary>
internal sealed class BenchEndPoint(int port, SslClientAuthenticationOptions? root, SslClientAuthenticationOptions? app)
    : IPEndPoint(IPAddress.Loopback, port)
{
    public static string UrlOf(IPEndPoint server) => $"{(TlsOf(server) is null ? "http" : "https")}://{server}";

    /// <summary>Returns the options of root, or of the user <c>app</c>, who makes the load.</summary>
    public static SslClientAuthenticationOptions? TlsOf(IPEndPoint server, bool isRoot = true) => (server as BenchEndPoint)?.Of(isRoot);

    /// <summary>Shakes hands on a connected socket. Returns null if the server has no TLS.</summary>
    public static SslStream? Secure(Socket socket, IPEndPoint server, bool isGrpc, bool isRoot = true)
    {
        if (TlsOf(server, isRoot) is not { } tls)
        {
            return null;
        }

        var stream = new SslStream(new NetworkStream(socket, ownsSocket: true));
        stream.AuthenticateAsClient(new SslClientAuthenticationOptions
        {
            TargetHost = tls.TargetHost,
            CertificateChainPolicy = tls.CertificateChainPolicy,
            ClientCertificateContext = tls.ClientCertificateContext,
            ApplicationProtocols = [isGrpc ? SslApplicationProtocol.Http2 : SslApplicationProtocol.Http11],
        });
        return stream;
    }

    /// <summary>Connects a blocking client. The stream owns the socket.</summary>
    /// <exception cref="SocketException">The connection was refused.</exception>
    public static Stream Connect(IPEndPoint server, bool isGrpc, TimeSpan timeout, Action<Socket>? setUp = null)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            socket.ReceiveTimeout = (int)timeout.TotalMilliseconds;
            setUp?.Invoke(socket);
            socket.Connect(server);
            return Secure(socket, server, isGrpc) ?? (Stream)new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private SslClientAuthenticationOptions? Of(bool isRoot) => isRoot ? root : app ?? root;
}
