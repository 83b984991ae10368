using System.Net.Sockets;

namespace Netcd.Transport.Outbound;

/// <summary>Detects a TCP self-connect.</summary>
/// <remarks>
/// When a process dials a local port that has no listener, the kernel may pick that same port as the source port and connect the socket
/// to itself. While that connection lasts, the member that owns the port cannot start, because its address is in use.
/// </remarks>
internal static class SelfConnection
{
    private const int AbortSeconds = 0;

    /// <summary>Throws if the socket is connected to itself.</summary>
    /// <exception cref="SocketException">Connection refused. The socket has been reset, so that its port is free immediately.</exception>
    public static void ThrowIfSelfConnected(Socket connected)
    {
        if (Equals(connected.LocalEndPoint, connected.RemoteEndPoint))
        {
            connected.LingerState = new LingerOption(enable: true, AbortSeconds); // Close with RST to avoid TIME-WAIT.
            connected.Close();
            throw new SocketException((int)SocketError.ConnectionRefused);
        }
    }
}
