using System.Net;
using System.Net.Sockets;

namespace Netcd.Testing.Ports;

/// <summary>
/// A loopback port reserved for one member. While the member is stopped, a bound socket that does not listen keeps the port and refuses
/// connections.
/// </summary>
internal sealed class ReservedPort : IDisposable
{
    // Below the ephemeral port range that operating systems use for outgoing connections.
    private const int MinPort = 20_000;
    private const int MaxPort = 32_000;
    private const int Backlog = 512;

    private Socket? _holder;

    private ReservedPort(Socket holder, int number) => (_holder, Number) = (holder, number);

    public int Number { get; }

    public string Url => $"http://127.0.0.1:{Number}";

    /// <exception cref="IOException">No port is free.</exception>
    public static ReservedPort Reserve()
    {
        var first = Random.Shared.Next(MinPort, MaxPort);
        for (var tries = 0; tries < MaxPort - MinPort; tries++)
        {
            var number = MinPort + ((first - MinPort + tries) % (MaxPort - MinPort));
            try
            {
                var socket = Bind(number);
                socket.Listen(Backlog); // Other sockets can bind to the port until one listens.
                return new ReservedPort(socket, number);
            }
            catch (SocketException taken) when (taken.SocketErrorCode is SocketError.AddressAlreadyInUse or SocketError.AccessDenied)
            {
                // The port is in use, possibly by another test's cluster.
            }
        }

        throw new IOException($"No port from {MinPort} to {MaxPort} is free.");
    }

    /// <summary>Hands the listening socket to a member, which closes it when it stops.</summary>
    public Socket Listen()
    {
        var socket = _holder ?? Bind(Number);
        _holder = null;
        socket.Listen(Backlog);
        return socket;
    }

    /// <summary>Reserves the port again after the member has stopped.</summary>
    public void Reclaim() => _holder ??= Bind(Number);

    public void Dispose() => _holder?.Dispose();

    private static Socket Bind(int number)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, number));
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
