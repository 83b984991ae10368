using System.Globalization;
using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Logging;

namespace Netcd.Hosting;

/// <summary>Notifies systemd, or any other program that set NOTIFY_SOCKET, that the server is ready (sd_notify(3)).</summary>
internal static class SystemdNotification
{
    public static void SendReady(string? socketPath, ILogger logger) => TrySend(socketPath, "READY=1"u8, logger);

    /// <summary>Moves the deadline of the start to this long from now, unless it is later. systemd 236 and later do that.</summary>
    public static bool TryExtendTimeout(string socketPath, TimeSpan time, ILogger logger) =>
        TrySend(socketPath, Encoding.ASCII.GetBytes($"EXTEND_TIMEOUT_USEC={(long)time.TotalMicroseconds}"), logger);

    /// <summary>Shows that the process runs, as often as the unit's <c>WatchdogSec=</c> needs. Returns null if it has none.</summary>
    public static ITimer? StartWatchdog(IReadOnlyDictionary<string, string> variables, TimeProvider time, ILogger logger)
    {
        const int PingsPerTimeout = 4;
        var socketPath = variables.GetValueOrDefault("NOTIFY_SOCKET");
        return long.TryParse(variables.GetValueOrDefault("WATCHDOG_USEC"), CultureInfo.InvariantCulture, out var microseconds)
            ? time.CreateTimer(
                _ => TrySend(socketPath, "WATCHDOG=1"u8, logger), state: null, TimeSpan.Zero,
                TimeSpan.FromMicroseconds(microseconds / PingsPerTimeout))
            : null;
    }

    private static bool TrySend(string? socketPath, ReadOnlySpan<byte> message, ILogger logger)
    {
        if (string.IsNullOrEmpty(socketPath))
        {
            return false;
        }

        try
        {
            // A leading "@" stands for the NUL byte of an abstract socket name.
            var path = socketPath[0] == '@' ? "\0" + socketPath[1..] : socketPath;
            using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
            socket.Connect(new UnixDomainSocketEndPoint(path));
            socket.Send(message);
            return true;
        }
        catch (Exception failure) when (failure is SocketException or ArgumentException) // ArgumentException: invalid socket name.
        {
            HostLog.SystemdFailed(logger, failure.Message);
            return false;
        }
    }
}
