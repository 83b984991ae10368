using Microsoft.Extensions.Logging;

namespace Netcd.Client.V3.Diagnostics;

/// <summary>The client's log messages. None holds a value, a password or a token.</summary>
internal static partial class V3ClientLog
{
    [LoggerMessage(EventId = 6300, Message = "The endpoint {Endpoint} failed: {Reason}")]
    public static partial void EndpointFailed(ILogger logger, LogLevel level, string endpoint, string reason);

    [LoggerMessage(EventId = 6301, Level = LogLevel.Information, Message = "The endpoint {Endpoint} responds again.")]
    public static partial void EndpointRecovered(ILogger logger, string endpoint);

    [LoggerMessage(EventId = 6302, Level = LogLevel.Debug, Message = "Logged in as {User}.")]
    public static partial void LoggedIn(ILogger logger, string user);

    [LoggerMessage(EventId = 6303, Level = LogLevel.Information, Message = "A watch lost its stream and resumes at revision {Revision}.")]
    public static partial void WatchResumes(ILogger logger, long revision);

    [LoggerMessage(EventId = 6304, Level = LogLevel.Warning, Message = "The session of lease {Lease:x} is lost: {Reason}.")]
    public static partial void SessionLost(ILogger logger, long lease, string reason);

    [LoggerMessage(EventId = 6305, Level = LogLevel.Warning,
        Message = "Cannot revoke lease {Lease:x}, so its keys and locks remain until it expires: {Reason}")]
    public static partial void RevokeFailed(ILogger logger, long lease, string reason);

    [LoggerMessage(EventId = 6306, Level = LogLevel.Information, Message = "The member list changed. The endpoints are now {Endpoints}.")]
    public static partial void EndpointsChanged(ILogger logger, string endpoints);

    [LoggerMessage(EventId = 6307, Level = LogLevel.Warning, Message = "Cannot read the member list, so the endpoints stay: {Reason}")]
    public static partial void SyncFailed(ILogger logger, string reason);

    [LoggerMessage(EventId = 6308, Level = LogLevel.Warning, Message = "Cannot reload certificates, so the last good ones stay: {Reason}")]
    public static partial void ReloadFailed(ILogger logger, string reason);

    [LoggerMessage(EventId = 6309, Level = LogLevel.Warning,
        Message = "The lock or election {Name} waits for the key {Key}, which has no lease and never expires. "
            + "Delete that key, or choose a name that has no other keys below it.")]
    public static partial void WaitsForKeyWithoutLease(ILogger logger, string name, string key);
}
