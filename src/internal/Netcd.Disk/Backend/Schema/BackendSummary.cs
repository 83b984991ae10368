using System.Buffers.Binary;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.OldData;

namespace Netcd.Disk.Backend.Schema;

/// <summary>What one commit of a <c>db</c> says about itself. A start, a backup and a follower all decide by it.</summary>
internal sealed record BackendSummary
{
    /// <summary>Stands for a file that does not exist.</summary>
    public static readonly BackendSummary Missing = new();

    /// <summary>The last entry that the file includes; null if etcd has not written that yet.</summary>
    public ulong? Index { get; private init; }

    /// <summary>Whether another program was the last to write to the file.</summary>
    public bool IsFromEtcd { get; private init; }

    public bool HasKeys { get; private init; }

    /// <summary>Whether the bucket of the keys is missing, although this is no v2 backup. etcd creates it before its first entry.</summary>
    public bool HasLostKeyBucket { get; private init; }

    /// <summary>Whether the file has users or roles, or has had some.</summary>
    public bool HasAuthState { get; private init; }

    /// <summary>Whether it has the <see cref="UsersMarker"/>. An older netcd copies that like any other key, and adds its own.</summary>
    public bool HasEnforcedUsers { get; private init; }

    /// <summary>The last compaction that was ordered; -1 for none.</summary>
    public long ScheduledCompaction { get; private init; } = -1;

    /// <summary>The last compaction whose discarded revisions are all removed; -1 for none.</summary>
    public long FinishedCompaction { get; private init; } = -1;

    /// <summary>False if netcd 0.1.0 has recorded that its log may have many more v3 writes; null without such a record.</summary>
    public bool? IsCurrent { get; private init; }

    /// <summary>Whether the file has data that only v3 requests can create. No member may lose that on its own.</summary>
    /// <remarks>When all keys are deleted and compacted, only the compaction still has the store's revision.</remarks>
    public bool HasV3Data => HasKeys || HasLeasesOrAlarms || HasEnforcedUsers || ScheduledCompaction > 1;

    /// <summary>Whether netcd wrote all v3 data up to the index, and no other program has advanced it.</summary>
    public bool IsCheckpoint => CheckpointIndex is not null && CheckpointIndex == Index;

    /// <summary>Whether the file was copied from a running or crashed netcd 0.1.0, and then modified by another program.</summary>
    public bool IsLaggingCopy => IsFromEtcd && !(IsCurrent ?? CheckpointIndex is null);

    private ulong? CheckpointIndex { get; init; }

    private bool HasLeasesOrAlarms { get; init; }

    /// <exception cref="DataDirectoryException">The file is truncated or corrupt.</exception>
    public static BackendSummary Read(BoltReader reader)
    {
        var hasKeys = reader.HasKeys(BackendSchema.KeyBucket);
        var marker = ReadMeta(BackendSchema.CheckpointKey);
        var usersMarker = ReadMeta(UsersMarker.Name);
        var compaction = ReadMeta(BackendSchema.CompactionKey);
        return new BackendSummary
        {
            Index = NumberOf(ReadMeta(BackendSchema.ConsistentIndexKey)),
            CheckpointIndex = NumberOf(marker) ?? NumberOf(usersMarker),
            IsFromEtcd = !reader.IsFromNetcd,
            HasKeys = hasKeys == true,
            HasLostKeyBucket = hasKeys is null && !(compaction is null && HasBucketsOfV2Backup(reader)),
            HasLeasesOrAlarms = Has("lease") || Has("alarm"),
            HasAuthState = Has("authRoles") || Has("authUsers") || NumberOf(reader.ReadValue("auth", "authRevision")) > 1,
            HasEnforcedUsers = usersMarker is not null && marker is null,
            ScheduledCompaction = RevisionOf(compaction),
            FinishedCompaction = RevisionOf(ReadMeta(BackendSchema.FinishedCompactionKey)),
            IsCurrent = CurrentFlag.Decode(ReadMeta(CurrentFlag.Name)),
        };

        byte[]? ReadMeta(string key) => reader.ReadValue(BackendSchema.MetaBucket, key);

        bool Has(string bucket) => reader.HasKeys(bucket) == true;
    }

    /// <summary>Whether the file has users that an etcd wrote, and that netcd must enforce.</summary>
    /// <remarks>An older netcd may have run on a file without keys, and accepted writes that its users forbid.</remarks>
    /// <param name="wereEnforced">Whether the last server that used the file is known to have enforced them.</param>
    public bool HasBindingUsersOfEtcd(bool wereEnforced) => IsFromEtcd && HasAuthState && (wereEnforced || HasKeys);

    /// <summary>etcd 3.4's has only the consistent index, and 3.5's adds the membership.</summary>
    private static bool HasBucketsOfV2Backup(BoltReader reader) =>
        reader.Buckets.Except(BackendMembership.Buckets).SequenceEqual([BackendSchema.MetaBucket]);

    private static ulong? NumberOf(byte[]? value) =>
        value is { Length: sizeof(ulong) } ? BinaryPrimitives.ReadUInt64BigEndian(value) : null;

    private static long RevisionOf(byte[]? value) => BinaryPrimitives.TryReadInt64BigEndian(value, out var main) ? main : -1;
}
