using System.Net;
using System.Net.Sockets;

namespace Netcd.Testing.Ports;

/// <summary>A loopback port that is reserved for one member until its cluster is disposed of.</summary>
/// <remarks>
/// A TCP socket cannot reserve it alone: the member closes that socket when it stops, and on Unix others can bind to a port as long as
/// no socket listens on it. So a UDP socket with the same number locks the port against the test clusters of all processes. The system
/// releases that lock even if the process crashes.
/// </remarks>
internal sealed class ReservedPort : IDisposable
{
    // Below the ephemeral port range that operating systems use for outgoing connections.
    private const int MinPort = 20_000;
    private const int MaxPort = 32_000;
    private const int Backlog = 512;

    private readonly Socket _lock;
    private Socket? _holder;

    private ReservedPort(Socket portLock, Socket holder, int number) => (_lock, _holder, Number) = (portLock, holder, number);

    public int Number { get; }

    public string Url => $"http://127.0.0.1:{Number}";

    /// <exception cref="IOException">No port is free.</exception>
    public static ReservedPort Reserve()
    {
        const int Count = MaxPort - MinPort;
        var first = Random.Shared.Next(Count);
        var numbers = Enumerable.Range(first, Count).Select(index => MinPort + (index % Count));
        return numbers.Select(TryReserve).FirstOrDefault(port => port is not null)
            ?? throw new IOException($"No port from {MinPort} to {MaxPort} is free.");
    }

    /// <summary>Returns null if the port is in use or reserved.</summary>
    public static ReservedPort? TryReserve(int number)
    {
        Socket? portLock = null;
        Socket? holder = null;
        try
        {
            portLock = Bind(SocketType.Dgram, ProtocolType.Udp, number);
            holder = BindTcp(number);
            holder.Listen(Backlog);
            return new ReservedPort(portLock, holder, number);
        }
        catch (SocketException failure)
        {
            holder?.Dispose();
            portLock?.Dispose();
            if (IsTaken(failure))
            {
                return null;
            }

            throw;
        }
    }

    /// <summary>Hands the listening socket to a member, which closes it when it stops.</summary>
    public Socket Listen()
    {
        var socket = _holder ?? BindTcp(Number);
        _holder = null;
        socket.Listen(Backlog);
        return socket;
    }

    /// <summary>Binds the port again after the member has stopped. It then refuses connections.</summary>
    public void Reclaim()
    {
        try
        {
            _holder ??= BindTcp(Number);
        }
        catch (SocketException failure) when (IsTaken(failure))
        {
            // A child process that is starting holds a copy of the closed socket for a moment. Listen binds the port later.
        }
    }

    public void Dispose()
    {
        _holder?.Dispose();
        _lock.Dispose();
    }

    private static bool IsTaken(SocketException failure) =>
        failure.SocketErrorCode is SocketError.AddressAlreadyInUse or SocketError.AccessDenied;

    private static Socket BindTcp(int number) => Bind(SocketType.Stream, ProtocolType.Tcp, number);

    private static Socket Bind(SocketType type, ProtocolType protocol, int number)
    {
        var socket = new Socket(AddressFamily.InterNetwork, type, protocol);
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
