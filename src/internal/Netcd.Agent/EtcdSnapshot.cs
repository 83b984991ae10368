using System.Buffers;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Schema;
using Netcd.Mvcc;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Persistence;
using Netcd.Mvcc.Records;
using Netcd.Mvcc.Requests;
using Netcd.Server.Backup;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Cluster;
using Netcd.Wire.Buckets;

namespace Netcd.Agent;

/// <summary>A snapshot of etcd in the agent's folder, which is deleted with this object. Every call blocks.</summary>
internal sealed class EtcdSnapshot : IDisposable
{
    private const int ArrivalBytes = 1024 * 1024;

    /// <summary>A revision must fit into one object of the backup.</summary>
    private const int RevisionBytesMax = 128 * 1024 * 1024;

    private readonly AgentFolder _folder;
    private readonly string _path;
    private readonly SavedSnapshot _file;
    private readonly IReadOnlyList<BucketSource> _buckets;

    /// <summary>Opens a file in the folder.</summary>
    /// <exception cref="IOException">It is incomplete or damaged.</exception>
    public EtcdSnapshot(AgentFolder folder, string path, ClockReading time)
    {
        (_folder, _path, Time) = (folder, path, time);
        _file = SavedSnapshot.Open(path, folder.Files);
        try
        {
            _file.RequireValidHash();
            StorageVersion = ChooseStorageVersion(_file.StorageVersion);
            ClusterVersion = Disk.Backend.Schema.StorageVersion.ReadClusterVersion(folder.Files, path);

            // No watch reports the end of an alarm, and one that stayed would refuse the later writes in a restore.
            _buckets = [.. _file.BucketsToRestore().Where(static bucket => bucket.Name is not (MvccBuckets.Alarms or MvccBuckets.Tokens))];
            Revision = StoredBuckets.ReadRevision(_buckets);
            CompactedRevision = StoredBuckets.Load(_buckets, [MvccBuckets.Meta]).CompactedRevision;
            DismissedTimeline = _file.DismissedTimeline;
            Users = StoredBuckets.ReadAuth(_buckets);
        }
        catch
        {
            _file.Dispose();
            throw;
        }
    }

    /// <summary>When its first bytes arrived.</summary>
    public ClockReading Time { get; }

    public long Revision { get; }

    /// <summary>-1 before the first compaction.</summary>
    public long CompactedRevision { get; }

    public V3AuthState Users { get; }

    /// <inheritdoc cref="DismissalMarker.Read"/>
    public string? DismissedTimeline { get; }

    /// <inheritdoc cref="V3Data.StorageVersion"/>
    public Version? StorageVersion { get; }

    public Version? ClusterVersion { get; }

    /// <summary>What etcd has reported just before the snapshot.</summary>
    public UsersVersion? UsersVersion { get; init; }

    /// <summary>Copies the data into stores that can be changed.</summary>
    public LogReplay Load()
    {
        var log = LogReplay.Open(
            _folder.Path, v2Data: null, output => SnapshotBackend.Write(snapshotIndex: 1, BackendMembership.Empty, _buckets, output),
            Replica.LeaseTtlSecondsMin);
        if (StorageVersion is not null)
        {
            log.State.Cluster.Apply(new ClusterCommand.SetVersion($"{StorageVersion}"), nowNs: 0);
        }

        return log;
    }

