using System.Net;
using System.Net.Sockets;

namespace Netcd.LoadTest.Servers;

/// <summary>Finds unused loopback ports. Returns each port only once.</summary>
internal static class FreePort
{
    private const int MaxPort = 32767; // Higher ports are ephemeral: a client could take one while its server restarts.

    private static int _next = Random.Shared.Next(10_000, 20_000);

    public static int Find()
    {
        while (true)
        {
            try
            {
                using var listener = new TcpListener(IPAddress.Loopback, ++_next);
                listener.Start();
                return _next;
            }
            catch (SocketException taken) when (taken.SocketErrorCode == SocketError.AddressAlreadyInUse && _next < MaxPort)
            {
                // Try the next port.
            }
        }
    }
}
