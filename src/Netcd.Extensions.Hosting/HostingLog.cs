using Microsoft.Extensions.Logging;

namespace Netcd.Extensions.Hosting;

internal static partial class HostingLog
{
    [LoggerMessage(EventId = 6104, Level = LogLevel.Critical,
        Message = "The netcd member {Name} had to stop: {Reason}. The application keeps running without it; fix the cause and restart.")]
    public static partial void MemberFailed(ILogger logger, string name, string reason);

    [LoggerMessage(EventId = 6105, Level = LogLevel.Warning,
        Message = "The netcd member {Name} stopped: it was removed from its cluster. The application keeps running without it.")]
    public static partial void MemberRemoved(ILogger logger, string name);
}
