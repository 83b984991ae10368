using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Disk.Repair;
using Netcd.Disk.Segments;
using Netcd.Disk.Snapshots;
using Netcd.Raft;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Reading;

/// <summary>Reads a data directory without modifying or locking it. A member may be writing to it.</summary>
public sealed class DirectoryReader(IFileSystem fileSystem, DataDirectoryOptions options)
{
    private const int AttemptsMax = 5;

    private readonly DirectoryLayout _layout = new(fileSystem, options);

    /// <summary>Whether an unfinished repair is no reason to refuse: for the member itself, which knows what it lacks.</summary>
    public bool AllowsRepair { get; init; }

    /// <summary>The WAL directory.</summary>
    public string Wal => _layout.Wal;

    /// <summary>The directory of the snapshots and of the <c>db</c> file.</summary>
    public string Snapshots => _layout.Snapshots;

    /// <summary>The path of the <c>db</c> file.</summary>
    public string Backend => Path.Combine(_layout.Snapshots, BackendFile.Name);

    /// <inheritdoc cref="DataDirectory.EtcdReleases"/>
    public EtcdReleaseMarkers EtcdReleases => new(fileSystem, _layout.Member);

    /// <summary>The version that <c>db</c> names; null before 3.6.</summary>
    public Version? BackendVersion => StorageVersion.Read(fileSystem, Backend);

    /// <inheritdoc cref="DirectoryStartup.WasForced"/>
    public bool WasForced => Markers.Forced.IsSet;

    /// <inheritdoc cref="MemberMarkers.WasForcedDespiteQuorum"/>
    public bool WasForcedDespiteQuorum => Markers.WasForcedDespiteQuorum;

    /// <inheritdoc cref="MemberMarkers.Abstains"/>
    public bool Abstains => Markers.Abstains;

    /// <inheritdoc cref="MemberMarkers.ReadHistory"/>
    public HistoryId History => Markers.ReadHistory();

    /// <inheritdoc cref="MemberMarkers.ListRestoredFrom"/>
    public IReadOnlyList<ClusterId> RestoredFrom => Markers.ListRestoredFrom();

    /// <summary>The snapshot files, oldest first.</summary>
    public IReadOnlyList<string> SnapshotFiles =>
    [
        .. fileSystem.List(_layout.Snapshots).Where(name => SnapshotName.Parse(name) is not null)
            .Select(name => Path.Combine(_layout.Snapshots, name)),
    ];

    /// <summary>Whether the WAL directory has any segment.</summary>
    public bool HasLog => fileSystem.DirectoryExists(_layout.Wal) && SegmentFiles.Length > 0;

    internal string[] SegmentFiles =>
    [
        .. fileSystem.List(_layout.Wal).Where(name => SegmentName.Parse(name) is not null)
            .Select(name => Path.Combine(_layout.Wal, name)),
    ];

    private MemberMarkers Markers => new(fileSystem, _layout.Member);

    /// <summary>Refuses a directory whose member repairs itself: its files look intact, but lack data.</summary>
    /// <exception cref="DataDirectoryException">A repair is not finished.</exception>
    public void RequireNoRepair()
    {
        var repairs = new RepairFiles(fileSystem, options);
        if (!AllowsRepair && repairs.IsUnfinished)
        {
            throw DataDirectoryException.RepairUnfinished(options.Path, repairs.ListAside());
        }
    }

    /// <summary>Does the same for a file that is the <c>db</c> of a data directory. Any other file passes.</summary>
    /// <exception cref="DataDirectoryException">A repair is not finished.</exception>
    public static void RequireNoRepairOf(IFileSystem fileSystem, string file)
    {
        var path = Path.GetFullPath(file);
        var reader = new DirectoryReader(fileSystem, new DataDirectoryOptions { Path = Path.GetFullPath(Path.Combine(path, "../../..")) });
        if (reader.Backend == path)
        {
            reader.RequireNoRepair();
        }
    }

