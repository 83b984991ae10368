using Netcd.Disk.Backend;
using Netcd.Disk.Files;
using Netcd.Disk.Segments;
using Netcd.Disk.Snapshots;
using Netcd.Raft;
using Netcd.Raft.Log;

namespace Netcd.Disk.Repair;

/// <summary>What can still be read in a damaged data directory. It changes nothing.</summary>
public sealed class Remains : IDisposable
{
    private readonly IFileSystem _fileSystem;
    private readonly DirectoryLayout _layout;
    private readonly List<LockedSegment> _segments = [];
    private readonly List<EntryId> _markers = [];
    private readonly List<Entry> _confChanges = [];
    private readonly SnapshotFile? _snapshot;

    public Remains(IFileSystem fileSystem, DataDirectoryOptions options)
    {
        _fileSystem = fileSystem;
        _layout = new DirectoryLayout(fileSystem, options);
        _snapshot = OpenSnapshot(fileSystem, _layout.Snapshots);
        try
        {
            foreach (var name in List(_layout.Wal))
            {
                if (SegmentName.Parse(name) is { } segment)
                {
                    _segments.Add(new LockedSegment(segment, fileSystem.Open(Path.Combine(_layout.Wal, name), FileOpenMode.Read)));
                }
            }

            Scan();
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>Null if the head of no segment is readable.</summary>
    public WalMetadata? Identity { get; private set; }

    /// <summary>The readable configuration changes. Some may be missing, and some may never have been committed.</summary>
    public IReadOnlyList<Entry> ConfChanges => _confChanges;

    /// <summary>Whether the last start had <c>--force-new-cluster</c>, so that the former peers are none.</summary>
    public bool WasForced => new MemberMarkers(_fileSystem, _layout.Member).Forced.IsSet;

    public string WalPath => _layout.Wal;

    /// <summary>Whether the WAL's directory has segments, in use or set aside. Otherwise it is the wrong one, or not mounted.</summary>
    public bool HasLog => _segments.Count > 0 || List(_layout.Wal).Any(RepairFiles.IsAside);

    /// <summary>Whether a repair has taken any file away.</summary>
    public bool HasFilesAside => List(_layout.Wal).Concat(List(_layout.Snapshots)).Any(RepairFiles.IsAside);

    /// <summary>The last entry and the members of the newest intact snapshot, or null.</summary>
    public SnapshotMetadata? Snapshot => _snapshot?.Metadata;

    public IEnumerable<ReadOnlyMemory<byte>>? ReadSnapshotData() => _snapshot?.ReadData(_fileSystem);

    /// <summary>Returns the members that <c>db</c> and the newest intact snapshot name, as far as they can be read.</summary>
    public IReadOnlyList<(string Path, IReadOnlyList<MemberId> Members)> ListStates()
    {
        var backend = Path.Combine(_layout.Snapshots, BackendFile.Name);
        List<(string Path, IReadOnlyList<MemberId> Members)> states = [(backend, new DamagedBackend(_fileSystem, backend).ListMembers())];
        if (_snapshot is { } snapshot)
        {
            states.Add((snapshot.Path, [.. snapshot.Metadata.Voters, .. snapshot.Metadata.Learners]));
        }

        return states.FindAll(static state => state.Members.Count > 0);
    }

    /// <summary>
    /// Returns the oldest snapshot marker from which the log is intact to its end, or null. From <see cref="EntryId.Zero"/>, the log
    /// alone rebuilds the state. Otherwise, the older it is, the further behind a peer may be that supplies the state.
    /// </summary>
    /// <param name="bytesMax">More log than this is read only if no later marker will do.</param>
    public EntryId? FindLogStart(long bytesMax)
    {
        var isFromEtcd = new MemberMarkers(_fileSystem, _layout.Member).TakenOver.IsSet;
        var starts = _markers.Distinct().OrderBy(static marker => marker.Index).ToLookup(marker => MeasureFrom(marker) <= bytesMax);
        var damagedFrom = int.MinValue;
        foreach (var start in starts[true].Concat(starts[false].Reverse()))
        {
            // An etcd's db may have data that is in no log, as after "etcdctl migrate".
            if (TryRead(start, ref damagedFrom) is { RestoredIndex: 0 } log && !(start == EntryId.Zero && (isFromEtcd || log.IsFromEtcd)))
            {
                return start;
            }
        }

        return null;
    }

    /// <summary>Returns what follows the damage in the part of the log that a start reads, or null if that is of no use.</summary>
    /// <param name="bytesMax">If its entries take more, it begins at a later snapshot.</param>
    public IntactTail? FindIntactTail(long bytesMax) =>
        IntactTail.Find(LogFrom(FirstSegmentOf(_markers.DefaultIfEmpty().MaxBy(static marker => marker.Index))), bytesMax);

    public void Dispose() => _segments.ForEach(static segment => segment.Dispose());

    /// <summary>Returns the newest intact snapshot of a directory, or null.</summary>
    internal static SnapshotFile? OpenSnapshot(IFileSystem fileSystem, string directory) =>
        (fileSystem.DirectoryExists(directory) ? fileSystem.List(directory) : []).Where(static name => SnapshotName.Parse(name) is not null)
            .Reverse().Select(name => Damage.UnlessFound(() => SnapshotFile.Open(fileSystem, Path.Combine(directory, name))))
            .FirstOrDefault(static snapshot => snapshot is not null);

    private IReadOnlyList<string> List(string directory) => _fileSystem.DirectoryExists(directory) ? _fileSystem.List(directory) : [];

    private DamagedLog LogFrom(int first) =>
        new(_fileSystem, [.. _segments.Skip(first).Select(static segment => segment.File.Path)]) { EndsAtTornWrite = true };

    private int FirstSegmentOf(EntryId start) => _segments.FindLastIndex(segment => segment.Name.Index <= start.Index);

    private long MeasureFrom(EntryId start) => _segments.Skip(FirstSegmentOf(start)).Sum(static segment => segment.File.Length);

    /// <param name="start">The marker.</param>
    /// <param name="damagedFrom">The first segment of a read that met a damaged record. No marker up to there can do better.</param>
    private WalContents? TryRead(EntryId start, ref int damagedFrom)
    {
        if (FirstSegmentOf(start) <= damagedFrom)
        {
            return null;
        }

        var reader = new WalReader(_segments, start);
        try
        {
            var log = reader.Read();
            var commit = log.State.Commit;
            return log.HasMarker && commit >= start.Index && commit <= start.Index + (ulong)log.Entries.Count ? log : null;
        }
        catch (IOException failure) when (Damage.Of(failure) is not null)
        {
            if (!reader.HasGap)
            {
                damagedFrom = FirstSegmentOf(start);
            }

            return null;
        }
    }

    private void Scan()
    {
        foreach (var record in LogFrom(first: 0).Read())
        {
            Identity = record as WalMetadata ?? Identity;
            if (record is DamagedLog.Marker marker)
            {
                _markers.Add(marker.Snapshot);
            }
            else if (record is Entry { Type: EntryType.ConfChange } change)
            {
                _confChanges.Add(change);
            }
        }
    }
}
