using Microsoft.Extensions.Logging;

namespace Netcd.Server.Backup.Agent;

/// <summary>Log messages of the backup agent, with the event IDs 7600 to 7619.</summary>
internal static partial class AgentLog
{
    [LoggerMessage(EventId = 7600, Level = LogLevel.Warning,
        Message = "the object store of --backup-url has not responded for {Seconds} s, and the agent keeps trying")]
    public static partial void StoreIsSilent(ILogger logger, double seconds);
}