    /// <summary>Reads the state that a member would recover, which includes everything acknowledged before the call.</summary>
    /// <exception cref="WalCorruptException">Records that may have been acknowledged are corrupt or missing.</exception>
    /// <exception cref="DataDirectoryException">There is no WAL, or a repair is not finished.</exception>
    /// <exception cref="UnknownFormatException">A newer program wrote the directory.</exception>
    public StoredMember Read() => Read(BackendSnapshot.List(fileSystem, _layout.Snapshots));

    /// <summary>Like <see cref="Read()"/>, but also opens the stored v3 data, which the caller must dispose of.</summary>
    /// <returns>The member and its v3 data. That is null if there is no <c>db</c>, and no sign that it had any.</returns>
    /// <exception cref="DataDirectoryException">There is no WAL, or the file is corrupt or lost.</exception>
    /// <exception cref="BackendChangedException">A running etcd commits too often.</exception>
    public (StoredMember Member, StoredV3Data? Revisions) ReadWithV3Data()
    {
        for (var (path, previous) = (Backend, default((ulong?, ulong)?)); ;)
        {
            // In this order: a start must not be ahead of the v3 data, and the log holds what follows both.
            var backends = BackendSnapshot.List(fileSystem, _layout.Snapshots);
            var revisions = fileSystem.FileExists(path) ? StoredV3Data.Open(fileSystem, path) : null;
            try
            {
                var member = Read(backends);
                var (index, start, last) = (revisions?.Index, member.Content.Snapshot?.Id.Index ?? 0, member.Content.LastIndex);
                var isAhead = revisions is { Buckets.Count: > 0 } && index > last;
                var isBehind = (index ?? 0) < start;

                // A running member may be in the middle of a snapshot, and an etcd applies an entry while it still saves it.
                if ((isAhead || isBehind) && previous != (index, start))
                {
                    var received = new BackendFile(fileSystem, _layout.Snapshots, NullLogger.Instance).PathOfReceived(start);
                    (path, previous) = (isBehind && fileSystem.FileExists(received) ? received : Backend, (index, start));
                    revisions?.Dispose();
                    continue;
                }

                if (isAhead)
                {
                    throw DataDirectoryException.BackendAheadOfLog(Backend, index ?? 0, last);
                }

                // etcd may omit the index if it has only v2 keys.
                if ((isBehind && (Markers.HadV3Data.IsSet || (revisions?.Summary.HasKeys ?? member.IsFromEtcd)))
                    || (index ?? 0) < member.Content.RestoredIndex)
                {
                    throw DataDirectoryException.BackendLost(Backend);
                }

                if (revisions?.Summary.HasBindingUsersOfEtcd(wereEnforced: member.IsFromEtcd || Markers.TakenOver.IsSet) == true)
                {
                    revisions.EnforceUsersOfEtcd();
                }

                return (member, revisions);
            }
            catch
            {
                revisions?.Dispose();
                throw;
            }
        }
    }

    /// <summary>Opens a snapshot file and verifies its checksum.</summary>
    /// <exception cref="SnapshotCorruptException">The file is corrupt.</exception>
    public StoredSnapshot ReadSnapshot(string file)
    {
        RequireKnownVersion();
        var snapshot = SnapshotFile.Open(fileSystem, file);
        return new StoredSnapshot(file, snapshot.Metadata, () => snapshot.ReadData(fileSystem));
    }

    /// <summary>Reads every WAL record, including superseded ones. An unreadable record ends its segment.</summary>
    public IEnumerable<StoredRecord> ReadRecords()
    {
        RequireKnownVersion();
        foreach (var path in SegmentFiles)
        {
            using var file = new FrozenSegmentView(fileSystem.Open(path, FileOpenMode.Observe));
            var reader = new SegmentReader(file, crc: null);
            var lastSave = new LastSaveTracker();
            while (reader.Next())
            {
                lastSave.Add(reader);
                yield return StoredRecord.Of(path, reader);
            }

            var (verdict, problem) = TailExaminer.Examine(file, reader, lastSave.HasMarks);
            if (verdict != TailVerdict.Clean)
            {
                yield return new StoredRecord(path, reader.Offset) { Problem = problem };
            }
        }
    }

