using Microsoft.Extensions.Logging;

namespace Netcd.Agent;

/// <summary>The log messages of a backup agent. Its event IDs are never reused, and none is also a member's.</summary>
internal static partial class AgentLog
{
    [LoggerMessage(EventId = 7400, Level = LogLevel.Error, Message = "the backup falls behind, and is tried again: {Reason}")]
    public static partial void AgentFailed(ILogger logger, string reason);

    [LoggerMessage(EventId = 7401, Level = LogLevel.Information,
        Message = "the backup is current, at revision {Revision} of history {History}")]
    public static partial void AgentCurrent(ILogger logger, long revision, string history);

    [LoggerMessage(EventId = 7402, Level = LogLevel.Warning,
        Message = "another agent writes the backup of cluster {Cluster} at this --backup-url. This one takes over if that one stops")]
    public static partial void AgentStandsBy(ILogger logger, string cluster);

    [LoggerMessage(EventId = 7403, Level = LogLevel.Information, Message = "taking a snapshot of {MiB} MiB from {Endpoint}, {Purpose}")]
    public static partial void AgentTakesSnapshot(ILogger logger, long miB, string endpoint, string purpose);

    [LoggerMessage(EventId = 7404, Level = LogLevel.Information, Message = "the backup has the same keys as etcd at revision {Revision}")]
    public static partial void AgentCompared(ILogger logger, long revision);

    [LoggerMessage(EventId = 7405, Level = LogLevel.Error,
        Message = "the backup differs from {Endpoint}: {Difference}. Unless another member agrees with it, it continues from a new "
            + "base, and its points in time since the last comparison may be wrong. "
            + "Check whether the members agree, with \"etcdctl endpoint hashkv --cluster\"")]
    public static partial void AgentDiffers(ILogger logger, string endpoint, string difference);

    [LoggerMessage(EventId = 7406, Level = LogLevel.Warning,
        Message = "history {History} ends here, and a new one begins: etcd was restored or replaced, since {Reason}")]
    public static partial void AgentLeavesTimeline(ILogger logger, string history, string reason);

    [LoggerMessage(EventId = 7407, Level = LogLevel.Error,
        Message = "the snapshot for the users and roles has failed, and is tried again later: {Reason}")]
    public static partial void AgentSnapshotFailed(ILogger logger, string reason);

    [LoggerMessage(EventId = 7408, Level = LogLevel.Information, Message = "loaded history {History} from the backup, up to {Point}")]
    public static partial void AgentLoaded(ILogger logger, string history, string point);

    [LoggerMessage(EventId = 7409, Level = LogLevel.Warning, Message = "leaving a member for the next: {Reason}")]
    public static partial void AgentLeavesMember(ILogger logger, string reason);

    [LoggerMessage(EventId = 7410, Level = LogLevel.Warning,
        Message = "a new base or the deletion of old objects has failed, and is tried again: {Reason}")]
    public static partial void AgentUpkeepFailed(ILogger logger, string reason);

    [LoggerMessage(EventId = 7510, Level = LogLevel.Warning,
        Message = "the backup cannot be written, so etcd's revisions wait in {Folder}")]
    public static partial void AgentRecords(ILogger logger, string folder);

    [LoggerMessage(EventId = 7600, Level = LogLevel.Warning,
        Message = "the object store of --backup-url has not responded for {Seconds} s, and the agent keeps trying")]
    public static partial void AgentStoreIsSilent(ILogger logger, double seconds);

    [LoggerMessage(EventId = 7511, Level = LogLevel.Error,
        Message = "--endpoints lead only to another cluster, {Cluster}, which gets a history of its own. History {History} waits for its "
            + "cluster until it is dismissed")]
    public static partial void AgentAtOtherCluster(ILogger logger, string cluster, string history);

    [LoggerMessage(EventId = 7512, Level = LogLevel.Information,
        Message = "verified in {Seconds:0.0} s: a restore from the object store has the keys of etcd at revision {Revision}")]
    public static partial void AgentVerified(ILogger logger, double seconds, long revision);

    [LoggerMessage(EventId = 7513, Level = LogLevel.Error, Message = "the verification of the backup has failed: {Fault}")]
    public static partial void AgentVerificationFailed(ILogger logger, string fault);

    [LoggerMessage(EventId = 7654, Level = LogLevel.Error,
        Message = "{Endpoint} has v2 keys, which the agent cannot back up. Save them with \"netcdctl backup\" on a member's machine")]
    public static partial void AgentLacksV2Keys(ILogger logger, string endpoint);

    [LoggerMessage(EventId = 7655, Level = LogLevel.Information, Message = "verified the kept point {Name}: it restores as recorded")]
    public static partial void AgentVerifiedKept(ILogger logger, string? name);

    [LoggerMessage(EventId = 7656, Level = LogLevel.Error, Message = "the verification of a kept point has failed: {Fault}")]
    public static partial void AgentKeptFailed(ILogger logger, string fault);
}
