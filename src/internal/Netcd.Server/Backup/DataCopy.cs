using System.Buffers.Binary;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Mvcc.Persistence;
using Netcd.Platform;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Entries;
using Netcd.Server.Lifecycle;
using Netcd.Store.V2;
using Netcd.Store.V2.Persistence;
using Netcd.Store.V2.Tree;
using Netcd.Wire;

namespace Netcd.Server.Backup;

/// <summary>A member's data for a new cluster: the whole v2 store as a snapshot, and the v3 entries that its <c>db</c> lacks.</summary>
/// <remarks>
/// Every entry is treated as committed, because the old cluster may have committed and acknowledged it without this member knowing.
/// </remarks>
public sealed class DataCopy
{
    private const int EntriesPerSave = 1000;

    private readonly SnapshotMetadata _snapshot;
    private readonly V2StoreSnapshot _v2Store;
    private readonly BackendMembership _cluster;
    private readonly IReadOnlyList<BucketSource> _v3Buckets;
    private readonly ScratchBackend? _scratch;
    private readonly Entry[] _v3Entries;
    private readonly HardState _state;
    private readonly ParentTimeline? _parentOfV3;

    /// <param name="content">The old snapshot and log.</param>
    /// <param name="initialMembers">The members that replace the old ones; none for a backup.</param>
    /// <param name="dialect">The format of the copy.</param>
    /// <param name="v3">The v3 data.</param>
    /// <param name="v2Bump">How much to raise the index of the v2 store.</param>
    public DataCopy(RecoveredState content, IReadOnlyList<RestoredMember> initialMembers, Dialect dialect, V3Data v3, ulong v2Bump)
        : this(ReplayV2(content), content, initialMembers, dialect, v3, v2Bump)
    {
    }

    /// <summary>Takes over a v2 store with all entries applied: changing the members raises the index that they compare with.</summary>
    public DataCopy(
        V2Store store, RecoveredState content, IReadOnlyList<RestoredMember> initialMembers, Dialect dialect, V3Data v3, ulong v2Bump)
    {
        store = v2Bump > 0 ? store.SkipIndexes(v2Bump) : store;
        RestoredMember.ReplaceMembership(store, initialMembers);
        if (dialect == Dialect.Etcd23)
        {
            RestoredMember.DowngradeTo23(store);
        }

        var start = content.Snapshot?.Id ?? new EntryId(Term: 1, Index: 1); // Index 0 means no snapshot.
        var ids = initialMembers.ToLookup(static member => member.IsStandby, static member => member.Id);
        _snapshot = new SnapshotMetadata { Id = start, Voters = [.. ids[false].Order()], Learners = [.. ids[true].Order()] };
        _v2Store = store.Freeze();
        V2Keys = CountKeys(store);
        (_parentOfV3, _scratch) = (v3.Parent, v3.Scratch);
        var cluster = RestoredMember.ClusterOf(store, initialMembers);

        // As after etcdutl's restore, db keeps a version of 3.6 or later. Without it, netcd would write entries that stop those etcds.
        var stored = dialect == Dialect.Etcd34 && v3.StorageVersion is { } version ? $"{ReportedVersion.ClusterVersionOf(version)}" : null;
        _cluster = cluster with { Version = cluster.Version ?? stored, Term = start.Term };
        _v3Buckets = [.. v3.Buckets.Where(static bucket => bucket.Name != MvccBuckets.Tokens)]; // A restore must not revive them.
        _v3Entries =
            [.. v3.Entries.Select((entry, position) => entry with { Id = entry.Id with { Index = start.Index + 1 + (ulong)position } })];
        _state = new HardState(Math.Max(content.State.Term, start.Term), MemberId.None, Commit: start.Index + (ulong)_v3Entries.Length);
    }

    /// <summary>Makes every file private, because a backup travels without its directory.</summary>
    public static PhysicalFileSystem Files { get; } = new() { IsAlwaysPrivate = true };

    /// <summary>The number of v3 entries that each directory gets.</summary>
    public int EntryCount => _v3Entries.Length;

    /// <summary>The number of v2 keys, including hidden ones.</summary>
    public int V2Keys { get; }

    /// <summary>The timeline that the data comes from; null if that is unknown.</summary>
    public ParentTimeline? Parent { get; init; }

    /// <summary>The clusters that the data comes from, as far as they are known.</summary>
    public IReadOnlyList<ClusterId> RestoredFrom { get; init; } = [];

    /// <summary>Whether a <c>--force-new-cluster</c> at the first start counts as left over. It would split the new cluster.</summary>
    public bool IgnoresForce { get; init; }

