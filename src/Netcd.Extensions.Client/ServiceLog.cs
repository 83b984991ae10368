using Microsoft.Extensions.Logging;

namespace Netcd.Extensions.Hosting;

internal static partial class ServiceLog
{
    [LoggerMessage(EventId = 6100, Level = LogLevel.Information, Message = "This process leads {Election} from now on, in term {Term}.")]
    public static partial void Leads(ILogger logger, string election, ulong term);

    [LoggerMessage(EventId = 6101, Level = LogLevel.Information, Message = "This process no longer leads {Election}: it {Reason}.")]
    public static partial void LeadsNoMore(ILogger logger, string election, string reason);

    [LoggerMessage(EventId = 6102, Level = LogLevel.Error, Message = "The leader's work in {Election} failed; this process resigns.")]
    public static partial void WorkFailed(ILogger logger, string election, Exception failure);

    [LoggerMessage(EventId = 6103, Level = LogLevel.Error,
        Message = "Cannot campaign in the election {Election}: {Reason}. Retrying; check that the user has write permission there.")]
    public static partial void CannotStandForElection(ILogger logger, string election, string reason);

    [LoggerMessage(EventId = 6106, Level = LogLevel.Warning,
        Message = "The campaign in the election {Election} was interrupted: {Reason}. Retrying; check that the cluster has a quorum.")]
    public static partial void CampaignInterrupted(ILogger logger, string election, string reason);

    [LoggerMessage(EventId = 6107, Level = LogLevel.Information, Message = "Registered {Address} as {Key}.")]
    public static partial void Registered(ILogger logger, string address, string key);

    [LoggerMessage(EventId = 6108, Level = LogLevel.Warning, Message = "Cannot register below {Prefix}, and will try again: {Reason}")]
    public static partial void CannotRegister(ILogger logger, string prefix, string reason);
}
