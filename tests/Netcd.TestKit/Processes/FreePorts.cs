using System.Net;
using System.Net.Sockets;

namespace Netcd.TestKit.Processes;

/// <summary>Allocates loopback ports that no other test host on this machine uses at the same time.</summary>
/// <remarks>
/// The ports are below the kernel's ephemeral range, because a server that is killed and restarted must find its port free again. A
/// lock file per port coordinates the test hosts.
/// </remarks>
public static class FreePorts
{
    // From 20,000 on, recorded data has ports, and NetcdTestCluster takes any without a lock file.
    private const int PortMin = 7_000;
    private const int PortMax = 19_999;
    private const int BlockedByChromium = 10_080;

    private static readonly Lock Gate = new();

    // Kept open, and therefore locked, until this process exits.
    private static readonly List<FileStream> Reservations = [];
    private static readonly HashSet<int> RecordedPorts = [];
    private static int _next = PortMin + (Environment.ProcessId * 64 % (PortMax - PortMin));

    public static int Take()
    {
        lock (Gate)
        {
            for (var tries = 0; tries <= PortMax - PortMin; tries++)
            {
                var port = _next;
                _next = _next == PortMax ? PortMin : _next + 1;
                if (port != BlockedByChromium && TryReserve(port))
                {
                    return port;
                }
            }
        }

        throw new InvalidOperationException($"No free port from {PortMin} to {PortMax}.");
    }

    /// <summary>Reserves a specific port that recorded data requires. Tests that share one must be in one collection.</summary>
    /// <exception cref="InvalidOperationException">The port is in use.</exception>
    public static void Reserve(int port)
    {
        lock (Gate)
        {
            if (!RecordedPorts.Contains(port) && !TryReserve(port))
            {
                throw new InvalidOperationException($"The recorded port {port} is in use.");
            }

            RecordedPorts.Add(port);
        }
    }

    private static bool TryReserve(int port)
    {
        var folder = Directory.CreateDirectory(Path.Combine(Path.GetTempPath(), $"netcd-test-ports-{Environment.UserName}"));
        FileStream reservation;
        try
        {
            var file = Path.Combine(folder.FullName, $"{port}");
            reservation = new FileStream(file, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException)
        {
            return false; // Another test host holds it.
        }

        if (!IsFree(port))
        {
            reservation.Dispose();
            return false;
        }

        Reservations.Add(reservation);
        return true;
    }

    private static bool IsFree(int port)
    {
        using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            probe.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
