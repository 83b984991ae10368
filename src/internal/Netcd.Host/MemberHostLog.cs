using Microsoft.Extensions.Logging;
using Netcd.Transport;

namespace Netcd.Host;

/// <summary>The host's log lines. It shares the event IDs 5000 to 5999 with the executable.</summary>
internal static partial class MemberHostLog
{
    private const string Rejected = "rejected connection from \"{From}\" (error \"{Reason}\", ServerName \"{ServerName}\"){Advice}{Held}";

    [LoggerMessage(EventId = 5150, Level = LogLevel.Warning, Message = Rejected)]
    public static partial void PeerConnectionRejected(
        ILogger logger, string from, string reason, string serverName, string advice, SuppressedLines held);

    [LoggerMessage(EventId = 5024, Level = LogLevel.Warning, Message = Rejected)]
    public static partial void ConnectionRejected(
        ILogger logger, string from, string reason, string serverName, string advice, SuppressedLines held);

    [LoggerMessage(EventId = 5390, Level = LogLevel.Warning,
        Message = "refusing more streams and watches of the client at \"{From}\" (certificate \"{CommonName}\"): those of this "
            + "connection take about {HeldKiB} KiB, and {FreeKiB} KiB are left for all clients. Check whether the client leaks them; "
            + "if it does not, give this process more memory (docs/sizing.md){Held}")]
    public static partial void ConnectionTooLarge(
        ILogger logger, string from, string commonName, long heldKiB, long freeKiB, SuppressedLines held);

    [LoggerMessage(EventId = 5026, Level = LogLevel.Warning,
        Message = "serving client requests without a leader: plain reads from what this member holds, /health, "
            + "/netcd/members and statistics; writes and quorum reads fail until there is a leader. Start the other members "
            + "or, if a majority of them is lost for good, run \"netcdctl recover\"")]
    public static partial void ServesWithoutLeader(ILogger logger);

    [LoggerMessage(EventId = 5310, Level = LogLevel.Information,
        Message = "--root-password-file: clients are served once v3 authentication is on, which needs a leader")]
    public static partial void WaitsForAuth(ILogger logger);
}
