namespace Netcd.Mvcc.Persistence;

/// <summary>The names of the store's buckets in etcd's database, and of its keys in the shared meta bucket.</summary>
public static class MvccBuckets
{
    public const string Keys = "key";
    public const string Leases = "lease";
    public const string Alarms = "alarm";

    /// <summary>Shared with other components, which keep their own values here.</summary>
    public const string Meta = "meta";
    public const string Auth = "auth";
    public const string Users = "authUsers";
    public const string Roles = "authRoles";

    /// <summary>The digests of simple tokens. etcd ignores this bucket, and backups omit it.</summary>
    public const string Tokens = "netcd_tokens";

    internal static ReadOnlySpan<byte> ScheduledCompaction => "scheduledCompactRev"u8;

    internal static ReadOnlySpan<byte> FinishedCompaction => "finishedCompactRev"u8;
}
