using Microsoft.Extensions.Logging;

namespace Netcd.Server.Storage;

/// <summary>Log lines about the quota and memory. Event IDs 3300 to 3319.</summary>
internal static partial class StorageLog
{
    private const string Remedy = "Delete keys, compact, then run etcdctl alarm disarm";

    [LoggerMessage(EventId = 3300, Level = LogLevel.Information,
        Message = "lowered the default of --quota-backend-bytes to {QuotaMiB} MiB, because v3 keys live in memory and 2 GiB would not fit: "
            + "{Need}")]
    public static partial void QuotaLowered(ILogger logger, long quotaMiB, string need);

    [LoggerMessage(EventId = 3301, Level = LogLevel.Warning,
        Message = "--quota-backend-bytes is {QuotaMiB} MiB, but puts may fail with NOSPACE sooner, because v3 keys live in memory: {Need}")]
    public static partial void QuotaExceedsMemory(ILogger logger, long quotaMiB, string need);

    [LoggerMessage(EventId = 3302, Level = LogLevel.Warning, Message = "memory is short for {SizeMiB} MiB of data: {Need}")]
    public static partial void DataExceedsMemory(ILogger logger, long sizeMiB, string need);

    [LoggerMessage(EventId = 3303, Level = LogLevel.Warning,
        Message = "raising the NOSPACE alarm: {SizeBytes} bytes of v3 data and a write of {WriteBytes} exceed the quota of {QuotaBytes} "
            + "(--quota-backend-bytes). " + Remedy)]
    public static partial void QuotaReached(ILogger logger, long sizeBytes, long writeBytes, long quotaBytes);

    [LoggerMessage(EventId = 3304, Level = LogLevel.Warning,
        Message = "raising the NOSPACE alarm: v3 data needs {MemoryMiB} MiB of the {LimitMiB} MiB of memory that this process may use, "
            + "and the rest is reserved for restarts and requests. " + Remedy + "; or give the member more memory")]
    public static partial void MemoryShareReached(ILogger logger, long memoryMiB, long limitMiB);

    [LoggerMessage(EventId = 3210, Level = LogLevel.Warning,
        Message = "{File} holds v3 users or roles of an etcd. netcd keeps them for that etcd, but does not enforce them. "
            + "To protect v3 keys, create users and roles again, which replaces them, and enable v3 authentication")]
    public static partial void HasInactiveUsers(ILogger logger, string file);

    [LoggerMessage(EventId = 3211, Level = LogLevel.Error,
        Message = "member {Member} gets no snapshot: the cluster has v3 users, and it is a netcd that would not enforce them. "
            + "Upgrade it and start it without --allow-v3-keys, or remove it")]
    public static partial void SnapshotWithheld(ILogger logger, Raft.MemberId member);
}