    /// <summary>Waits for a check of the source that runs beside the copy. If it throws, no directory gets its member.</summary>
    public Action? RequireValidSource { get; init; }

    /// <summary>Returns the v2 store after all entries of a log.</summary>
    public static V2Store ReplayV2(RecoveredState content) =>
        LogReplay.RunV2(content, (DateTime.UtcNow - DateTime.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick);

    /// <summary>A random member or cluster ID, never zero.</summary>
    public static ulong NewId() => BinaryPrimitives.ReadUInt64LittleEndian(RandomNumberGenerator.GetBytes(sizeof(ulong))) | 1;

    /// <summary>Whether an exception reports an unreadable source or an unwritable target.</summary>
    public static bool IsDataError(Exception error) =>
        error is IOException or WireFormatException or V2StoreFormatException or EntryNotApplicableException or MemberStartException
            or MvccFormatException or UnauthorizedAccessException;

    /// <summary>Creates data directories; durable on return. After a failure, none of them has a member.</summary>
    public void WriteTo(IReadOnlyList<(DataDirectoryOptions Target, WalMetadata Identity)> members, Action<int> onEntriesWritten)
    {
        var staged = members.Select(static member => new StagedDirectory(member.Target)).ToList();
        try
        {
            foreach (var (directory, member) in staged.Zip(members))
            {
                Write(Files, directory.Prepare(), member.Identity, onEntriesWritten);
            }

            RequireValidSource?.Invoke();
            staged.ForEach(static directory => directory.Publish());
        }
        finally
        {
            staged.ForEach(static directory => directory.Dispose());
        }
    }

    /// <summary>Creates a file like that of <c>snapshot save</c>, which has no v2 keys. Durable on return.</summary>
    public void WriteSnapshot(string path)
    {
        var temporary = $"{path}.part";
        var buckets = Parent is { IsDismissed: true } parent ? DismissalMarker.AddTo(_v3Buckets, parent.History) : _v3Buckets;
        try
        {
            using (var file = Files.Open(temporary, FileOpenMode.CreatePrivate))
            {
                using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
                var output = new ChunkWriter(SystemFiles.WriteBehindBytes, chunk =>
                {
                    var start = file.Length;
                    hash.AppendData(chunk.Span);
                    file.Write(start, chunk.Span);
                    file.WriteBehind(start, start + chunk.Length);
                });
                SnapshotBackend.Write(_snapshot.Id.Index, _cluster, buckets, output);
                output.Flush();
                file.Write(file.Length, hash.GetHashAndReset());
                file.Sync();
            }

            Files.Rename(temporary, path);
            Files.SyncDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!); // A file always has a directory.
        }
        finally
        {
            File.Delete(temporary);
        }
    }

    internal void Write(IFileSystem files, DataDirectoryOptions target, WalMetadata identity, Action<int> onEntriesWritten)
    {
        using var directory = DataDirectory.Open(files, target, NullLogger.Instance);
        directory.Create(identity);
        directory.Startup.WasForced = IgnoresForce;
        directory.Markers.WasForcedDespiteQuorum = IgnoresForce;
        foreach (var cluster in RestoredFrom.Except([identity.Cluster]))
        {
            directory.Markers.AddRestoredFrom(cluster);
        }

        if ((Parent ?? _parentOfV3) is { } parent)
        {
            directory.BackupTimelines.SetParent(parent);
        }

        if (_v3Entries.Length > 0)
        {
            directory.EtcdReleases.SetEmptyKeysIgnoredFrom(from: 0); // The entries name their own rules.
        }

        directory.MarkSnapshot(_snapshot.Id, _cluster.Features.StoresRaftState ? _snapshot : null);
        directory.SaveSnapshot(_snapshot, _cluster, _v3Buckets.Count > 0 ? _v3Buckets : null, _v2Store.WriteTo, _scratch);
        var written = 0;
        foreach (var entries in _v3Entries.Chunk(EntriesPerSave))
        {
            directory.Wal.Save(default, entries);
            onEntriesWritten(written += entries.Length);
        }

        directory.Wal.Save(_state, []);
        directory.CloseCleanly();
    }

    internal static int CountKeys(V2Store store)
    {
        var (count, pending) = (0, new Stack<StoreNode>(store.Peek(KeySpaces.Client) is { } root ? [root] : []));
        while (pending.TryPop(out var node))
        {
            count += node.IsDirectory ? 0 : 1;
            foreach (var child in node.Children)
            {
                pending.Push(child);
            }
        }

        return count;
    }
}
