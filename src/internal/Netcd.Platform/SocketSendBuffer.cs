using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Netcd.Platform;

/// <summary>Reads the state of a socket's send buffer in the kernel.</summary>
public static class SocketSendBuffer
{
    // SOL_SOCKET, SO_MEMINFO (Linux 4.12), and the indexes SK_MEMINFO_* of linux/sock_diag.h.
    private const int SocketLevel = 1, MemoryInfo = 55;
    private const int Allocated = 2, Limit = 3, Queued = 5;

    private static volatile bool _isSupported = OperatingSystem.IsLinux();

    /// <summary>Returns about how many bytes a send takes without blocking; null if the system does not say.</summary>
    public static int? MeasureFree(Socket socket)
    {
        ArgumentNullException.ThrowIfNull(socket);
        Span<int> values = stackalloc int[Queued + 1];
        try
        {
            if (_isSupported && socket.GetRawSocketOption(SocketLevel, MemoryInfo, MemoryMarshal.AsBytes(values)) > Queued * sizeof(int))
            {
                // TCP counts queued bytes, a Unix socket allocated ones. Both include the kernel's own overhead.
                return Math.Max(values[Limit] - Math.Max(values[Queued], values[Allocated]), 0) / 4 * 3;
            }
        }
        catch (SocketException failure)
        {
            _isSupported = failure.SocketErrorCode is not (SocketError.ProtocolOption or SocketError.OperationNotSupported);
        }
        catch (ObjectDisposedException)
        {
            // The next send finds the client gone.
        }

        return null;
    }
}
