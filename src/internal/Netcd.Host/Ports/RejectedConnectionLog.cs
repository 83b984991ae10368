using System.Net;
using Microsoft.Extensions.Logging;
using Netcd.Http;
using Netcd.Http.Tls;
using Netcd.Transport;

namespace Netcd.Host.Ports;

/// <summary>Logs rejected connections with the reason. It limits the rate, because rejected clients retry. Thread-safe.</summary>
public sealed class RejectedConnectionLog(TimeProvider time, ILogger logger) : IRejectedConnectionListener
{
    /// <summary>The maximum number of lines per period. Each address gets one line per reason.</summary>
    internal const int LinesMax = 50;

    private readonly LogThrottle _lines = new(time);
    private readonly LogThrottle _allLines = new(time); // Separate: many addresses would evict this counter.

    public void OnRejected(RejectedConnection connection)
    {
        ArgumentNullException.ThrowIfNull(connection);
        var address = (connection.From as IPEndPoint)?.Address.ToString() ?? "unknown";
        var cause = connection.Reason.Split(": current time", 2)[0];
        if (_lines.ShouldLog($"{address} {cause}", linesMax: 1, out var suppressed) &&
            _allLines.ShouldLog("all", LinesMax, out var suppressedTotal))
        {
            Action<ILogger, string, string, string, string, SuppressedLines> write =
                connection.IsOnPeerPort ? MemberHostLog.PeerConnectionRejected : MemberHostLog.ConnectionRejected;
            write(
                logger, connection.From?.ToString() ?? "unknown", connection.Reason, Sanitize(connection.ServerName),
                AdviceOn(connection), new SuppressedLines(suppressed + suppressedTotal));
        }
    }

    private static string AdviceOn(RejectedConnection connection) => connection.Reason switch
    {
        ConnectionMemory.Reason => "; give this process more memory, or spread its clients (docs/sizing.md)",
        TlsFailures.NotTls => "; it has to use https",
        { } reason when reason.StartsWith("http: client sent a TLS", StringComparison.Ordinal) => "; it has to use http",
        { } reason when reason.Contains("unknown certificate authority", StringComparison.Ordinal)
            || reason.Contains("remote error: tls: bad certificate", StringComparison.Ordinal)
            || reason.Contains("remote error: tls: unknown certificate", StringComparison.Ordinal) =>
            "; it does not trust this member's certificate",
        _ when connection.Subject.Length > 0 =>
            $"; its certificate is for \"{Sanitize(connection.Subject)}\", by \"{Sanitize(connection.Issuer)}\"",
        _ => "",
    };

    /// <summary>Truncates untrusted text and replaces its control characters.</summary>
    internal static string Sanitize(string text) =>
        new([.. text.Take(100).Select(character => char.IsControl(character) ? '?' : character)]);
}
