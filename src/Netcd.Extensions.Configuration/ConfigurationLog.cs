using Microsoft.Extensions.Logging;

namespace Netcd.Extensions.Configuration;

internal static partial class ConfigurationLog
{
    [LoggerMessage(EventId = 6400, Message = "{Report}")]
    public static partial void Report(ILogger logger, LogLevel level, string report);
}