    /// <summary>Compares the keys at a revision. If the snapshot has compacted that, only those that it still has. Any thread.</summary>
    /// <returns>The first difference, as a clause; null if there is none.</returns>
    public string? FindDifference(MvccReader store, long revision, CancellationToken cancellationToken)
    {
        string? difference = null;
        var sameCount = 0L;
        var undeleted = new HashSet<int>(); // The hashes of the keys that the store lacks, until their tombstones come.
        var outdated = new HashSet<int>(); // Those of the keys that are newer in the store. A compaction removes older records first.
        ReadKeys((at, stored) =>
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (difference is not null || KeyValueFields.Read(stored) is not { Key: [_, ..] key } fields)
            {
                return;
            }

            if (at.Main > revision)
            {
                difference = IsLaterVersion(fields) ? null : $"etcd has another change of a key that it updates at revision {at.Main}";
                return;
            }

            var hash = new HashCode();
            hash.AddBytes(key);
            if (Read(new RangeRequest(KeyRange.Of(key.ToArray()))).Keys is not [var own])
            {
                _ = at.IsTombstone ? undeleted.Remove(hash.ToHashCode()) : undeleted.Add(hash.ToHashCode());
            }
            else if ((own.Revision.Main, own.Revision.Sub).CompareTo((at.Main, at.Sub)) is <= 0 and var order)
            {
                sameCount++;
                outdated.Remove(hash.ToHashCode());
                difference = order == 0 && own.ReadStored().SequenceEqual(stored) ? null : $"etcd has another change at revision {at.Main}";
            }
            else
            {
                outdated.Add(hash.ToHashCode());
            }
        });
        var ownCount = Read(new RangeRequest(Replica.AllKeys) { CountOnly = true }).Count;
        return difference
            ?? (undeleted.Count > 0 ? $"etcd has {undeleted.Count} more keys at revision {revision}"
            : CompactedRevision <= revision && sameCount != ownCount ? $"etcd lacks {ownCount - sameCount} keys at revision {revision}"
            : outdated.Count > 0 ? $"etcd lacks the last change of {outdated.Count} keys at revision {revision}"
            : null);

        // A later update says when its key was created, even if a compaction has removed that change.
        bool IsLaterVersion(KeyValueFields later) => later.CreateRevision is 0 || later.CreateRevision > revision
            || (Read(new RangeRequest(KeyRange.Of(later.Key.ToArray()))).Keys is [var own] && own.ReadFields() is var earlier
                && earlier.CreateRevision == later.CreateRevision && earlier.Version < later.Version);

        V3Result.Found Read(RangeRequest request) => (V3Result.Found)store.Range(request with { Revision = revision });
    }

    /// <summary>Continues a queue up to a revision, as a watch would. Returns false if it cannot supply each.</summary>
    public bool TryQueue(long last, ArrivalQueue queue)
    {
        var after = queue.Revision;
        var leases = StoredBuckets.Load(_buckets, [MvccBuckets.Leases]).Leases;
        var events = new ArrayBufferWriter<byte>();
        var ttls = new Dictionary<long, long>();
        var revision = after;
        var isComplete = CompactedRevision <= after;
        ReadKeys((at, stored) =>
        {
            if (!isComplete || at.Main <= after || at.Main > last)
            {
                return;
            }

            if (at.Main > revision && events.WrittenCount >= ArrivalBytes)
            {
                Flush();
            }

            var lease = KeyValueFields.Read(stored).Lease;
            ttls[lease] = leases.TryFind(lease, out var known) ? known.TtlSeconds : 0;
            WatchMessage.EncodeEvent(events, at.Main, at.IsTombstone, stored);
            isComplete = at.Main <= revision + 1 && !stored.IsEmpty && events.WrittenCount <= RevisionBytesMax;
            revision = at.Main;
        });
        Flush();
        return isComplete && revision == last;

        void Flush()
        {
            queue.Add(new Arrival(Time, revision, events.WrittenMemory, ttls, Confirmations: []));
            events.ResetWrittenCount();
            ttls.Clear();
        }
    }

    public void Dispose()
    {
        _file.Dispose();
        _folder.DeleteSnapshot(_path);
    }

    /// <summary>The backup has the newest format that netcd knows. Each comparison shows whether the keys still fit into it.</summary>
    private static Version? ChooseStorageVersion(Version? found)
    {
        var known = Disk.Backend.Schema.StorageVersion.NewestKnown;
        return found is null ? null
            : found <= new Version(known.Major, known.Minor + 1) ? new Version(found.Major, Math.Min(found.Minor, known.Minor), build: 0)
            : throw new IOException($"the snapshot is of etcd {found}, and this agent knows etcd {known} and the next. Upgrade the agent.");
    }

    private void ReadKeys(Action<RevisionKey, ReadOnlySpan<byte>> visit) =>
        _buckets.FirstOrDefault(static bucket => bucket.Name == MvccBuckets.Keys)?.Read((key, value) =>
            visit(RevisionKey.Read(key) ?? throw new MvccFormatException($"{Convert.ToHexStringLower(key)} is not a revision key"), value));
}
