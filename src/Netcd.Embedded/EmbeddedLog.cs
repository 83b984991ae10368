using Microsoft.Extensions.Logging;

namespace Netcd.Embedded;

internal static partial class EmbeddedLog
{
    [LoggerMessage(EventId = 6001, Level = LogLevel.Warning,
        Message = "A client asked for the log level {Wanted}; it is unchanged, because the host application controls it.")]
    public static partial void LevelBelongsToHost(ILogger logger, LogLevel wanted);
}
