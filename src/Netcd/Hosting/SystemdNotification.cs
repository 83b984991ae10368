using System.Net.Sockets;
using Microsoft.Extensions.Logging;

namespace Netcd.Hosting;

/// <summary>Notifies systemd, or any other program that set NOTIFY_SOCKET, that the server is ready (sd_notify(3)).</summary>
internal static class SystemdNotification
{
    public static void SendReady(string? socketPath, ILogger logger)
    {
        if (string.IsNullOrEmpty(socketPath))
        {
            return;
        }

        try
        {
            // A leading "@" stands for the NUL byte of an abstract socket name.
            var path = socketPath[0] == '@' ? "\0" + socketPath[1..] : socketPath;
            using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
            socket.Connect(new UnixDomainSocketEndPoint(path));
            socket.Send("READY=1"u8);
        }
        catch (Exception failure) when (failure is SocketException or ArgumentException) // ArgumentException: invalid socket name.
        {
            HostLog.SystemdFailed(logger, failure.Message);
        }
    }
}
