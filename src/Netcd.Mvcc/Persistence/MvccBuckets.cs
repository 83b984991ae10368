namespace Netcd.Mvcc.Persistence;

/// <summary>The names of the store's buckets in etcd's database, and of its keys in the shared meta bucket.</summary>
public static class MvccBuckets
{
    public const string Keys = "key";
    public const string Leases = "lease";
    public const string Alarms = "alarm";

    /// <summary>Shared with other components, which keep their own values here.</summary>
    public const string Meta = "meta";

    internal static ReadOnlySpan<byte> ScheduledCompaction => "scheduledCompactRev"u8;

    internal static ReadOnlySpan<byte> FinishedCompaction => "finishedCompactRev"u8;
}
