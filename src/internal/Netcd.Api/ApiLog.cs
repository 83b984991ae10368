using Microsoft.Extensions.Logging;

namespace Netcd.Api;

/// <summary>The log messages of the client API. Event IDs are 4000 to 4499 and are never reused.</summary>
internal static partial class ApiLog
{
    [LoggerMessage(EventId = 4002, Level = LogLevel.Information, Message = "the log level is now {Level}")]
    public static partial void LogLevelSet(ILogger logger, LogLevel level);

    [LoggerMessage(EventId = 4003, Level = LogLevel.Warning,
        Message = "/health error; the member has no leader, refuses writes or is not making progress")]
    public static partial void Unhealthy(ILogger logger);

    [LoggerMessage(EventId = 4009, Level = LogLevel.Warning,
        Message = "/health error due to the alarm {Alarm} of the v3 API; clear it with etcdctl alarm disarm after fixing its cause"
            + ", unless it then clears by itself")]
    public static partial void UnhealthyByAlarm(ILogger logger, string alarm);

    [LoggerMessage(EventId = 4004, Level = LogLevel.Error, Message = "error {Change} ({Cause})")]
    public static partial void MembershipChangeFailed(ILogger logger, string change, string cause);

    [LoggerMessage(EventId = 4005, Level = LogLevel.Error, Message = "error {Change} ({Cause})")]
    public static partial void AuthChangeFailed(ILogger logger, string change, string cause);

    [LoggerMessage(EventId = 4006, Level = LogLevel.Warning,
        Message = "auth: unknown user or incorrect password: {User} from {Remote} ({Held} more failed logins since the last such line)")]
    public static partial void LoginRefused(ILogger logger, string user, string remote, long held);

    [LoggerMessage(EventId = 4007, Level = LogLevel.Warning,
        Message = "auth: malformed basic auth encoding from {Remote} ({Held} more failed logins since the last such line)")]
    public static partial void MalformedCredentials(ILogger logger, string remote, long held);

    [LoggerMessage(EventId = 4008, Level = LogLevel.Warning,
        Message =
            "auth: too many pending password checks: rejected {User} from {Remote} ({Held} more failed logins since the last such line)")]
    public static partial void TooManyLogins(ILogger logger, string user, string remote, long held);
}
