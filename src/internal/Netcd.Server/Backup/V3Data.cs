using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Reading;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Persistence;
using Netcd.Raft.Log;
using Netcd.Server.Compatibility.Applying;
using Netcd.Server.Entries;
using Netcd.Wire;

namespace Netcd.Server.Backup;

/// <summary>A member's v3 data, which is in <c>db</c> up to the consistent index and in the log after it.</summary>
/// <param name="Buckets">The content of the <c>db</c>.</param>
/// <param name="Entries">The requests that it lacks.</param>
public sealed record V3Data(IReadOnlyList<BucketSource> Buckets, IReadOnlyList<Entry> Entries)
{
    private const int AttemptsMax = 120;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    public static V3Data None { get; } = new([], []);

    /// <summary>The last entry of the old log that the buckets include.</summary>
    public ulong Index { get; private init; }

    /// <summary>The version that the <c>db</c> names; null before 3.6.</summary>
    public Version? StorageVersion { get; init; }

    /// <summary>What a snapshot file says of the timeline that it was restored from; null if nothing.</summary>
    public ParentTimeline? Parent { get; init; }

    /// <summary>A file that has the values of the buckets already, and becomes the <c>db</c> of a member; null if there is none.</summary>
    public ScratchBackend? Scratch { get; init; }

    public bool IsEmpty => Buckets.Count + Entries.Count == 0;

    public static bool IsV3(Entry entry) =>
        entry.Type == EntryType.Normal && !entry.Data.IsEmpty && V2CommandCodec.Decode(entry.Data) is null
        && ClusterCommandCodec.Decode(entry.Data) is null;

    /// <summary>Reads the directory of a netcd or an etcd, which may be running, and passes its log and v3 data to a function.</summary>
    /// <param name="reader">The directory.</param>
    /// <param name="withoutV3">Whether to leave the <c>db</c> unread, and pass no v3 data.</param>
    /// <param name="use">It is called again if a compaction of etcd interrupts it, so it must then leave nothing behind.</param>
    /// <exception cref="IOException">The data is corrupt or lost.</exception>
    public static async Task<T> UseAsync<T>(DirectoryReader reader, bool withoutV3, Func<RecoveredState, V3Data, T> use)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                var (member, found) = withoutV3 ? (reader.Read(), null) : reader.ReadWithV3Data();
                using var stored = found;
                var version = reader.BackendVersion;
                return use(member.Content, (withoutV3 ? None : Of(member, stored, reader)) with { StorageVersion = version });
            }
            catch (BackendChangedException) when (attempt < AttemptsMax)
            {
                await Task.Delay(RetryDelay);
            }
        }
    }

    /// <summary>Applies the entries, which may compare revisions, raises the revision, and passes the result on.</summary>
    /// <param name="bump">How much to raise it. With 0, the data stays as it is.</param>
    /// <param name="target">Where the result is going. A scratch file lies near it.</param>
    /// <param name="use">Reads the result, which is valid only during this call.</param>
    /// <exception cref="IOException">That leaves no revision for later writes.</exception>
    public void UseRaised(ulong bump, string target, Action<V3Data> use)
    {
        if (bump == 0)
        {
            use(this);
            return;
        }

        var (buckets, remaining) = (Buckets, new List<Entry>());
        using var replay = Entries.Count == 0 && Buckets.Count > 0 ? null : LogReplay.Open(
            target, v2Data: null, output => SnapshotBackend.Write(snapshotIndex: 1, BackendMembership.Empty, Buckets, output));
        if (replay is not null)
        {
            foreach (var entry in Entries)
            {
                // Only a member can hash a password, so it applies the changes of users again. No such change depends on a key.
                if (V3CommandCodec.Decode(entry.Data) is null or V3Command.AuthChange)
                {
                    remaining.Add(entry);
                }

                replay.Apply(entry, ApplyRules.None, nowNs: 0);
            }

            buckets = [.. replay.FreezeBuckets().Where(static bucket => !IsOfUsers(bucket)), .. Buckets.Where(IsOfUsers)];
        }

        var raised = RevisionBump.Apply(buckets, bump)
            ?? throw new IOException($"--bump-revision {bump} leaves no revision for later writes");
        use(new V3Data(raised, remaining) { StorageVersion = StorageVersion, Parent = Parent, Scratch = replay is null ? Scratch : null });

        static bool IsOfUsers(BucketSource bucket) => bucket.Name is MvccBuckets.Auth or MvccBuckets.Users or MvccBuckets.Roles;
    }

    private static V3Data Of(StoredMember member, StoredV3Data? stored, DirectoryReader reader)
    {
        var content = member.Content;
        var entries = PortableEntries.Of(
            [.. content.Entries.Where(entry => entry.Index > (stored?.Index ?? 0) && IsV3(entry) && !IsOfOldCluster(entry))],
            reader.EtcdReleases,
            member.IsFromEtcd);
        var createsData = entries.Any(static entry => UnservedV3Request.CreatesStoreData(EntryEnvelope.Decode(entry.Data)));
        return stored is null && createsData && content.Snapshot is not null ? throw DataDirectoryException.BackendLost(reader.Backend)
            : stored?.Buckets.Count > 0 || createsData ? new V3Data(stored?.Buckets ?? [], entries) { Index = stored?.Index ?? 0 }
            : None;
    }

    /// <summary>Whether an entry is a login, or etcd 3.6's update of a member. Neither belongs in a new cluster.</summary>
    private static bool IsOfOldCluster(Entry entry) =>
        EntryEnvelope.Decode(entry.Data).Kind is EntryKind.Authenticate or EntryKind.ClusterMemberAttrSet;
}