    /// <summary>Reads small buckets of the backend, if there is one.</summary>
    /// <returns>Whether netcd enforces the users in it.</returns>
    /// <exception cref="DataDirectoryException">The backend is truncated or corrupt.</exception>
    public bool ReadBuckets(IEnumerable<string> buckets, BucketVisitor visit) =>
        ReadBackend(file =>
        {
            var pairs = new List<(string Bucket, byte[] Key, byte[] Value)>();
            var isSet = new LiveBoltFile(file).ReadOneCommit(commit =>
            {
                pairs.Clear();
                BackendCheckpoint.Read(file, buckets, (bucket, key, value) => pairs.Add((bucket, key.ToArray(), value.ToArray())));
                return BackendSummary.Read(commit).HasEnforcedUsers;
            });
            pairs.ForEach(pair => visit(pair.Bucket, pair.Key, pair.Value));
            return isSet;
        });

    /// <summary>Reads what a stopped member would recover without its snapshot files after an index.</summary>
    internal StoredMember ReadFromBefore(ulong index) => ReadOnce(backends: [], index);

    private void RequireKnownVersion()
    {
        try
        {
            StorageVersion.RequireKnown(fileSystem, Backend);
        }
        catch (DiskFailedException)
        {
            // The log and the v2 data are readable without the db. Whoever needs it reports that.
        }
    }

    /// <summary>Runs a function on the backend. Returns the default value if there is no backend.</summary>
    private T? ReadBackend<T>(Func<IFile, T> read)
    {
        if (!fileSystem.FileExists(Backend))
        {
            return default;
        }

        using var file = fileSystem.Open(Backend, FileOpenMode.Observe);
        return read(file);
    }

    /// <param name="backends">Read before the log, which then has their last entries.</param>
    private StoredMember Read(List<BackendSnapshot> backends)
    {
        RequireNoRepair();
        RequireKnownVersion();
        long? tornAt = null;
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                var stored = ReadOnce(backends, snapshotIndexMax: ulong.MaxValue);
                RequireNoRepair(); // A running member may have begun one.
                if (stored.Torn?.Offset == tornAt || attempt == AttemptsMax)
                {
                    return stored;
                }

                // Read again: a running member completes its write, so only a crash leaves the same torn tail.
                tornAt = stored.Torn?.Offset;
            }
            catch (IOException) when (attempt < AttemptsMax)
            {
                // A running member was writing at that position, or has purged a file. Retry.
            }
        }
    }

    private StoredMember ReadOnce(List<BackendSnapshot> backends, ulong snapshotIndexMax)
    {
        LockedSegment[] segments =
        [
            .. SegmentFiles.Select(path => new LockedSegment(
                SegmentName.Parse(Path.GetFileName(path))!.Value, // Only valid names are listed.
                new FrozenSegmentView(fileSystem.Open(path, FileOpenMode.Observe)))),
        ];
        try
        {
            if (segments.Length == 0)
            {
                throw new DataDirectoryException(_layout.Wal, "holds no log",
                    "Name the directory that the member has as its --data-dir, and its --wal-dir if it has one.");
            }

            var reader = new RecoveryReader(fileSystem, _layout.Snapshots, segments, NullLogger.Instance)
            {
                RenamesBroken = false,
                SnapshotIndexMax = snapshotIndexMax,
            };
            var start = reader.Read(() => backends);
            var contents = start.Contents;
            var tail = segments[^1].File.Path;
            var repair = contents.TornTail is { } torn ? new StoredRecord(tail, contents.TailOffset) { Problem = torn }
                : contents.LostHeaders is [var (offset, _), ..]
                    ? new StoredRecord(tail, offset) { Problem = "the length field of a whole record is missing" }
                : null;
            var recovery = start.ToState(fileSystem) with { RestoredIndex = contents.RestoredIndex };
            return new StoredMember(recovery, repair) { IsFromEtcd = contents.IsFromEtcd };
        }
        finally
        {
            foreach (var segment in segments)
            {
                segment.Dispose();
            }
        }
    }
}
