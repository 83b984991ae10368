using System.Net;
using System.Net.Sockets;

namespace Netcd.Http.Accepting;

/// <summary>Opens listening sockets. Connections wait in the backlog until they are accepted.</summary>
public static class ListenSocket
{
    private const int KeepAliveSeconds = 30; // As in etcd. Detects a vanished client within minutes.

    /// <summary>The listen backlog. Matches the system limit on Linux.</summary>
    public const int Backlog = 4096;

    /// <exception cref="SocketException">The address cannot be used.</exception>
    public static Socket Open(EndPoint endPoint)
    {
        var protocol = endPoint is IPEndPoint ? ProtocolType.Tcp : ProtocolType.Unspecified;
        var socket = new Socket(endPoint.AddressFamily, SocketType.Stream, protocol);
        try
        {
            if (endPoint is IPEndPoint ipEndPoint)
            {
                ConfigureTcp(socket, ipEndPoint);
            }
            else
            {
                RemoveStaleSocketFile(endPoint);
            }

            socket.Bind(endPoint);
            socket.Listen(Backlog);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static void ConfigureTcp(Socket socket, IPEndPoint endPoint)
    {
        if (endPoint.Address.Equals(IPAddress.IPv6Any))
        {
            socket.DualMode = true;
        }

        // Accepted sockets inherit these.
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, optionValue: true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, KeepAliveSeconds);
    }

    /// <summary>Deletes the Unix socket file left by a killed server, which would make bind fail.</summary>
    private static void RemoveStaleSocketFile(EndPoint endPoint)
    {
        var file = new FileInfo(endPoint.ToString() ?? "");
        if (!file.Exists || file.Length > 0)
        {
            return;
        }

        using var client = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            client.Connect(endPoint);
        }
        catch (SocketException failure) when (failure.SocketErrorCode == SocketError.ConnectionRefused)
        {
            file.Delete();
        }
    }
}
