using System.Net;
using System.Net.Sockets;

namespace Netcd.LoadTest.Servers;

/// <summary>Ports of the loopback address that nobody uses at the moment, each given once.</summary>
internal static class FreePort
{
    private const int Last = 32767; // The kernel gives higher ones to clients, also while their server restarts.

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
            catch (SocketException taken) when (taken.SocketErrorCode == SocketError.AddressAlreadyInUse && _next < Last)
            {
                // The next one may be free.
            }
        }
    }
}
